// Records which evictions the API server refuses, from its responses to a drain.

import type { World } from '../simulation/world.ts';

type Fetch = World['fetch'];

export interface RefusedEviction {
  namespace: string;
  pod: string;
}

const evictionPath = /^\/api\/v1\/namespaces\/(?<namespace>[^/]+)\/pods\/(?<pod>[^/]+)\/eviction\b/;

export class EvictionLog {
  /** By path. */
  readonly #refused = new Map<string, RefusedEviction>();

  /** Wraps a fetch, whose requests and responses pass unchanged. */
  observe(fetch: Fetch): Fetch {
    return async (path, init) => {
      const response = await fetch(path, init);
      const { namespace, pod } = evictionPath.exec(path)?.groups ?? {};
      if (!namespace || !pod) return response;
      if (response.ok || response.status === 404) this.#refused.delete(path);
      else this.#refused.set(path, { namespace, pod });
      return response;
    };
  }

  /** The evictions whose last attempt was refused. */
  refused(): RefusedEviction[] {
    return [...this.#refused.values()];
  }
}
