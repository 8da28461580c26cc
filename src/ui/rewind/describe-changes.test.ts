import { expect, test } from 'vitest';
import { fieldChanges } from '../../base/lib/field-changes.ts';
import { describeChanges } from './describe-changes.ts';

const description = (kind: string, before: object, after: object) => describeChanges(kind, fieldChanges(before, after));

test('a scaled Deployment and its new pods', () => {
  const web = (replicas: number, current: number, ready: number) => ({
    metadata: { generation: replicas },
    spec: { replicas },
    status: {
      replicas: current,
      updatedReplicas: current,
      ...(ready > 0 && { readyReplicas: ready, availableReplicas: ready }),
      ...(current > ready && { unavailableReplicas: current - ready }),
    },
  });
  expect(description('Deployment', web(2, 2, 2), web(5, 5, 5))).toEqual([
    'It specifies 5 replicas instead of 2.',
    '5 pods are present, up to date, ready and available now, instead of 2.',
  ]);
  expect(description('Deployment', web(1, 1, 0), web(1, 1, 1))).toEqual([
    '1 pod is ready and available now.',
    'No pod is unavailable any more; it was 1.',
  ]);
  expect(description('Deployment', { status: {} }, { status: { replicas: 2, terminatingReplicas: 0 } })).toEqual([
    '2 pods are present now.',
  ]);
});

test('a pod that gets its node and runs', () => {
  const condition = (type: string, status: string) => ({ type, status, lastTransitionTime: status });
  const before = { spec: {}, status: { phase: 'Pending', conditions: [condition('PodScheduled', 'False')] } };
  const after = {
    spec: { nodeName: 'node-1' },
    status: {
      phase: 'Running',
      podIP: '10.1.0.7',
      podIPs: [{ ip: '10.1.0.7' }],
      conditions: [condition('PodScheduled', 'True'), condition('Ready', 'True')],
      containerStatuses: [{ name: 'main', restartCount: 0, state: { running: { startedAt: 'now' } } }],
    },
  };
  expect(description('Pod', before, after)).toEqual([
    'It is assigned to node-1.',
    'It is Running.',
    'Its IP address is 10.1.0.7.',
    'It is ready.',
    'Container main runs.',
  ]);
  const crashed = structuredClone(after) as { status: Record<string, unknown> };
  crashed.status['containerStatuses'] = [
    { name: 'main', restartCount: 3, state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: {} },
  ];
  expect(description('Pod', after, crashed)).toEqual([
    'Container main has restarted 3 times.',
    'Container main is waiting: CrashLoopBackOff.',
  ]);
});

test("omits controllers' bookkeeping", () => {
  const node = (annotations: object) => ({ metadata: { annotations } });
  const attach = { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true' };
  expect(description('Node', node(attach), node({ ...attach, 'node.alpha.kubernetes.io/ttl': '0' }))).toEqual([
    'Only system-managed fields changed.',
  ]);
  expect(description('Node', node(attach), node({ ...attach, team: 'blue' }))).toEqual([
    'Its annotation team is blue now.',
  ]);
});

test('user edits: images, labels, entries and custom resource fields', () => {
  const spec = (image: string) => ({ template: { spec: { containers: [{ name: 'web', image }] } } });
  expect(description('Deployment', { spec: spec('nginx:1') }, { spec: spec('nginx:2') })).toEqual([
    'Container web specifies the image nginx:2 instead of nginx:1.',
  ]);
  expect(
    description(
      'ConfigMap',
      { metadata: { labels: { 'a.io/tier': 'x' } }, data: { at: 'first' } },
      { metadata: { labels: { 'a.io/tier': 'y' } }, data: { at: 'later', new: '1' } },
    ),
  ).toEqual([
    'Its label a.io/tier is y instead of x.',
    'Its key at is later instead of first.',
    'Its key new is 1 now.',
  ]);
  expect(description('Secret', { data: { key: 'YQ==' } }, { data: { key: 'Yg==' } })).toEqual([
    'Its key key has a new value.',
  ]);
  expect(description('Boat', { spec: { sails: 2 } }, { spec: {} })).toEqual([
    'spec.sails is not set any more. It was 2.',
  ]);
});

test('a node that stops reporting and becomes unschedulable', () => {
  const node = (ready: string, unschedulable?: true) => ({
    spec: { ...(unschedulable && { unschedulable }) },
    status: { conditions: [{ type: 'Ready', status: ready, message: ready }] },
  });
  expect(description('Node', node('True'), node('Unknown', true))).toEqual([
    'It is cordoned.',
    'Its readiness is unknown.',
  ]);
  const silent = ['NoSchedule', 'NoExecute'].map((effect) => ({ key: 'node.kubernetes.io/unreachable', effect }));
  for (const [before, after, expected] of [
    [silent.slice(0, 1), silent, /^A taint was added/],
    [silent, silent.slice(0, 1), /^A taint was removed/],
    [silent.slice(0, 1), undefined, /^A taint was removed/],
  ] as const)
    expect(description('Node', { spec: { taints: before } }, { spec: { taints: after } })).toEqual([
      expect.stringMatching(expected),
    ]);
});

test('always returns a description', () => {
  expect(description('Pod', { status: { qosClass: 'a' } }, { status: { qosClass: 'b' } })).toEqual([
    'Only system-managed fields changed.',
  ]);
});
