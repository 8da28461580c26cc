// Identifies the page's own nodes: emulated Linux nodes, whose network is confined to the page, and hollow ones.

import type { Node } from '../generated/types.ts';

export const isEmulatedNode = (node: Node | undefined): boolean =>
  node?.status?.nodeInfo?.kernelVersion?.endsWith('-drydock') ?? false;

export const hollowOsImage = 'Hollow node (no Linux)';

export const isHollowNode = (node: Node | undefined): boolean => node?.status?.nodeInfo?.osImage === hollowOsImage;

/** Part of each error and log line that stands for what a hollow node cannot do. */
export const hollowNotice = 'this is a hollow node: it has no Linux and runs no processes';
