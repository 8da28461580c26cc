// How a Node tells that it is one of the page's own Linux machines, whose network ends at the page: by the name of its kernel.

import type { Node } from '../generated/types.ts';

export const isEmulatedNode = (node: Node | undefined): boolean =>
  node?.status?.nodeInfo?.kernelVersion?.endsWith('-drydock') ?? false;
