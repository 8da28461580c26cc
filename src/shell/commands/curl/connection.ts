// TCP and TLS connections from the page to a server in the cluster.

import { loadModule } from '../../../base/env/load-module.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { openChannelConnection } from '../../../base/lib/http/channel-connection.ts';
import { exchangeHttp } from '../../../base/lib/http/fetch-client.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { ConnectOptions, TlsConnection } from '../../../base/lib/tls/index.ts';
import { visitorHeader, wrapCookies } from '../../../kubernetes/api/endpoints/visitor.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';

export type Connect = (signal?: AbortSignal) => Promise<Duplex>;

/** `path` is the proxy path of a Route. If the server refuses the connection, the first read fails. */
export function connectTo(fetch: KubectlIo['fetch'], path: string, signal?: AbortSignal): Promise<Duplex> {
  return openChannelConnection((init) =>
    fetch(path, {
      ...init,
      headers: { ...init.headers, [visitorHeader]: '' },
      signal: signal ? AbortSignal.any([signal, init.signal]) : init.signal,
    }),
  );
}

/** `target` is a proxy path or an open connection. */
export async function connectSecurely(
  fetch: KubectlIo['fetch'],
  target: string | Duplex,
  options: ConnectOptions,
): Promise<TlsConnection> {
  const { connectTls } = await loadModule(() => import('../../../base/lib/tls/index.ts'));
  const connection = typeof target === 'string' ? await connectTo(fetch, target, options.signal) : target;
  return connectTls(connection, { alpn: ['http/1.1'], ...options });
}

export type BufferedRequest = RequestInit & { body?: string | Uint8Array<ArrayBuffer> };

/** Like `sendRequest`, but over an open connection, which it then closes. */
export function sendOver(connection: Duplex, url: URL, init: BufferedRequest): Promise<Response> {
  const { method = 'GET', body = '' } = init;
  const headers = new Headers(init.headers);
  if (!headers.has('host')) headers.set('host', url.host);
  return exchangeHttp(
    connection,
    { method, path: url.pathname + url.search, headers, body: toBytes(body) },
    wrapCookies,
  );
}
