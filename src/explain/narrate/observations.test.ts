import { expect, test } from 'vitest';
import { event, type PartialEvent } from '../../base/trace/testing/event.ts';
import { describeObserved, describeReason } from './observations.ts';

const refused = [
  { node: 'node-2', plugin: 'NodeResourcesFit', reasons: ['Insufficient cpu', 'Insufficient memory'] },
  { node: 'node-3', plugin: 'TaintToleration', reasons: ['node(s) had untolerated taint {a: b}'] },
];

test.each<[string, PartialEvent]>([
  ['Replicas: 2 current, 3 desired.', { saw: { replicas: 2, wanted: 3 } }],
  ['Replicas: 0 current, 1 desired.', { saw: { replicas: 0, wanted: 1 } }],
  [
    '3 pods are desired. Its ReplicaSets total 2, of which this one has 2.',
    { saw: { replicas: 2, wanted: 3, total: 2 } },
  ],
  ['None of its ReplicaSets (1 so far) matches its current pod template.', { saw: { replicaSets: 1, revision: '2' } }],
  ['2 pods are active, and none succeeded; 5 must succeed.', { saw: { active: 2, succeeded: 0, completions: 5 } }],
  ['The next Job was due at 08:20:00 UTC. No Job is active.', { saw: { due: '2026-12-23T08:20:00Z', active: 0 } }],
  ["The Service's selector matches 3 pods; 1 of them is ready.", { saw: { slices: 1, endpoints: 3, ready: 1 } }],
  ["The Service's selector matches no pod.", { saw: { pods: 0, ready: 0 } }],
  ['It has no pod on node-1 and node-2 yet.', { saw: { on: ['node-1', 'node-2'], pods: [] } }],
  ['The node has sent no heartbeat for 51 s.', { saw: { silentSeconds: 51 } }],
  [
    'The node is unreachable, and has the taints a:NoSchedule.',
    { saw: { ready: 'Unknown', taints: ['a:NoSchedule'] } },
  ],
  ['It is owned by ReplicaSet web; 1 of them is deleted.', { saw: { owners: ['ReplicaSet web'], absent: 1 } }],
  [
    'It is owned by ReplicaSet web, whose foreground deletion is waiting for it.',
    { saw: { owners: ['ReplicaSet web'], absent: 0 } },
  ],
  ['It is owned by 2 objects; 1 of them is deleted or being deleted.', { saw: { owners: 2, gone: 1 } }],
  ['It observed: colour blue and boats 3.', { saw: { colour: 'blue', boats: 3 } }],
  ['It observed: all quiet.', { saw: 'all quiet' }],
  ['', {}],
  ['', { gate: 'dequeue', detail: { controller: 'job-controller', key: 'default/sum' } }],
  [
    'This is attempt 3. Other queued pods: 2 in the active queue and 1 unschedulable.',
    { gate: 'dequeue', saw: { attempts: 3, active: 2, backoff: 0, unschedulable: 1, gated: 0, inFlight: 1 } },
  ],
  [
    'This is the first attempt. Other queued pods: 2 gated.',
    { gate: 'dequeue', saw: { attempts: 1, active: 0, backoff: 0, unschedulable: 0, gated: 2, inFlight: 1 } },
  ],
  [
    'This is the first attempt. No other pod is queued.',
    { gate: 'dequeue', saw: { attempts: 1, active: 0, backoff: 0, unschedulable: 0, gated: 0, inFlight: 1 } },
  ],
  [
    'Node scores: node-1 312 and node-4 287. node-2 was filtered out (insufficient CPU and insufficient memory) and node-3 was filtered out (untolerated taint).',
    {
      gate: 'schedule',
      saw: { feasible: 2, evaluated: 4, rejected: 2 },
      detail: {
        scores: [
          { node: 'node-1', total: 312, parts: {} },
          { node: 'node-4', total: 287, parts: {} },
        ],
        rejected: refused,
      },
    },
  ],
  [
    'Node scores: node-1 694 and node-2 694. Ties are broken at random.',
    {
      gate: 'schedule',
      detail: { scores: ['node-1', 'node-2'].map((node) => ({ node, total: 694, parts: {} })), rejected: [] },
    },
  ],
  [
    '',
    {
      gate: 'schedule',
      saw: { feasible: 1 },
      detail: { scores: [{ node: 'node-1', total: 312, parts: {} }], rejected: [] },
    },
  ],
  [
    'No container of the pod is on this node yet.',
    { gate: 'sync pod', saw: { wanted: ['main'], found: {}, sandbox: 'none' } },
  ],
  [
    "Of the pod's containers, main has terminated and log has not been created yet.",
    { gate: 'sync pod', saw: { wanted: ['main', 'log'], found: { main: 'exited' }, sandbox: 'ready' } },
  ],
  ['Container main still runs.', { gate: 'sync pod', saw: { running: ['main'], deleted: null } }],
  ['The cluster has 5 Services and 1 EndpointSlice.', { gate: 'sync proxy', saw: { services: 5, endpointSlices: 1 } }],
  ['The cluster has 2 NetworkPolicies.', { gate: 'sync proxy', saw: { networkPolicies: 2 } }],
  ['The Lease has changed holder 1 time before.', { gate: 'leader', saw: { transitions: 1 } }],
  [
    'Its informer cache reflects the change only from this point on.',
    { gate: 'watch event', saw: { type: 'MODIFIED' } },
  ],
])('%s', (sentence, change) => {
  expect(describeObserved(event(change))).toBe(sentence);
});

test('describes causes that are not events', () => {
  expect(describeReason('timer')).toBe('A timer expired.');
  expect(describeReason('the moon is full')).toBe('the moon is full.');
});
