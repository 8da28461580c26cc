// Opens a raw TCP connection from a node, through its kubelet's /dial endpoint.

import { loadModule } from '../../../base/env/load-module.ts';
import { validationDates } from '../../../base/lib/async/date-steps.ts';
import { openChannelConnection } from '../../../base/lib/http/channel-connection.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import { TlsError, type TlsFailure } from '../../../base/lib/tls/errors.ts';
import type { ConnectOptions, TlsConnection } from '../../../base/lib/tls/index.ts';
import type { ServiceTls } from '../config.ts';
import type { RequestContext } from '../request/context.ts';
import type { Core } from '../server/core.ts';
import { passOn, requestKubelet } from './kubelet.ts';

/** Connects from `node` until the client disconnects or `signal` aborts. Throws InternalError, ServiceUnavailable. */
export async function dialFrom(
  core: Pick<Core, 'env'>,
  context: RequestContext,
  node: string,
  host: string,
  port: number,
  signal?: AbortSignal,
): Promise<Duplex> {
  const path = `/dial?host=${encodeURIComponent(host)}&port=${port}`;
  return openChannelConnection(async (init) => {
    const ended = AbortSignal.any([init.signal, context.request.signal, ...(signal ? [signal] : [])]);
    return passOn(
      await requestKubelet(core, node, path, context, { ...init, signal: ended }),
      `connect to ${host}:${port}`,
    );
  });
}

const rejected = 'tls: failed to verify certificate: x509: certificate';

/** Rejects with the messages of Go's crypto/tls. */
export async function startTls(
  { env }: Pick<Core, 'env'>,
  connection: Duplex,
  trust: Pick<ConnectOptions, 'serverName' | 'ca' | 'verify' | 'keyPair'>,
): Promise<TlsConnection> {
  const { connectTls } = await loadModule(() => import('../../../base/lib/tls/index.ts'));
  const messages: Partial<Record<TlsFailure, string>> = {
    untrusted: `${rejected} signed by unknown authority`,
    expired: `${rejected} has expired or is not yet valid`,
    'name-mismatch': `${rejected} is not valid for ${trust.serverName}`,
    'invalid-ca': 'unable to load root certificates: unable to parse bytes as PEM block',
    'not-tls': 'http: server gave HTTP response to HTTPS client',
    closed: 'EOF',
  };
  return connectTls(connection, { ...validationDates(env.clock), ...trust, alpn: ['http/1.1'] }).catch((error) => {
    throw error instanceof TlsError ? new Error(messages[error.reason] ?? `tls: ${error.message}`) : error;
  });
}

/** Starts TLS on a connection to a Service's pod. */
export async function secured(
  core: Pick<Core, 'config' | 'env'>,
  connection: Duplex,
  tls: ServiceTls,
): Promise<Duplex> {
  const { config } = core;
  if (config.secure) return config.secure(connection, tls);
  const { insecure, ...trust } = tls;
  const secure = await startTls(core, connection, { ...trust, verify: insecure || !tls.ca ? 'none' : 'full' });
  if (insecure || (tls.ca && secure.peer?.dnsNames.length)) return secure;
  await secure.writable.abort();
  throw new Error(
    tls.ca
      ? `${rejected} relies on legacy Common Name field, use SANs instead`
      : `${rejected} signed by unknown authority`,
  );
}
