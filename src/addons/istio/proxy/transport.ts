// TLS on a proxy's connections: to istiod, to upstream endpoints, and from the clients of a gateway.

import type { Env } from '../../../base/env/env.ts';
import { validationDates } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { resetDuplex } from '../../../base/lib/http/connection.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import { acceptTls, connectTls, type TlsConnection } from '../../../base/lib/tls/index.ts';
import { isIp } from '../../../kubernetes/api/names.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { type ControllerClient, controllerClient } from '../../routing/controller-client.ts';
import type { UpstreamTls } from '../../routing/model.ts';
import { type Connector, tlsModeOf } from '../../routing/upstream.ts';
import type { ServerTls } from './config.ts';
import type { ProxyContext, ProxySecurity } from './hooks.ts';

/** The capture rules let connections from this address reach the application. */
export const inboundSource = '127.0.0.6';

/** These identify the mesh's own TLS, and tell the server when not to wait for the client's first bytes. */
export const meshAlpn = { http: 'istio-http/1.1', http2: 'istio-h2', tcp: 'istio' };

async function readPem(host: ContainerHost, pemOrPath: string | undefined, what: string): Promise<string> {
  if (!pemOrPath) throw new Error(`no ${what} is available`);
  const pem = pemOrPath.startsWith('/') ? await host.read(pemOrPath) : pemOrPath;
  if (!pem) throw new Error(`cannot read the ${what} ${pemOrPath}`);
  return pem;
}

const readKeyPair = async (host: ContainerHost, tls: ServerTls | UpstreamTls) => ({
  cert: await readPem(host, tls.certificate, 'certificate'),
  key: await readPem(host, tls.privateKey, 'private key'),
});

/** Returns the connection if its peer has one of the expected names. Otherwise resets it and throws. */
export function verifySubjectAltNames(connection: TlsConnection, expected: string[] = []): TlsConnection {
  const { uris = [], dnsNames = [] } = connection.peer ?? {};
  const wildcardOf = (name: string) => name.replace(/^[\w-]+\./, '*.');
  const has = (name: string) => uris.includes(name) || dnsNames.includes(name) || dnsNames.includes(wildcardOf(name));
  if (expected.length === 0 || expected.some(has)) return connection;
  resetDuplex(connection);
  throw new Error(`the certificate has none of the subject alternative names ${expected.join(', ')}`);
}

export function istiodClient(env: Env, host: ContainerHost): ControllerClient {
  const [serverName, port] = host.env.CA_ADDR?.split(':') ?? [];
  if (!serverName || !port) throw new Error('the environment variable CA_ADDR must be the host and port of istiod');
  return controllerClient(host, serverName, {
    port: Number(port),
    tokenPath: '/var/run/secrets/tokens/istio-token',
    dial: async (ip, port, options) => {
      const ca = await readPem(host, '/var/run/secrets/istio/root-cert.pem', 'root certificate');
      return connectTls(await host.dial(ip, port, options), {
        ...options,
        ...validationDates(env.clock),
        ca,
        serverName,
      });
    },
  });
}

export async function terminateTls(
  { env, host }: ProxyContext,
  connection: Duplex,
  tls: ServerTls,
  alpn: string[] | undefined,
): Promise<TlsConnection> {
  const keyPair = await readKeyPair(host, tls);
  const ca = tls.mode === 'MUTUAL' ? await readPem(host, tls.caCertificates, 'CA certificate') : undefined;
  return acceptTls(connection, { ...validationDates(env.clock), keyPair, ca, alpn });
}

async function originateTls(
  { env, host }: ProxyContext,
  connection: Duplex,
  tls: UpstreamTls,
  options: { serverName?: string; alpn?: string[]; signal?: AbortSignal },
): Promise<TlsConnection> {
  const keyPair = tls.mode === 'MUTUAL' ? await readKeyPair(host, tls) : undefined;
  const common = { ...options, ...validationDates(env.clock), keyPair };
  if (tls.insecureSkipVerify) return connectTls(connection, { ...common, verify: 'none' });
  const ca = await readPem(host, tls.caCertificates, 'CA certificate');
  // As in Istio, the host name is verified unless the rule has its own SNI or names.
  const verify = tls.sni || tls.subjectAltNames?.length ? 'chain' : 'full';
  return verifySubjectAltNames(await connectTls(connection, { ...common, ca, verify }), tls.subjectAltNames);
}

export function meshConnector(context: ProxyContext, security: Pick<ProxySecurity<never>, 'connectMtls'>): Connector {
  const { host } = context;
  return async (cluster, endpoint, protocol, signal) => {
    const { name, tls, service } = cluster;
    const [ip] = isIp(endpoint.ip) ? [endpoint.ip] : await host.resolve(endpoint.ip);
    const source = /^inbound/i.test(name) ? inboundSource : undefined;
    const connection = await host.dial(ip!, endpoint.port, { signal, source });
    const mode = tlsModeOf(cluster, endpoint);
    if (!tls || !mode) return connection;
    try {
      if (mode !== 'ISTIO_MUTUAL') {
        const alpn = protocol === 'http2' ? ['h2'] : undefined;
        return await originateTls(context, connection, tls, { serverName: tls.sni ?? service?.host, alpn, signal });
      }
      const secured = await security.connectMtls(connection, {
        alpn: [meshAlpn[protocol]],
        serverName: tls.sni ?? name.replaceAll('|', '_.'),
        subjectAltNames: tls.subjectAltNames,
        signal,
      });
      return { ...secured, peerIdentity: secured.peer?.uris[0] };
    } catch (error) {
      resetDuplex(connection);
      throw new Error(`TLS error: ${messageOf(error)}`);
    }
  };
}
