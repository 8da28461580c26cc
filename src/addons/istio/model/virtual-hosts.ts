// A sidecar's outbound virtual hosts: the names under which each service is reached, and its routes.

import type { Backend, Route, VirtualHost } from '../../routing/model.ts';
import { hostCovers, meshGateway, mostSpecific, outboundClusterName, type VirtualService } from '../api/index.ts';
import { attachedRoutes } from './gateway/http-routes.ts';
import type { MeshService } from './registry.ts';
import { httpRoutes, retriesAndTimeouts } from './routes.ts';
import { hostsOf, type ProxyScope } from './scope.ts';

export const passthroughCluster = 'PassthroughCluster';

export const onlyBackend = (cluster: string): Backend[] => [{ cluster, weight: 100 }];

const clusterHostname = /^(?<name>[^*]+)\.(?<namespace>[^.]+)\.svc\.cluster\.local$/;

/** The names that DNS search domains expand to the host name, in a pod of the given namespace. */
function shortNames(hostname: string, from: string): string[] {
  const { name, namespace } = clusterHostname.exec(hostname)?.groups ?? {};
  if (!name) return [];
  const qualified = [`${name}.${namespace}`, `${name}.${namespace}.svc`];
  return namespace === from ? [name, ...qualified] : qualified;
}

function domainsOf({ registry, workload }: ProxyScope, service: MeshService): string[] {
  const aliases = [...registry.aliases].filter(([, target]) => target === service.hostname).map(([alias]) => alias);
  const names = [service.hostname, ...aliases].flatMap((name) => [name, ...shortNames(name, workload.namespace)]);
  const isHeadless = service.passthrough && service.source.kind === 'Service';
  if (isHeadless) return [...names, ...names.map((name) => `*.${name}`)];
  const ips = service.addresses.filter((address) => !address.includes('/'));
  return [...names, ...ips];
}

/** Unlike at a gateway, VirtualServices for the same host are not merged: the first one that applies wins. */
export function serviceRoutes(
  scope: ProxyScope,
  { hostname, port, source }: MeshService,
  virtualServices: VirtualService[],
): Route[] {
  const attached = attachedRoutes(scope, { hostname, port, source }, virtualServices);
  if (attached) return attached;
  for (const virtualService of mostSpecific(virtualServices, hostname, hostsOf)) {
    const routes = httpRoutes(scope, virtualService, { gateway: meshGateway, port });
    if (routes.length > 0) return routes;
  }
  return [
    {
      source,
      name: 'default',
      backends: onlyBackend(outboundClusterName(port, hostname)),
      ...retriesAndTimeouts(scope),
    },
  ];
}

/** Hosts outside the registry are served on port 80, and on the ports of the VirtualService's other hosts. */
function unregisteredHosts(
  scope: ProxyScope,
  port: number,
  services: MeshService[],
  virtualService: VirtualService,
): VirtualHost[] {
  const hosts = hostsOf(virtualService);
  const domains = hosts.filter((host) => !services.some(({ hostname }) => hostCovers(host, hostname)));
  const hasRegisteredHost = domains.length < hosts.length;
  const servesPort = port === 80 || hasRegisteredHost;
  if (domains.length === 0 || !servesPort) return [];
  const routes = httpRoutes(scope, virtualService, { gateway: meshGateway, port });
  return routes.length > 0 ? [{ name: `${domains[0]}:${port}`, domains, routes }] : [];
}

function catchAll(scope: ProxyScope): VirtualHost {
  const { allowAny, source } = scope.outboundPolicy();
  const route: Route = allowAny
    ? { source, name: 'allow_any', backends: onlyBackend(passthroughCluster), idleTimeout: 0 }
    : { source, name: 'block_all', directResponse: { status: 502 } };
  return { name: route.name, domains: ['*'], routes: [route] };
}

/** Builds the virtual hosts for all services that may carry HTTP on one port. */
export function virtualHostsOf(
  scope: ProxyScope,
  port: number,
  services: MeshService[],
  virtualServices: VirtualService[],
): VirtualHost[] {
  // A Service "example" in the namespace "com" must not capture a ServiceEntry for example.com.
  const hostnames = new Set(services.map(({ hostname }) => hostname));
  return [
    ...services.map((service) => ({
      name: `${service.hostname}:${port}`,
      domains: domainsOf(scope, service).filter((domain) => domain === service.hostname || !hostnames.has(domain)),
      routes: serviceRoutes(scope, service, virtualServices),
    })),
    ...virtualServices.flatMap((virtualService) => unregisteredHosts(scope, port, services, virtualService)),
    catchAll(scope),
  ];
}
