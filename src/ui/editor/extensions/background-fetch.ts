// API access for the editor's own requests, which must not show in the timeline or count as the learner's actions.

import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { backgroundHeader } from '../../../kubernetes/api/endpoints/background.ts';
import type { Api } from '../../../tools/manifests/validation/dry-run.ts';
import { kubectlClock } from '../../state/kubectl.ts';
import { pageNow } from '../../state/page-time.ts';

export type Fetch = Cluster['fetch'];
type Connection = { readonly cluster: Pick<Cluster, 'fetch' | 'real' | 'readOnly'> | undefined };

const timeoutMs = 5000;
/** kubectl caches discovery and OpenAPI documents by the identity of the fetch function. */
const fetches = new WeakMap<Connection, Fetch>();

/**
 * Sends reads and dry runs to the live cluster, even when the page is rewound. Rejects if no API server responds in
 * time. A real cluster gets only reads, because it would audit half-typed manifests and pass them to its webhooks.
 */
export function backgroundFetch({ connection }: { connection: Connection }): Fetch {
  const fetch = fetches.get(connection) ?? ((path, init = {}) => send(connection, path, init));
  fetches.set(connection, fetch);
  return fetch;
}

/** Adds the wall clock, so that dry runs work while the cluster is paused. */
export const withPageClock = (fetch: Fetch): Api => ({ fetch, clock: kubectlClock(pageNow) });

async function send({ cluster }: Connection, path: string, init: RequestInit): Promise<Response> {
  if (!cluster) throw new Error('the cluster is still starting');
  if ((cluster.real || cluster.readOnly) && (init.method ?? 'GET') !== 'GET')
    throw new Error('dry runs are not sent to a real or read-only cluster');
  const headers = new Headers(init.headers);
  if (!cluster.real && !headers.has(backgroundHeader)) headers.set(backgroundHeader, '[]');
  const timeout = new AbortController();
  const signal = AbortSignal.any([timeout.signal, ...(init.signal ? [init.signal] : [])]);
  return new Promise((resolve, reject) => {
    const cancel = dilatedClock.after(timeoutMs, () => {
      reject(new Error('the API server did not respond'));
      timeout.abort();
    });
    cluster
      .fetch(path, { ...init, headers, signal })
      .then(resolve, reject)
      .finally(cancel);
  });
}
