// Selects the listener and the filter chain for a connection.

import { cidrContains, parseCidrBlock, parseIp } from '../../../kubernetes/api/util/ip.ts';
import type { Listener, RouteMatch } from '../../routing/model.ts';
import { selectByDomain } from '../../routing/route-table.ts';
import type { FilterChain, HttpProxy, MeshListener, MeshProxyConfig, TcpProxy } from './config.ts';
import type { Downstream } from './hooks.ts';

/** A listener with a port outranks one without, whatever their prefix lengths. */
const portRank = 1000;

function cidrOf(address = '0.0.0.0') {
  if (address.includes('/')) return parseCidrBlock(address);
  const prefixLength = address === '0.0.0.0' ? 0 : 32;
  return parseCidrBlock(`${address}/${prefixLength}`);
}

function chainOf({ filterChains }: MeshListener, serverName: string | undefined): FilterChain | undefined {
  const named = filterChains.map((chain) => ({ chain, domains: chain.serverNames ?? [] }));
  const bySni = serverName === undefined ? undefined : selectByDomain(named, serverName);
  return (bySni ?? named.find(({ domains }) => domains.length === 0))?.chain;
}

function matchesEverything({ path, method, headers, withoutHeaders, query, claims }: RouteMatch = {}): boolean {
  const anyPath = !path || (path.value === '/' && (path.type === 'prefix' || path.type === 'segmentPrefix'));
  return anyPath && ![method, headers, withoutHeaders, query, claims].some((condition) => condition?.length);
}

export class ListenerTable {
  readonly #entries;
  readonly #routes;

  constructor({ listeners, routes }: Pick<MeshProxyConfig, 'listeners' | 'routes'>) {
    this.#routes = new Map(routes.map(({ name, virtualHosts }) => [name, virtualHosts]));
    const entries = [];
    for (const listener of listeners) {
      const cidr = cidrOf(listener.address);
      if (!cidr) continue;
      const rank = listener.port ? portRank + cidr.bits : cidr.bits;
      entries.push({ listener, cidr, rank });
    }
    this.#entries = entries.sort((a, b) => b.rank - a.rank);
  }

  #listeners({ direction, destination: { ip, port } }: Downstream): MeshListener[] {
    const address = parseIp(ip);
    return this.#entries
      .filter(({ listener }) => listener.direction === direction && (!listener.port || listener.port === port))
      .filter(({ cidr }) => cidr.bits === 0 || (address && cidrContains(cidr, address)))
      .map(({ listener }) => listener);
  }

  needsClientHello(downstream: Downstream): boolean {
    return (
      this.#listeners(downstream)[0]?.filterChains.some((chain) => chain.serverNames?.length || chain.tls) ?? false
    );
  }

  /** Best match first. `serverName` is "" for TLS without SNI, and undefined for anything but TLS. */
  chains(downstream: Downstream, serverName: string | undefined): FilterChain[] {
    return this.#listeners(downstream).flatMap((listener) => chainOf(listener, serverName) ?? []);
  }

  httpListener({ direction, destination }: Downstream, { routes, ...settings }: HttpProxy): Listener {
    const serverHeader = direction === 'outbound' ? 'envoy' : 'istio-envoy';
    return { ...settings, serverHeader, port: destination.port, virtualHosts: this.#routes.get(routes) ?? [] };
  }

  /** For HTTP/2 at a gateway: the route that every request would take, if there is one. */
  unconditionalRoute({ routes }: HttpProxy): TcpProxy | undefined {
    const [host, ...others] = this.#routes.get(routes) ?? [];
    if (others.length > 0 || !host?.domains.includes('*')) return undefined;
    const [route] = host.routes;
    if (!route?.backends || route.redirect || route.directResponse || !matchesEverything(route.match)) return undefined;
    return { source: route.source, backends: route.backends };
  }
}
