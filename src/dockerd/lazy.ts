// Loads and starts a node's Docker daemon on its first request.

import type { ImageMap } from '../cri/image-map.ts';
import type { NodeInternals } from '../cri/v86/index.ts';
import type { Handler } from '../env/network.ts';

/** `imageMap` applies to the daemon's pulls. The kubelet maps its own. */
export function lazyDockerd(node: NodeInternals, imageMap?: ImageMap): Handler {
  let started: Promise<Handler> | undefined;
  return async (request) => {
    const { blobs } = node;
    if (!blobs) throw new Error('this node has no image storage');
    const { startDockerd } = await import('./daemon.ts');
    started ??= startDockerd({ ...node, blobs, imageMap });
    const handle = await started;
    return handle(request);
  };
}
