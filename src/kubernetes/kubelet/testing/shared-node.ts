// A simulated node shared by the tests of a file, and pod status helpers.

import { expect } from 'vitest';
import type { Pod } from '../../api/generated/types.ts';
import { NodeWorld, type StartedNode } from './node-world.ts';

export const status = (pod: Pod, name = 'main') =>
  [...(pod.status?.containerStatuses ?? []), ...(pod.status?.initContainerStatuses ?? [])].find(
    (entry) => entry.name === name,
  );
export const condition = (pod: Pod, type: string) => pod.status?.conditions?.find((entry) => entry.type === type);
export const running = (pod: Pod) => pod.status?.phase === 'Running';
export const waiting = (reason: string) => (pod: Pod) => status(pod)?.state?.waiting?.reason === reason;

export async function worldWithNode(options: Parameters<NodeWorld['node']>[1] = {}) {
  const world = await NodeWorld.start();
  const node = await world.node('node-1', options);
  await world.simulation.run(2000);
  return { world, node };
}

let shared: { file: string | undefined; world: ReturnType<typeof worldWithNode> } | undefined;

/** The tests of a file share this world, so they must use unique pod names. */
export function sharedWorld() {
  // Test files are not isolated, so this module outlives each of them.
  const file = expect.getState().testPath;
  if (!shared || shared.file !== file) shared = { file, world: worldWithNode() };
  return shared.world;
}

export async function containersOf(node: StartedNode, pod: string) {
  return (await node.hollow.runtime.listContainers()).filter(
    (container) => container.labels['io.kubernetes.pod.name'] === pod,
  );
}
