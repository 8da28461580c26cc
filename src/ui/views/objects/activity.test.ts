import { expect, test } from 'vitest';
import type { UnplacedEvent } from '../../../base/trace/event.ts';
import { TraceLog } from '../../../base/trace/log.ts';
import { activityOf, describeWrites } from './activity.ts';
import { writtenFields } from './written-fields.ts';

const base = { time: 1, component: 'kube-controller-manager-1', traceId: 't' };
const plan: UnplacedEvent = {
  ...base,
  spanId: 'plan',
  gate: 'reconcile',
  subject: { kind: 'ReplicaSet', name: 'web' },
  detail: {
    controller: 'replicaset-controller',
    key: 'web',
    reads: ['Pod'],
    writes: [{ verb: 'create', kind: 'Pod', count: 2 }],
  },
};
const commit: UnplacedEvent = {
  ...base,
  spanId: 'request',
  parentSpanId: 'plan',
  gate: 'committed',
  intents: [{ type: 'write', verb: 'create' }],
  subject: { kind: 'Pod', name: 'web-a', resourceVersion: '7' },
  detail: { user: 'system:serviceaccount:kube-system:replicaset-controller', verb: 'create' },
};

test.each([
  ['pending', plan, 'create 2 Pods', undefined],
  ['selected', plan, 'create 1 Pod', 7],
  ['rewound', commit, 'create 1 Pod', 7],
] as const)('a %s step of a plan that half succeeds', (source, event, text, revision) => {
  const log = new TraceLog();
  log.append([plan, commit]);
  const activity = activityOf({ source, events: [event], includes: () => true }, log)!;
  expect(activity).toMatchObject({ actor: 'ReplicaSet controller', reads: [{ name: 'web', related: ['Pod'] }] });
  expect([describeWrites(activity.writes), activity.writes[0]?.revision]).toEqual([text, revision]);
});

test('names the changed field of a Secret without its values', () => {
  const [before, after] = [{ data: { key: 'a' } }, { data: { key: 'b' } }];
  expect(writtenFields('ConfigMap', before, after)).toEqual({ field: 'data.key', from: 'a', to: 'b', others: [] });
  expect(writtenFields('Secret', before, after)).toEqual({ field: 'data.key', others: [] });
});
