// What single checks say of states that no journey through a lesson meets.

import { expect, test } from 'vitest';
import { checks as etcd } from '../../../lessons/etcd-and-raft/checks.ts';
import { checks as firstDeployment } from '../../../lessons/first-deployment/checks.ts';
import { checks as jobs } from '../../../lessons/jobs-and-cronjobs/checks.ts';
import { checks as rollingUpdates } from '../../../lessons/rolling-updates/checks.ts';
import type { Intent } from '../../../src/base/env/intent.ts';
import type { UnplacedEvent } from '../../../src/base/trace/event.ts';
import { TraceLog } from '../../../src/base/trace/log.ts';
import type { Cluster } from '../../../src/cluster/cluster.ts';
import { type Look, lookAt } from '../../../src/lessons/check.ts';

interface Seen {
  objects?: Record<string, unknown>;
  lists?: Record<string, unknown[]>;
  members?: Record<string, 'running' | 'killed'>;
  events?: [component: string, gate: 'raft' | 'process', intent: Intent][];
}

function look({ objects = {}, lists = {}, members = {}, events = [] }: Seen): Look {
  const trace = new TraceLog();
  trace.append(
    events.map(
      ([component, gate, intent], time): UnplacedEvent => ({
        component,
        gate,
        intents: [intent],
        time,
        traceId: 'a',
        spanId: `${time}`,
      }),
    ),
  );
  const processes = Object.entries(members).map(([name, state]) => ({ name, role: 'etcd', state }));
  return {
    ...lookAt({ trace, processes: () => processes } as unknown as Cluster),
    get: async <T>(path: string) => objects[path.split('/').at(-1) ?? ''] as T,
    list: async <T>(path: string) => (lists[path.split('/').at(-1) ?? ''] ?? []) as T[],
  };
}

const elected = (term: number): Intent => ({ type: 'changeRole', role: 'leader', term });

const ready = (metadata: object, spec: object = {}) => ({
  metadata,
  spec,
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
});

test('etcd-and-raft: the killed member must be the current leader, not a former one', async () => {
  const members = { 'etcd-1': 'running', 'etcd-2': 'killed', 'etcd-3': 'running' } as const;
  const objects = { 'after-failover': {} };
  const check = (events: Seen['events']) => etcd['new-leader']?.(look({ members, objects, events: events ?? [] }));
  const earlier: Seen['events'] = [
    ['etcd-2', 'raft', elected(2)],
    ['etcd-1', 'raft', elected(3)],
  ];
  expect(await check([...earlier, ['etcd-2', 'process', { type: 'killed' }]])).toContain('No new leader');
  // earlier elections may have been dropped from the trace
  expect(
    await check([
      ['etcd-2', 'process', { type: 'killed' }],
      ['etcd-3', 'raft', elected(4)],
    ]),
  ).toBe(true);
});

test.each([
  ['3', 'Start a failing rollout first, then roll it back.'],
  ['4', true],
])('rolling-updates: a rollback at revision %s, also after a reload', async (revision, verdict) => {
  const shop = { metadata: { annotations: { 'deployment.kubernetes.io/revision': revision } } };
  const pods = Array.from({ length: 4 }, () => ready({ labels: { app: 'shop' } }));
  expect(await rollingUpdates['back']?.(look({ objects: { shop }, lists: { pods } }))).toBe(verdict);
});

test.each(['* * * * *', '*/1 * * * *'])('jobs-and-cronjobs: "%s" is every minute', async (schedule) => {
  const cleanup = { metadata: {}, spec: { schedule } };
  expect(await jobs['swept']?.(look({ objects: { cleanup } }))).toContain('0 of 2 scheduled Jobs');
});

test.each([
  ['nginx', true],
  ['nginx: master process nginx -g daemon off;', true],
  ['/usr/sbin/nginx', true],
  ['bash', 'PID 1 is not bash. Read /proc/1/comm in the container.'],
])('first-deployment: the answer "%s" for PID 1', async (answer, verdict) => {
  const owned = (uid: string, by: string) => ({ uid, ownerReferences: [{ uid: by }] });
  const seen = look({
    objects: { greeter: { metadata: { uid: 'd' } } },
    lists: { replicasets: [{ metadata: owned('r', 'd') }], pods: [ready(owned('p', 'r'))] },
  });
  expect(await firstDeployment['process-named']?.({ ...seen, answer })).toBe(verdict);
});
