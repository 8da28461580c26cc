// A sidecar's outbound listeners. Ports declared as HTTP are routed by Host header, and all others by address or SNI.

import { cidrContains, parseCidrBlock } from '../../../kubernetes/api/util/ip.ts';
import { meshGateway, mostSpecific, outboundClusterName, type VirtualService } from '../api/index.ts';
import type { FilterChain, MeshListener, RouteConfiguration, TcpProxy } from '../proxy/config.ts';
import type { TrafficConfig } from './proxy-config.ts';
import type { MeshService } from './registry.ts';
import { connectionRoutes } from './routes.ts';
import { hostsOf, type ProxyScope } from './scope.ts';
import { milliseconds } from './snapshot.ts';
import { onlyBackend, passthroughCluster, serviceRoutes, virtualHostsOf } from './virtual-hosts.ts';

const blackHoleCluster = 'BlackHoleCluster';

/** A filter chain and the destination addresses that it is for, where undefined means any. */
type AddressedChain = FilterChain & { addresses: (string | undefined)[] };

const isHttp = ({ protocol }: MeshService) => protocol === 'http' || protocol === 'http2';

function addressesOf({ source, addresses, instances }: MeshService): AddressedChain['addresses'] {
  if (addresses.length > 0) return addresses;
  return source.kind === 'Service' ? instances.map(({ endpoint }) => endpoint.ip) : [undefined];
}

function serviceChains(scope: ProxyScope, service: MeshService, virtualServices: VirtualService[]): AddressedChain[] {
  const { hostname, port, protocol, source } = service;
  const addresses = addressesOf(service);
  const anyAddress = addresses.includes(undefined);
  const tcp = { source, backends: onlyBackend(outboundClusterName(port, hostname)) };
  // The proxy cannot read the authority of an HTTP/2 request, so each address needs a listener of its own.
  if (isHttp(service)) return anyAddress ? [] : [{ addresses, protocol: 'http', http: { routes: String(port) }, tcp }];

  const detection = protocol === 'auto' && {
    protocol,
    http: { routes: anyAddress ? String(port) : `${hostname}:${port}` },
  };
  const routed = (kind: 'tls' | 'tcp') =>
    mostSpecific(virtualServices, hostname, hostsOf)
      .flatMap((virtualService) => connectionRoutes(scope, virtualService, kind, { gateway: meshGateway, port }))
      .map(
        ({ destinationSubnets, ...chain }): AddressedChain => ({
          addresses: destinationSubnets?.length ? restrict(addresses, destinationSubnets) : addresses,
          protocol: 'tcp',
          ...detection,
          ...chain,
        }),
      );
  const serverNames = protocol === 'tls' && anyAddress ? [hostname] : undefined;
  return [
    ...(protocol === 'tls' ? routed('tls') : []),
    ...routed('tcp'),
    { addresses, serverNames, protocol: 'tcp', ...detection, tcp },
  ];
}

/** The parts of a service's addresses that lie in the subnets. */
function restrict(addresses: AddressedChain['addresses'], subnets: string[]): string[] {
  const within = (inner: string, outer: string) => {
    const [a, b] = [inner, outer].map((text) => parseCidrBlock(text.includes('/') ? text : `${text}/32`));
    return a && b && a.bits >= b.bits && cidrContains(b, a.ip);
  };
  const intersection = (address: string | undefined, subnet: string): string[] => {
    if (!address || within(subnet, address)) return [subnet];
    return within(address, subnet) ? [address] : [];
  };
  return addresses.flatMap((address) => subnets.flatMap((subnet) => intersection(address, subnet)));
}

/** Groups a port's chains into listeners. If several have the same address and server names, the first wins. */
function listenersOf(port: number, chains: AddressedChain[]): MeshListener[] {
  const byAddress = new Map<string | undefined, FilterChain[]>();
  for (const { addresses, ...chain } of chains)
    for (const address of addresses) {
      const others = byAddress.get(address) ?? [];
      if (!others.some(({ serverNames }) => serverNames?.join() === chain.serverNames?.join()))
        byAddress.set(address, [...others, chain]);
    }
  return [...byAddress].map(([address, filterChains]) => ({
    name: `${address ?? '0.0.0.0'}_${port}`,
    direction: 'outbound',
    address,
    port,
    filterChains,
  }));
}

function portConfig(scope: ProxyScope, port: number, services: MeshService[], unknownHosts: TcpProxy) {
  const virtualServices = scope.virtualServices(meshGateway, port);
  const chains = services.flatMap((service) => serviceChains(scope, service, virtualServices));
  const detected = services.filter(({ protocol }) => protocol === 'auto');
  const byAddress = detected.filter((service) => !addressesOf(service).includes(undefined));
  const routes = byAddress.map((service): RouteConfiguration => {
    const name = `${service.hostname}:${port}`;
    return { name, virtualHosts: [{ name, domains: ['*'], routes: serviceRoutes(scope, service, virtualServices) }] };
  });
  const detectsOnAnyAddress = byAddress.length < detected.length;
  if (services.some(isHttp) || detectsOnAnyAddress) {
    const name = String(port);
    routes.push({
      name,
      virtualHosts: virtualHostsOf(scope, port, [...services.filter(isHttp), ...detected], virtualServices),
    });
    const tcp = chains.find(({ addresses, serverNames }) => addresses.includes(undefined) && !serverNames)?.tcp;
    chains.unshift({ addresses: [undefined], protocol: 'auto', http: { routes: name }, tcp: tcp ?? unknownHosts });
  }
  return { listeners: listenersOf(port, chains), routes };
}

export function outboundConfig(scope: ProxyScope): TrafficConfig {
  const { allowAny, source } = scope.outboundPolicy();
  const tcp = { source, backends: onlyBackend(allowAny ? passthroughCluster : blackHoleCluster) };
  const services = scope.services.filter((service) => scope.imports(service));
  const ports = [...new Set(services.map(({ port }) => port))]
    .sort((a, b) => a - b)
    .map((port) =>
      portConfig(
        scope,
        port,
        services.filter((service) => service.port === port),
        tcp,
      ),
    );
  return {
    listeners: [
      ...ports.flatMap(({ listeners }) => listeners),
      { name: 'virtualOutbound', direction: 'outbound', filterChains: [{ protocol: 'tcp', tcp }] },
    ],
    routes: ports.flatMap(({ routes }) => routes),
    clusters: [
      { name: blackHoleCluster, endpoints: [] },
      {
        name: passthroughCluster,
        originalDestination: true,
        endpoints: [],
        connectTimeout: milliseconds(scope.snapshot.mesh.connectTimeout),
      },
    ],
  };
}
