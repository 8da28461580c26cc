import { describe, expect, test } from 'vitest';
import { isYours, type UnplacedEvent } from '../../base/trace/event.ts';
import { TraceLog } from '../../base/trace/log.ts';
import { event } from '../../base/trace/testing/event.ts';
import { describeEvent, detailsOf, formatElapsed, keyEventsOf, weightOf } from './describe.ts';

const pod = { kind: 'Pod', namespace: 'default', name: 'web-1', resourceVersion: '7' };

test.each([
  ['heartbeat', { gate: 'committed', subject: { kind: 'Lease', name: 'node-1' } }],
  ['heartbeat', { gate: 'raft', detail: { role: 'leader', commit: 4 } }],
  ['heartbeat', { gate: 'request', detail: { objectRef: { resource: 'leases' } } }],
  ['main', { gate: 'raft', intents: [{ type: 'changeRole', role: 'leader', term: 2 }] }],
  ['heartbeat', { gate: 'raft', intents: [{ type: 'changeRole', role: 'follower', term: 2 }] }],
  ['detail', { gate: 'committed', subject: { kind: 'Event', name: 'a' } }],
  [
    'detail',
    {
      gate: 'committed',
      intents: [{ type: 'write', verb: 'patch', subresource: 'status' }],
      subject: { kind: 'Node', name: 'node-1' },
    },
  ],
  ['main', { gate: 'committed', subject: pod, detail: { user: 'kubernetes-admin' } }],
  ['main', { gate: 'committed', subject: pod, detail: { user: 'system:serviceaccount:default:robot' } }],
  ['detail', { gate: 'committed', subject: pod, detail: { user: 'system:kube-controller-manager' } }],
  ['detail', { gate: 'committed', subject: pod, detail: { user: 'system:serviceaccount:knative-serving:controller' } }],
  ['detail', { gate: 'reconcile', intents: [{ type: 'updateStatus' }], subject: pod }],
  [
    'own',
    { gate: 'reconcile', intents: [{ type: 'createPods', count: 1 }], subject: { ...pod, namespace: 'kube-system' } },
  ],
  [
    'main',
    { gate: 'reconcile', intents: [{ type: 'text', text: 'add an address' }], subject: { ...pod, kind: 'Endpoints' } },
  ],
  ['detail', { gate: 'sync pod', intents: [] }],
  ['main', { gate: 'sync pod', intents: [{ type: 'start', container: 'nginx' }] }],
  ['detail', { gate: 'dequeue' }],
] as const)('%s: %o', (weight, change) => {
  expect(weightOf(event(change as Partial<UnplacedEvent>))).toBe(weight);
});

describe('describeEvent', () => {
  test.each([
    ['sees Pod default/web-1 added', { gate: 'watch event', subject: pod, saw: { type: 'ADDED' } }],
    [
      'the deployment controller dequeues default/web',
      { gate: 'dequeue', detail: { controller: 'deployment-controller', key: 'default/web' } },
    ],
    ['find a node for it: Pod default/web-1', { gate: 'dequeue', subject: pod, intents: [{ type: 'findNode' }] }],
    [
      'container nginx runs as process 120',
      { gate: 'container', intents: [{ type: 'containerStarted', container: 'nginx' }], detail: { pid: 120 } },
    ],
    ['follower, commit index 9', { gate: 'raft', detail: { role: 'follower', commit: 9 } }],
    ['create Pod default/web-1', { gate: 'committed', intents: [{ type: 'write', verb: 'create' }], subject: pod }],
  ] as const)('%s', (words, change) => {
    expect(describeEvent(event(change as Partial<UnplacedEvent>))).toBe(words);
  });
  test('details add what the description omits', () => {
    expect(detailsOf(event({ gate: 'bind', intents: [{ type: 'bind', node: 'node-1' }], subject: pod }))).toBe(
      'Pod default/web-1',
    );
    expect(detailsOf(event({ gate: 'committed', intents: [{ type: 'write', verb: 'create' }], subject: pod }))).toBe(
      'revision 7',
    );
  });
});

test('formatElapsed', () => {
  expect([-3, 0.4, 999, 1234, 73_900].map(formatElapsed)).toEqual(['0 ms', '0 ms', '999 ms', '1.2 s', '74 s']);
});

test('isYours distinguishes the user from components', () => {
  expect(isYours(event({ gate: 'committed', detail: { user: 'kubernetes-admin' } }))).toBe(true);
  expect(isYours(event({ gate: 'committed', detail: { user: 'system:kube-scheduler' } }))).toBe(false);
});

test('keyEventsOf keeps only changes and how they were observed', () => {
  const log = new TraceLog();
  log.append([
    event({ spanId: 'a', gate: 'write', component: 'api' }),
    event({ spanId: 'a', gate: 'committed', component: 'api', subject: pod }),
    event({ spanId: 'b', gate: 'watch event', causes: [{ resourceVersion: '7' }], subject: pod }),
    event({
      spanId: 'other',
      gate: 'watch event',
      component: 'idle',
      causes: [{ resourceVersion: '7' }],
      subject: pod,
    }),
    event({ spanId: 'c', gate: 'dequeue', causes: [{ resourceVersion: '7' }] }),
    event({ spanId: 'c', gate: 'reconcile', intents: [{ type: 'createPods', count: 1 }] }),
    event({ spanId: 'd', gate: 'request', component: 'api', causes: [{ spanId: 'c' }] }),
    event({ spanId: 'e', gate: 'container', component: 'node-1', causes: [{ spanId: 'd' }] }),
  ]);
  const first = log.events({ gates: ['write'] })[0]!;
  const chain = log.consequences(first);
  expect(chain.length).toBe(8);
  expect(keyEventsOf(chain, (each) => log.causesOf(each)).map((each) => `${each.component} ${each.gate}`)).toEqual([
    'api write',
    'api committed',
    'kube-controller-manager-1 watch event',
    'kube-controller-manager-1 reconcile',
    'node-1 container',
  ]);
});
