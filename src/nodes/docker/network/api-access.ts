// Applies a partition to the connections from a node's pods to the API server, which bypass the cluster's switch.

import type { NodeServices } from './node-services.ts';

export class ApiAccess {
  private link = new AbortController();

  /** Cutting also closes the open connections. */
  setCut(cut: boolean): void {
    if (cut) this.link.abort();
    else if (this.link.signal.aborted) this.link = new AbortController();
  }

  guard({ apiServer, ...others }: NodeServices): NodeServices {
    const take: typeof apiServer.take = ({ readable, writable }) =>
      apiServer.take({ readable: readable.pipeThrough(new TransformStream(), { signal: this.link.signal }), writable });
    return { ...others, apiServer: { ...apiServer, take } };
  }
}
