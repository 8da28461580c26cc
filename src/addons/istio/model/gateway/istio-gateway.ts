// Translates the servers of Istio Gateways, and the VirtualServices bound to them, to listeners and routes.

import { keyOf } from '../../../../kubernetes/client/index.ts';
import type { Route, VirtualHost } from '../../../routing/model.ts';
import { boundHosts, intersectHosts, serverHosts } from '../../api/gateways.ts';
import type { FilterChain, RouteConfiguration, ServerTls } from '../../proxy/config.ts';
import { readCredential } from '../credentials.ts';
import { connectionRoutes, httpRoutes, isCatchAll } from '../routes.ts';
import type { ProxyScope } from '../scope.ts';
import { childOf } from '../snapshot.ts';
import type { Server } from './servers.ts';

/** A filter chain, and the route configuration that it refers to. */
export interface GatewayChain extends FilterChain {
  routes?: RouteConfiguration;
}

export const httpChain = (name: string, externalPort: number, virtualHosts: VirtualHost[]): GatewayChain => ({
  protocol: 'http',
  http: { routes: name, externalPort },
  routes: { name, virtualHosts },
});

/** Only a chain without server names accepts clients that send no SNI. */
export const serverNamesOf = (hosts: string[]): string[] | undefined => (hosts.includes('*') ? undefined : hosts);

function bindings(scope: ProxyScope, { gateway, spec }: Server) {
  const binding = { gateway: keyOf(gateway), port: spec.port.number };
  return scope
    .virtualServices(binding.gateway, binding.port)
    .map((virtualService) => ({ virtualService, binding, hosts: boundHosts(gateway, spec, virtualService) }))
    .filter(({ hosts }) => hosts.length > 0);
}

/** VirtualServices for the same host are merged, oldest first, with their catch-all routes moved to the end. */
function virtualHostsOf(scope: ProxyScope, servers: Server[], port: number): VirtualHost[] {
  const merged = new Map<string, Route[]>();
  const redirects = new Map<string, Route[]>();
  for (const server of servers) {
    const bound = bindings(scope, server);
    for (const { virtualService, binding, hosts } of bound) {
      for (const host of hosts) {
        const routes = httpRoutes(scope, virtualService, binding);
        if (routes.length > 0) merged.set(host, [...(merged.get(host) ?? []), ...routes]);
      }
    }
    if (server.encrypted || !server.spec.tls?.httpsRedirect) continue;
    const source = childOf(server.source, 'tls.httpsRedirect');
    for (const host of [...serverHosts(server.spec), ...bound.flatMap(({ hosts }) => hosts)]) {
      redirects.set(host, [{ source, redirect: { status: 301, scheme: 'https', keepPort: true } }]);
    }
  }

  // A host's redirect replaces its routes.
  const routesByHost = new Map([...merged, ...redirects]);
  const rank = (route: Route) => (isCatchAll(route) ? 1 : 0);
  const virtualHosts = [...routesByHost].map(([host, routes]) => ({
    name: `${host}:${port}`,
    domains: [host],
    routes: routes.sort((a, b) => rank(a) - rank(b)),
  }));
  return virtualHosts.length > 0 ? virtualHosts : [{ name: `blackhole:${port}`, domains: ['*'], routes: [] }];
}

/** The Secret is read from the namespace of the proxy, not from that of the Gateway. */
function serverTls({ snapshot, workload }: ProxyScope, server: Server): ServerTls {
  const tls = server.spec.tls ?? {};
  const source = childOf(server.source, 'tls');
  const refuse = (problem: string): ServerTls => {
    snapshot.report(server.gateway, `${problem}, so connections are reset`);
    return { source, mode: 'MUTUAL' };
  };
  const unenforceable = (['caCrl', 'verifyCertificateHash', 'verifyCertificateSpki'] as const).find(
    (field) => tls[field]?.length,
  );
  if (unenforceable) return refuse(`${source.fieldPath}.${unenforceable} cannot be enforced`);
  if (tls.mode === 'ISTIO_MUTUAL') return { source, mode: tls.mode, subjectAltNames: tls.subjectAltNames };

  // OPTIONAL_MUTUAL fails closed.
  const mode = tls.mode === 'SIMPLE' ? tls.mode : 'MUTUAL';
  const name = tls.credentialName ?? tls.credentialNames?.[0];
  const files = { ...tls, ...tls.tlsCertificates?.[0] };
  const read = (secret: string) => readCredential(snapshot, workload.namespace, secret);
  const credential = name ? read(name) : { ...files, certificate: files.serverCertificate, hasCrl: false };
  const { certificate, privateKey } = credential ?? {};
  const caCredential = tls.caCertCredentialName ? read(tls.caCertCredentialName) : credential;
  const { caCertificates, hasCrl } = caCredential ?? {};
  if (hasCrl && mode === 'MUTUAL') {
    return refuse(`${source.fieldPath}: the revocation list in its Secret cannot be enforced`);
  }

  const subject = name ? `Secret ${workload.namespace}/${name}` : 'the server';
  const incomplete = (problem: string): ServerTls => ({
    ...refuse(`${source.fieldPath}: ${subject} ${problem}`),
    mode,
  });
  if (!credential) return incomplete('not found');
  if (!certificate) return incomplete('has no certificate');
  if (!privateKey) return incomplete('has no private key');
  if (mode === 'SIMPLE') return { source, mode, certificate, privateKey };
  if (!caCertificates) return incomplete('has no CA certificate');
  return { source, mode, certificate, privateKey, caCertificates, subjectAltNames: tls.subjectAltNames };
}

function passthroughChains(scope: ProxyScope, server: Server): GatewayChain[] {
  const chains: GatewayChain[] = [];
  for (const { virtualService, binding, hosts } of bindings(scope, server)) {
    for (const { serverNames = [], tcp } of connectionRoutes(scope, virtualService, 'tls', binding)) {
      const sniHosts = serverNames.map((name) => name.toLowerCase());
      const names = intersectHosts(hosts, sniHosts);
      if (names.length > 0) chains.push({ protocol: 'tcp', serverNames: serverNamesOf(names), tcp });
    }
  }
  return chains;
}

function serverChains(scope: ProxyScope, server: Server): GatewayChain[] {
  const { gateway, spec, routeKind, encrypted } = server;
  if (routeKind === 'tls') return passthroughChains(scope, server);
  // `cipherSuites` restricts only TLS 1.2, whose suites cannot be selected here.
  const requireTls13 = spec.tls?.minProtocolVersion === 'TLSV1_3' || Boolean(spec.tls?.cipherSuites?.length);
  const termination = encrypted
    ? { serverNames: serverNamesOf(serverHosts(spec)), tls: { ...serverTls(scope, server), requireTls13 } }
    : {};
  if (routeKind === 'tcp') {
    const [first] = bindings(scope, server).flatMap(({ virtualService, binding }) =>
      connectionRoutes(scope, virtualService, routeKind, binding),
    );
    return first ? [{ ...termination, protocol: 'tcp', tcp: first.tcp }] : [];
  }
  const { number, name } = spec.port;
  const routesName = `https.${number}.${name}.${gateway.metadata.name}.${gateway.metadata.namespace}`;
  return [{ ...termination, ...httpChain(routesName, number, virtualHostsOf(scope, [server], number)) }];
}

/** Builds the filter chains for the servers that share one of the proxy's ports. */
export function istioGatewayChains(scope: ProxyScope, port: number, servers: Server[]): GatewayChain[] {
  const [first] = servers;
  if (first?.routeKind !== 'http' || first.encrypted) return servers.flatMap((server) => serverChains(scope, server));
  const { number } = first.spec.port;
  return [httpChain(`http.${port}`, number, virtualHostsOf(scope, servers, number))];
}
