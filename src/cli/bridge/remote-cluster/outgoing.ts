// Rewrites the page's requests for a remote cluster.
//
// Invariant: a request goes to that cluster, whatever its URL.

import type { Credentials } from './exec-plugin.ts';
import type { ClusterAccess } from './kubeconfig.ts';

/** Hop-by-hop headers, and those private to the local server. */
const ownHeaders = [
  'host',
  'connection',
  'upgrade',
  'content-length',
  'transfer-encoding',
  'cookie',
  'origin',
  'referer',
];

/** The path and query for the remote server. URL has already resolved dot segments. */
export function targetOf({ server }: ClusterAccess, url: string): URL {
  const { pathname, search } = new URL(url);
  return new URL(server.origin + server.pathname.replace(/\/$/, '') + pathname + search);
}

/** The user's credentials, or none if the request has its own. */
export async function credentialsFor(access: ClusterAccess, given: Headers): Promise<Credentials> {
  if (given.has('authorization')) return {};
  return access.plugin?.credentials() ?? { ...access.certificate, headers: access.credentials() };
}

/** The outgoing headers, with the user's credentials unless the request has its own. */
export function headersFor(
  access: ClusterAccess,
  given: Headers,
  credentials: Credentials,
): Record<string, string | string[]> {
  const headers: Record<string, string | string[]> = Object.fromEntries(given);
  for (const name of ownHeaders) delete headers[name];
  if (given.has('authorization')) return headers;
  Object.assign(headers, credentials.headers);
  if (!given.has('impersonate-user'))
    for (const [name, value] of access.impersonation) {
      const earlier = headers[name] ?? [];
      headers[name] = [earlier, value].flat();
    }
  return headers;
}
