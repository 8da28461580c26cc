// The security extension of istio-proxy: mutual TLS, then JWT authentication, then authorization.
// Invariant: a peer's identity comes only from its verified certificate.

import { validationDates } from '../../../base/lib/async/date-steps.ts';
import { resetDuplex } from '../../../base/lib/http/connection.ts';
import { pathOf } from '../../../base/lib/http/message.ts';
import { TlsError } from '../../../base/lib/tls/errors.ts';
import { acceptTls, connectTls, type TlsConnection } from '../../../base/lib/tls/index.ts';
import type { Exchange } from '../../routing/exchange.ts';
import { LocalReply } from '../../routing/local-reply.ts';
import { normalizeTarget } from '../../routing/transform.ts';
import type { SecurityConfig } from '../api/security/config.ts';
import type { MeshFilter, ProxyContext, ProxySecurity } from '../proxy/hooks.ts';
import { forwardClientCertificate, type GatewayTopology, originalClientIp } from './forwarded.ts';
import { authenticateRequest } from './jwt-filter.ts';
import { authorizeConnection, authorizeRequest } from './rbac.ts';
import { WorkloadCertificate } from './workload-certificate.ts';

const fragmentOrNulInPath = /#|^[^?]*%00/;
const encodedSlashOrBackslash = /%2f|%5c/gi;

/** Adds to the engine's BASE normalization, so that policies, routes and the application all see the same path. */
function normalizePath(exchange: Exchange, { normalization }: SecurityConfig['pathNormalization'] = {}): void {
  const { request } = exchange;
  const original = request.target;
  // The record has the path as it was sent, before ".." could remove a segment.
  if ([original, exchange.record.path].some((target) => fragmentOrNulInPath.test(target)))
    throw new LocalReply(400, '', 'path_normalization_failed');
  if (!normalization?.endsWith('MERGE_SLASHES')) return;
  const replaceWithSlash = (pattern: RegExp) => {
    request.target = pathOf(request).replace(pattern, '/') + request.target.slice(pathOf(request).length);
  };
  if (normalization === 'DECODE_AND_MERGE_SLASHES') replaceWithSlash(encodedSlashOrBackslash);
  request.target = normalizeTarget(request);
  replaceWithSlash(/\/{2,}/g);
  if (request.target !== original) exchange.selectRoute();
}

export function createProxySecurity(context: ProxyContext): ProxySecurity<SecurityConfig> {
  const { env, host } = context;
  const certificate = new WorkloadCertificate(context);
  const topology: GatewayTopology = JSON.parse(host.env.PROXY_CONFIG || '{}').gatewayTopology ?? {};
  let config: SecurityConfig;

  function credentials() {
    if (!certificate.current) throw new TlsError('invalid-key-pair', 'istiod has not issued a certificate yet');
    return { ...validationDates(env.clock), keyPair: certificate.current, ca: certificate.current.root };
  }

  /** Without `expected` identities, accepts any in the mesh's trust domains. */
  function verifyPeer(connection: TlsConnection, expected: readonly string[] = []): TlsConnection {
    if (config.requireTls13 && connection.version !== 'TLSv1.3') {
      resetDuplex(connection);
      throw new TlsError('protocol', 'meshConfig.meshMTLS requires TLS 1.3');
    }
    const identity = (connection.peer?.verified && connection.peer.uris[0]) || '';
    const prefixes = config.trustDomains.map((domain) => `spiffe://${domain}/`);
    const prefix = prefixes.find((each) => identity.startsWith(each));
    const aliases = prefix ? prefixes.map((each) => each + identity.slice(prefix.length)) : [];
    if (aliases.some((alias) => expected.length === 0 || expected.includes(alias))) return connection;
    resetDuplex(connection);
    const wanted = expected.join(' or ') || `in the trust domain ${config.trustDomains[0]}`;
    throw new TlsError('name-mismatch', `the peer's identity ${JSON.stringify(identity)} is not ${wanted}`);
  }

  const filter: MeshFilter = async (exchange, next, downstream) => {
    const { method, headers } = exchange.request;
    // An application might take "delete" for DELETE, which a policy would not.
    if (/[^A-Z-]/.test(method)) throw new LocalReply(400, 'Bad Request', 'http1.codec_error');
    normalizePath(exchange, config.pathNormalization);
    await forwardClientCertificate(headers, downstream, certificate.current?.identity, topology);
    const isOutbound = downstream.direction === 'outbound';
    if (isOutbound && config.outboundAuthorization.length === 0) return next();
    // Authentication and authorization use the same configuration, even if it changes while a token is verified.
    const policies = config;
    if (!isOutbound && policies.jwtProviders.length > 0) {
      const rejection = await authenticateRequest(exchange, policies.jwtProviders, validationDates(env.clock));
      if (rejection) return rejection;
    }
    authorizeRequest(context, policies, exchange, downstream, originalClientIp(headers, downstream, topology));
    return next();
  };

  return {
    ready: certificate.ready,
    configure(next) {
      config = next;
      certificate.configure(next);
    },
    inboundMode: (port) => config.portMtls[port] ?? config.mtls,
    acceptMtls: async (connection, { alpn, signal }) =>
      verifyPeer(await acceptTls(connection, { ...credentials(), alpn, signal })),
    connectMtls: async (connection, { subjectAltNames, ...options }) =>
      verifyPeer(await connectTls(connection, { ...options, ...credentials(), verify: 'chain' }), subjectAltNames),
    authorizeConnection: (downstream, record, http2) => authorizeConnection(context, config, downstream, record, http2),
    filters: [filter],
    certificates: () => certificate.describe(),
  };
}
