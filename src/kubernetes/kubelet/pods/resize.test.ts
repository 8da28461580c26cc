import { expect, test } from 'vitest';
import type { Node, Pod } from '../../api/generated/types.ts';
import { Allocations } from './resize.ts';

const node = {
  metadata: { name: 'node-1' },
  status: { allocatable: { cpu: '1', memory: '1Gi', pods: '10' } },
} as unknown as Node;

const pod = (memory: string, more: object = {}, status: object = {}) =>
  ({
    metadata: { name: 'p', uid: 'p' },
    spec: { containers: [{ name: 'main', resources: { limits: { memory } }, ...more }] },
    status,
  }) as unknown as Pod;

const limitOf = (given: Pod) => given.spec.containers[0]?.resources?.limits?.['memory'];

test('lowering a memory limit below current usage requires a restart', async () => {
  let used = 60 * 2 ** 20;
  const surroundings = { node, others: () => [], memory: async () => new Map([['main', used]]) };
  const allocations = new Allocations();
  await allocations.allocate(pod('100Mi'), surroundings);
  await allocations.allocate(pod('50Mi'), surroundings);
  expect(allocations.problem('p')).toEqual({
    type: 'PodResizeInProgress',
    reason: 'Error',
    message: 'attempting to set container "main" memory limit (52428800) below current usage (62914560)',
  });
  expect(limitOf(allocations.given(pod('50Mi')))).toBe('100Mi');

  const restarts = { resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }] };
  await allocations.allocate(pod('50Mi', restarts), surroundings);
  expect([allocations.problem('p'), limitOf(allocations.given(pod('50Mi')))]).toEqual([undefined, '50Mi']);

  used = 20 * 2 ** 20;
  await allocations.allocate(pod('30Mi'), surroundings);
  expect([allocations.problem('p'), limitOf(allocations.given(pod('30Mi')))]).toEqual([undefined, '30Mi']);
});

test('a restarted kubelet recovers the allocation of a pod with a pending resize', () => {
  const waiting = {
    conditions: [{ type: 'PodResizePending', status: 'True', reason: 'Infeasible' }],
    containerStatuses: [{ name: 'main', resources: { limits: { memory: '100Mi' } } }],
  };
  expect(limitOf(new Allocations().given(pod('8Gi', {}, waiting)))).toBe('100Mi');
  expect(limitOf(new Allocations().given(pod('200Mi')))).toBe('200Mi');
});

test("a pod-level resize must fit the node and cover the containers' usage", async () => {
  const bounded = (memory: string) =>
    ({ ...pod('10Mi'), spec: { ...pod('10Mi').spec, resources: { requests: { memory }, limits: { memory } } } }) as Pod;
  const memory = async () =>
    new Map([
      ['main', 9 * 2 ** 20],
      ['mate', 30 * 2 ** 20],
    ]);
  const allocations = new Allocations();
  const outcome = async (size: string) => {
    const update = await allocations.allocate(bounded(size), { node, others: () => [], memory });
    return [update?.reason, allocations.given(bounded(size)).spec.resources?.limits?.['memory']];
  };
  expect(await outcome('100Mi')).toEqual([undefined, '100Mi']);
  expect(await outcome('8Gi')).toEqual(['ResizeInfeasible', '100Mi']);
  expect(await outcome('32Mi')).toEqual(['ResizeError', '100Mi']);
  expect(allocations.problem('p')?.message).toContain('attempting to set pod memory limit');
  expect(await outcome('64Mi')).toEqual(['ResizeStarted', '64Mi']);
});
