// HTTPS listeners: selects a certificate by SNI, and keeps requests on the host that their connection was opened for.

import { loadModule } from '../../base/env/load-module.ts';
import { hostnameOf, textResponse } from '../../base/lib/http/message.ts';
import type { ServerRequest } from '../../base/lib/http/server.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { TlsConnection } from '../../base/lib/tls/index.ts';
import type { ProxyFilter } from './exchange.ts';
import type { TlsHost } from './model.ts';
import { selectByDomain } from './route-table.ts';

export async function terminateTls(
  duplex: Duplex,
  hosts: TlsHost[],
  now: number,
  signal: AbortSignal,
): Promise<Duplex> {
  const { acceptTls } = await loadModule(() => import('../../base/lib/tls/index.ts'));
  const keyPair = (serverName = '') => {
    const host = selectByDomain(hosts, serverName);
    return host && { cert: host.certificate, key: host.privateKey };
  };
  return acceptTls(duplex, { now, keyPair, alpn: ['http/1.1', 'http/1.0'], signal });
}

const isTls = (transport: Duplex): transport is TlsConnection => 'cipher' in transport;

export const serverNameOf = ({ transport }: ServerRequest): string | undefined =>
  isTls(transport) ? transport.serverName : undefined;

/** Also rejects connections that were opened before their port changed between HTTP and HTTPS. */
export const misdirectedRequestFilter: ProxyFilter = async ({ listener: { tls }, request, record }, next) => {
  const requested = tls && selectByDomain(tls, hostnameOf(request));
  const sameHost = !requested || requested === selectByDomain(tls, serverNameOf(request) ?? '');
  if (sameHost && isTls(request.transport) === (tls !== undefined)) return next();
  record.details = 'misdirected_request';
  return textResponse(421, '', { connection: 'close' });
};
