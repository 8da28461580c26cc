// A fake local server for unit tests, which accepts every page.

import type { Handler } from '../../base/env/network.ts';
import { HttpServerLink } from '../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../base/lib/http/socket-link.ts';

/** A replacement for the global WebSocket class. */
export function socketTo(handler: Handler): new (url: string) => EventTarget {
  return class extends EventTarget {
    onopen = () => {};
    onmessage = (_: { data: unknown }) => {};
    onclose = () => {};
    close = () => {};
    readonly #server = {
      binaryType: '',
      onmessage: (_: { data: unknown }) => {},
      onclose: null,
      send: (data: Uint8Array) => this.onmessage({ data: data.buffer }),
      close: () => {},
    };

    constructor() {
      super();
      new HttpServerLink(new SocketLink(this.#server as unknown as Socket), handler);
      queueMicrotask(() => {
        this.onopen();
        this.onmessage({ data: 'welcome' });
      });
    }

    /** The first message is the page's key. */
    send(data: string | Uint8Array): void {
      if (typeof data !== 'string') this.#server.onmessage({ data: data.buffer });
    }
  };
}
