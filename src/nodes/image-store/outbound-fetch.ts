// Fetches external URLs through the local server (src/cli/bridge/outbound/route.ts). On a static host the page fetches them
// directly, which requires CORS.
// Invariant: a host found not to be the local server receives no further requests, and so no registry credentials.

import { timeoutSignal } from '../../base/env/clock.ts';
import { realClock } from '../../base/env/scaled-clock.ts';
import { packageRefusal } from '../../base/lib/http/package-registries.ts';
import { admit, type EgressPolicy, isRegistryApi, type OnApprovalWait } from '../../base/lib/http/restricted-egress.ts';
import { browserOffline } from '../../kubernetes/api/node-messages.ts';

/** GETs a URL. Rejects if it is unreachable or not allowed, and with NoEgressError if there is no egress at all. */
export type OutboundFetch = (
  url: string,
  headers?: Record<string, string>,
  options?: { signal?: AbortSignal; onWait?: OnApprovalWait | undefined },
) => Promise<Response>;

/** A firewall may drop packets. The body has no timeout, because a layer can be large. */
const headersTimeoutMs = 60_000;

export class NoEgressError extends Error {}

/** Uses the proxy of the server at `base`, if it has one. `limit` is for other people's content or the package mirror. */
export function outboundFetchVia(
  base: string,
  limit: EgressPolicy | 'packages' | false = false,
  fetchServer = (url: URL, init: RequestInit) => fetch(url, init),
): OutboundFetch {
  let isStatic = false;

  return async (url, headers = {}, { signal, onWait } = {}) => {
    const target = new URL(url);
    const needsAdmission = limit && limit !== 'packages';
    if (needsAdmission && neverResolves(target)) throw new NoEgressError(`${target.host} does not exist`);
    const isAnonymousDownload = !/^basic/i.test(headers['authorization'] ?? '');
    const scope = needsAdmission ? await admit(limit, url, { isAnonymousDownload, signal, onWait }) : limit;
    const fetchDirectly = () => {
      const refusal = scope === 'packages' && packageRefusal(target);
      if (refusal) throw new Error(refusal);
      // A page cannot see where a redirect leads before following it.
      const mayRedirect = !scope || scope === 'approved' || isRegistryApi(target);
      return directly(url, { headers, signal, redirect: mayRedirect ? 'follow' : 'error' });
    };
    if (isStatic) return fetchDirectly();

    const proxyUrl = new URL(`fetch?url=${encodeURIComponent(url)}${scope ? `&${scope}` : ''}`, base);
    const response = await fetchServer(proxyUrl, { headers, signal }).catch((error) => {
      throw error instanceof TypeError ? new NoEgressError(browserOffline) : error;
    });
    const outcome = response.headers.get('x-drydock-fetch');
    if (outcome === 'answered') return response;
    if (outcome === 'refused' || outcome === 'failed') throw new Error((await response.text()).trim());
    await response.body?.cancel();
    if (outcome === 'offline') throw new NoEgressError('its local server was started offline');
    isStatic = true;
    return fetchDirectly();
  };
}

const neverResolves = ({ hostname }: URL) => hostname.endsWith('.invalid');

/**
 * Docker Hub sends no CORS headers, and a name under .invalid never resolves. A request would only disclose the
 * visitor's IP address and the image name, after every typo and in lessons that start with a missing image.
 */
const isUnusableInBrowser = (url: URL) => url.hostname === 'registry-1.docker.io' || neverResolves(url);

/** Browsers do not distinguish CORS failures from network errors. */
function unreachable({ host }: URL): NoEgressError {
  if (globalThis.navigator?.onLine === false) return new NoEgressError(browserOffline);
  return new NoEgressError(
    `${host} blocks cross-origin requests (CORS) or is unreachable, and there is no local server (npm start or drydock) to proxy them`,
  );
}

async function directly(url: string, init: RequestInit): Promise<Response> {
  const target = new URL(url);
  if (isUnusableInBrowser(target)) throw unreachable(target);
  const timeout = timeoutSignal(realClock, headersTimeoutMs);
  const signal = init.signal ? AbortSignal.any([init.signal, timeout.signal]) : timeout.signal;
  try {
    return await fetch(url, { ...init, signal, cache: 'no-cache', credentials: 'omit', referrerPolicy: 'no-referrer' });
  } catch {
    init.signal?.throwIfAborted();
    if (timeout.signal.aborted) throw new NoEgressError(`${target.host} did not respond`);
    throw unreachable(target);
  } finally {
    timeout.cancel();
  }
}
