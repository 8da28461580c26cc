// Shares a cluster with other tabs. The tab that holds the Web Lock runs it, and the others follow it read-only
// (follower-cluster.ts).

import { listenForTabs } from '../../base/env/worker/broadcast-link.ts';
import type { Handler } from '../../base/lib/http/handler.ts';
import { HttpServerLink, textResponse } from '../../base/lib/http/http-link.ts';
import type { Cluster } from '../cluster.ts';

export const channelName = (cluster: string) => `drydock/${cluster}`;

/** What tabs add to the paths of link/protocol.ts. */
export const tabPaths = {
  /** POST: the follower requests the cluster. */
  handOver: '/drydock/hand-over',
  /** GET: the follower is visible for as long as this request lasts. */
  watching: '/drydock/watching',
};

export interface Sharing {
  /** Called with the number of visible followers. */
  watched: (tabs: number) => void;
  /** Another tab requests the cluster. Must act asynchronously, so that the response is sent first. */
  handOver: () => void;
}

/** How many trace events a new follower gets. */
const backlog = 2000;

/** Lets other tabs follow a cluster that runs here. Returns a function that ends it. */
export function shareCluster(cluster: Cluster, { watched, handOver }: Sharing): () => void {
  let createHandler: (() => Handler) | undefined;
  // Most clusters never have a follower.
  async function openHandler(): Promise<Handler> {
    const { serveCluster } = await import('../link/serve-cluster.ts');
    createHandler ??= serveCluster(cluster, { backlog });
    return createHandler();
  }
  let tabs = 0;
  return listenForTabs(channelName(cluster.config.name), (link) => {
    const handler = openHandler();
    new HttpServerLink(link, async (request) => {
      const { pathname } = new URL(request.url);
      if (request.method === 'POST' && pathname === tabPaths.handOver) {
        handOver();
        return textResponse(202, 'yours');
      }
      if (pathname !== tabPaths.watching) return (await handler)(request);
      watched(++tabs);
      request.signal.addEventListener('abort', () => watched(--tabs));
      return new Response(new ReadableStream());
    });
  });
}
