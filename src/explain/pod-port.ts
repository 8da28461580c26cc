// Requests to a port of a pod through port forwarding, which reaches localhost and is not subject to NetworkPolicies.
// Such a request is named by one path, "…/portforward?ports=PORT#/PATH", so that readers can cache it like any other.

import { openChannelConnection } from '../base/lib/http/channel-connection.ts';
import { exchangeHttp } from '../base/lib/http/fetch-client.ts';

export async function fetchForwarded(
  fetch: (path: string, init: RequestInit) => Promise<Response>,
  forwarded: string,
  signal?: AbortSignal,
): Promise<Response> {
  const [tunnel = '', path = '/'] = forwarded.split('#');
  const connection = await openChannelConnection((init) =>
    fetch(tunnel, { ...init, signal: signal ? AbortSignal.any([init.signal, signal]) : init.signal }),
  );
  const headers = new Headers({ host: 'localhost' });
  return exchangeHttp(connection, { method: 'GET', path, headers, body: new Uint8Array() });
}
