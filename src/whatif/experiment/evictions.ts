// Records which evictions the API server refuses, from its responses to a drain.

import type { World } from '../simulation/world.ts';

type Fetch = World['fetch'];

export interface RefusedEviction {
  namespace: string;
  pod: string;
  /** kubectl retries after `budget`, and gives up after the others. */
  reason: 'budget' | 'severalBudgets' | 'other';
  attempts: number;
}

const evictionPath = /^\/api\/v1\/namespaces\/(?<namespace>[^/]+)\/pods\/(?<pod>[^/]+)\/eviction\b/;
const reasons: Record<number, RefusedEviction['reason']> = { 429: 'budget', 500: 'severalBudgets' };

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
      else {
        const attempts = (this.#refused.get(path)?.attempts ?? 0) + 1;
        this.#refused.set(path, { namespace, pod, reason: reasons[response.status] ?? 'other', attempts });
      }
      return response;
    };
  }

  /** The evictions whose last attempt was refused. */
  refused(): RefusedEviction[] {
    return [...this.#refused.values()];
  }
}
