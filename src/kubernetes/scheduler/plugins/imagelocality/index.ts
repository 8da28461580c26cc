// Scores nodes by the size of the pod's images that they have, discounting rare ones. Upstream: plugins/imagelocality.

import type { Pod } from '../../../api/generated/types.ts';
import type { NodeInfo } from '../../cache/node-info.ts';
import { type Handle, maxNodeScore, type Plugin } from '../../framework/types.ts';

const mebibyte = 1024 * 1024;
const minThreshold = 23 * mebibyte;
const maxContainerThreshold = 1000 * mebibyte;
const stateKey = 'ImageLocality';

export function imageLocality(handle: Handle): Plugin {
  /** The pod's images, each with the share of nodes that have it. */
  const spreadOf = (pod: Pod): [string, number][] => {
    const nodes = handle.nodes().length;
    return imagesOf(pod).map((image) => [image, handle.nodesWithImage(image) / nodes]);
  };
  return {
    name: 'ImageLocality',
    signPod: spreadOf,
    score(state, pod, node) {
      let spread = state.find<[string, number][]>(stateKey);
      if (!spread) {
        spread = spreadOf(pod);
        state.write(stateKey, spread);
      }
      return scoreOf(spread, pod, node);
    },
  };
}

function scoreOf(spread: readonly [string, number][], pod: Pod, node: NodeInfo): number {
  let sum = 0;
  for (const [image, share] of spread) sum += Math.floor((node.images.get(image) ?? 0) * share);
  const containerCount = (pod.spec.initContainers?.length ?? 0) + pod.spec.containers.length;
  const maxThreshold = maxContainerThreshold * containerCount;
  const clamped = Math.min(Math.max(sum, minThreshold), maxThreshold);
  return Math.floor((maxNodeScore * (clamped - minThreshold)) / (maxThreshold - minThreshold));
}

/** Image names as nodes report them: with a tag. */
function imagesOf(pod: Pod): string[] {
  const names = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].map((container) => container.image ?? '');
  const hasTag = (name: string) => name.lastIndexOf(':') > name.lastIndexOf('/');
  return names.map((name) => (hasTag(name) ? name : `${name}:latest`));
}
