// Identifies the page's emulated Linux nodes, whose network is confined to the page, by their kernel version.

import type { Node } from '../generated/types.ts';

export const isEmulatedNode = (node: Node | undefined): boolean =>
  node?.status?.nodeInfo?.kernelVersion?.endsWith('-drydock') ?? false;
