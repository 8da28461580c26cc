// Keeps a pod off the nodes that may be unable to run its images, in a cluster with both Linux and Docker nodes. Not
// upstream, where all nodes pull from the same registries and run the same builds.
//
// Invariants: it only rejects nodes that passed every filter, so the pod's own constraints come first; in any other
// cluster it does nothing.

import { isDockerNode, isLinuxNode } from '../../api/docker-nodes.ts';
import type { Pod } from '../../api/generated/types.ts';
import { formatImageReference, parseImageReference } from '../../cri/image-reference.ts';
import type { NodeInfo } from '../cache/node-info.ts';
import type { Status } from '../framework/types.ts';

/** What is known about an image before a node pulls it. */
export interface ImageOrigin {
  /** It was built in the tab or imported into it. */
  inTab: boolean;
  /** Linux nodes are known to run it without amd64 emulation. */
  native: boolean;
}

export type FindImageOrigin = (image: string) => Promise<ImageOrigin>;

/** Its rejections are reported like those of a plugin with this name. */
export const imagePlacementName = 'ImagePlacement';

const isLinux = ({ node }: NodeInfo) => isLinuxNode(node);
const isDocker = ({ node }: NodeInfo) => isDockerNode(node);

export const imagesOf = ({ spec }: Pod): string[] =>
  [...(spec.initContainers ?? []), ...spec.containers].map(({ image = '' }) => image);

function normalized(image: string): string {
  const reference = parseImageReference(image);
  return 'error' in reference ? image : formatImageReference(reference);
}

const hasImage = ({ images }: NodeInfo, image: string) =>
  [...images.keys()].some((name) => normalized(name) === normalized(image));

export const rejection = (reason: string): Status => ({
  code: 'UnschedulableAndUnresolvable',
  reasons: [reason],
  plugin: imagePlacementName,
});

export type Placement = Pick<ImagePlacement, 'load' | 'reject'>;

export class ImagePlacement {
  readonly #nodes: () => readonly NodeInfo[];
  readonly #findOrigin: FindImageOrigin;
  /** Of the images of the pod that is being scheduled. Empty unless the cluster is mixed. */
  #origins = new Map<string, ImageOrigin>();

  constructor(nodes: () => readonly NodeInfo[], findOrigin: FindImageOrigin) {
    this.#nodes = nodes;
    this.#findOrigin = findOrigin;
  }

  /** Await it before each scheduling cycle. Undefined if there is nothing to look up. */
  load(pod: Pod): Promise<unknown> | undefined {
    const origins = new Map<string, ImageOrigin>();
    this.#origins = origins;
    if (!this.#nodes().some(isDocker) || !this.#nodes().some(isLinux)) return undefined;
    return Promise.all(imagesOf(pod).map(async (image) => origins.set(image, await this.#findOrigin(image))));
  }

  /** The feasible nodes that the pod should not use, by name. */
  reject(pod: Pod, feasible: readonly NodeInfo[]): Map<string, Status> {
    const rejected = new Map<string, Status>();
    if (this.#origins.size === 0) return rejected;
    const inTab = imagesOf(pod).filter((image) => this.#origins.get(image)?.inTab);
    const dockerNodes = feasible.filter(isDocker);
    for (const node of dockerNodes) {
      const missing = inTab.find((image) => !hasImage(node, image));
      if (missing)
        rejected.set(node.name, rejection(`node(s) are Docker nodes, and only this tab has the image ${missing}`));
    }
    const unknown = imagesOf(pod).find((image) => !this.#origins.get(image)?.native);
    if (unknown === undefined || rejected.size === dockerNodes.length) return rejected;
    const reason = `node(s) are emulated and may not run the image ${unknown}, while a Docker node is free`;
    for (const node of feasible.filter(isLinux)) rejected.set(node.name, rejection(reason));
    return rejected;
  }
}
