// Tells Docker nodes from Linux nodes, and recommends them for what the page's own nodes cannot run.

import type { Node } from './generated/types.ts';

export const isDockerNode = (node: Node | undefined): boolean =>
  node?.status?.nodeInfo?.containerRuntimeVersion?.startsWith('docker:') ?? false;

export const isLinuxNode = (node: Node | undefined): boolean =>
  node?.status?.nodeInfo?.containerRuntimeVersion?.startsWith('crun:') ?? false;

/** Ends a sentence such as "Run it on ...". */
export const dockerNodes = 'Docker nodes, which `drydock up` starts on your computer (in a clone, `npm start -- up`)';

/** Ends a sentence such as "Use another version, or ...". */
export const buildWithDocker = `build the image with your own Docker and run it on ${dockerNodes}`;
