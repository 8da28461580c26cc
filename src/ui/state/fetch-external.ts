// Fetches internet URLs for `kubectl apply -f` and `curl`: directly if CORS allows it, otherwise through the local
// server's proxy (GET ./fetch?url=...).

import { DownloadError } from '../../base/lib/http/download-error.ts';
import { admit, type EgressPolicy, type OnApprovalWait } from '../../base/lib/http/restricted-egress.ts';

/** If both fail, rejects with instructions for downloading the file manually. */
export async function fetchExternal(url: string, init: RequestInit = {}, proxyOptions = ''): Promise<Response> {
  try {
    return await fetch(url, { ...init, credentials: 'omit', referrerPolicy: 'no-referrer' });
  } catch (error) {
    if (init.signal?.aborted) throw error;
  }
  const { host } = new URL(url);
  if ((init.method ?? 'GET') === 'GET') {
    const proxied = await fetch(
      `./fetch?url=${encodeURIComponent(url)}${proxyOptions}`,
      init.signal ? { signal: init.signal } : {},
    ).catch(() => void init.signal?.throwIfAborted());
    const outcome = proxied?.headers.get('x-drydock-fetch');
    if (proxied && outcome === 'answered') return proxied;
    // The response body explains the refusal or failure.
    if (proxied && (outcome === 'refused' || outcome === 'failed')) throw new Error((await proxied.text()).trim());
    if (outcome === 'offline')
      throw new DownloadError(`${host} is blocked: the local server was started with --offline`);
  }
  throw new DownloadError(
    `${host} is unreachable${init.redirect === 'error' ? ', redirects,' : ''} or does not allow cross-origin requests (CORS)`,
  );
}

/** For other people's content. A host that the reader has not approved never gets its headers or bodies. */
export async function fetchAdmitted(
  policy: EgressPolicy,
  url: string,
  init: RequestInit = {},
  onWait?: OnApprovalWait,
): Promise<Response> {
  const { method = 'GET', signal = null } = init;
  // Otherwise, allowing the site's own host would allow every other.
  const { origin, pathname } = new URL(url);
  if (origin === location.origin && pathname.endsWith('/fetch'))
    throw new Error("content from other people may not use the local server's proxy");
  const scope = await admit(policy, url, { isAnonymousDownload: /^(GET|HEAD)$/.test(method), signal, onWait });
  // A page cannot see where a redirect leads before following it. The local server checks each one.
  const sent: RequestInit = scope === 'approved' ? init : { method, signal, redirect: 'error' };
  return fetchExternal(url, sent, `&${scope}`);
}
