// Loads and starts a node's Docker daemon on its first request.

import type { Handler } from '../../base/env/network.ts';
import type { ImageMap } from '../../kubernetes/cri/image-map.ts';
import { encodeValue } from '../../kubernetes/cri/wire/calls.ts';
import type { NodeInternals } from '../v86/index.ts';

const containerLists = ['/docker/containers', '/docker/removedContainers'];

/** `imageMap` applies to the daemon's pulls. The kubelet maps its own. */
export function lazyDockerd(node: NodeInternals, imageMap?: ImageMap): Handler {
  let started: Promise<Handler> | undefined;
  return async (request) => {
    const { blobs } = node;
    if (!blobs) throw new Error('this node has no image storage');
    // curl looks every unknown private address up, which must not create docker0.
    if (!started && containerLists.includes(new URL(request.url).pathname)) return new Response(encodeValue([]));
    const { startDockerd } = await import('./daemon.ts');
    started ??= startDockerd({ ...node, blobs, imageMap });
    const handle = await started;
    return handle(request);
  };
}
