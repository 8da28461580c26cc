import { expect, test, vi } from 'vitest';
import type { Node, Pod } from '../../api/generated/types.ts';
import { newFixture, node, pod } from '../testing/fixture.ts';
import type { ImageOrigin } from './image-placement.ts';

const origins: Record<string, ImageOrigin> = {
  nginx: { inTab: false, native: true },
  'built:1': { inTab: true, native: true },
  'imported:amd64': { inTab: true, native: false },
};
const findImageOrigin = async (image: string) => origins[image] ?? { inTab: false, native: false };
const linux = node('linux', { runtime: 'crun' });
const docker = node('docker', { runtime: 'docker' });

/** The feasible nodes, and the reasons for which the others were rejected. */
async function outcome(each: Pod, nodes: Node[] = [linux, docker]) {
  const { images, decide } = newFixture({ nodes, findImageOrigin });
  await images?.load(each);
  const decision = decide(each);
  const { rejected } = 'nodeName' in decision ? decision : decision.diagnosis;
  return {
    feasible: 'nodeName' in decision ? decision.scored.nodes.map(({ name }) => name).sort() : [],
    reasons: [...rejected.values()].flatMap(({ reasons }) => reasons),
  };
}

test('an unknown image goes to a Docker node, also in an init container', async () => {
  const expected = {
    feasible: ['docker'],
    reasons: ['node(s) are emulated and may not run the image shop:1, while a Docker node is free'],
  };
  expect(await outcome(pod('p', { image: 'shop:1' }))).toEqual(expected);
  const initContainers = [{ name: 'init', image: 'shop:1' }];
  expect(await outcome(pod('p', { image: 'nginx', initContainers }))).toEqual(expected);
});

test('a bundled image may run anywhere', async () => {
  expect(await outcome(pod('p', { image: 'nginx' }))).toEqual({ feasible: ['docker', 'linux'], reasons: [] });
});

test("the pod's constraints come first, and a Linux node is used if no Docker node fits", async () => {
  const nodeSelector = { 'kubernetes.io/hostname': 'linux' };
  expect((await outcome(pod('p', { image: 'shop:1', nodeSelector }))).feasible).toEqual(['linux']);
  const cordoned = node('docker', { runtime: 'docker', unschedulable: true });
  expect((await outcome(pod('p', { image: 'shop:1' }), [linux, cordoned])).feasible).toEqual(['linux']);
});

test('an image of the tab stays off Docker nodes, even if no Linux node fits', async () => {
  expect(await outcome(pod('p', { image: 'built:1' }))).toEqual({
    feasible: ['linux'],
    reasons: ['node(s) are Docker nodes, and only this tab has the image built:1'],
  });
  const cordoned = node('linux', { runtime: 'crun', unschedulable: true });
  expect((await outcome(pod('p', { image: 'built:1' }), [cordoned, docker])).feasible).toEqual([]);
});

test('an imported amd64 image goes to a Docker node only if that has it too', async () => {
  const imported = pod('p', { image: 'imported:amd64' });
  expect((await outcome(imported)).feasible).toEqual(['linux']);
  const images = [{ names: ['docker.io/library/imported:amd64'], sizeBytes: 1 }];
  expect((await outcome(imported, [linux, node('docker', { runtime: 'docker', images })])).feasible).toEqual([
    'docker',
  ]);
});

test.each([
  ['crun', 'hollow'],
  ['docker', 'hollow'],
  ['docker', 'docker'],
])('does nothing in a cluster of %s and %s nodes', (first, second) => {
  const lookUp = vi.fn(findImageOrigin);
  const nodes = [node('a', { runtime: first }), node('b', { runtime: second })];
  const { images, scores } = newFixture({ nodes, findImageOrigin: lookUp });
  const built = pod('p', { image: 'built:1' });
  expect(images?.load(built)).toBeUndefined();
  expect(Object.keys(scores(built)).sort()).toEqual(['a', 'b']);
  expect(lookUp).not.toHaveBeenCalled();
});
