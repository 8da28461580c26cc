// A sidecar's inbound listeners: one for each port that a service targets, and one for all other ports.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { UpstreamCluster } from '../../routing/model.ts';
import { hasLabels, type PortProtocol } from '../api/index.ts';
import type { FilterChain } from '../proxy/config.ts';
import { inboundCluster } from './clusters.ts';
import type { TrafficConfig } from './proxy-config.ts';
import type { MeshService } from './registry.ts';
import type { ProxyScope } from './scope.ts';
import { sourceOf } from './snapshot.ts';
import { onlyBackend } from './virtual-hosts.ts';

const chainProtocols: Partial<Record<PortProtocol, FilterChain['protocol']>> = {
  http: 'http',
  http2: 'http',
  auto: 'auto',
};

/** Undefined if the service does not select the pod. It uses the selector, because the pod may not be ready yet. */
function targetPortOf(
  { namespace, selector = {}, targetPort }: MeshService,
  { metadata, spec }: Pod,
): number | undefined {
  if (namespace !== metadata.namespace || Object.keys(selector).length === 0 || !hasLabels(metadata.labels, selector))
    return undefined;
  if (typeof targetPort === 'number') return targetPort;
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
    .flatMap(({ ports = [] }) => ports)
    .find(({ name }) => name === targetPort)?.containerPort;
}

export function inboundConfig(scope: ProxyScope): TrafficConfig {
  const config: TrafficConfig = { listeners: [], routes: [], clusters: [] };

  function add(cluster: UpstreamCluster, service?: MeshService, port?: number): void {
    const source = service?.source ?? sourceOf(scope.pod, 'spec');
    const protocol = chainProtocols[service?.protocol ?? 'auto'] ?? 'tcp';
    const backends = onlyBackend(cluster.name);
    const http = protocol === 'tcp' ? undefined : { routes: cluster.name };
    config.clusters.push(cluster);
    config.listeners.push({
      name: port ? `virtualInbound_${port}` : 'virtualInbound',
      direction: 'inbound',
      port,
      filterChains: [{ protocol, http, tcp: { source, backends } }],
    });
    const routes = [{ source, name: 'default', backends, idleTimeout: 0 }];
    if (http)
      config.routes.push({
        name: cluster.name,
        virtualHosts: [{ name: `inbound|http|${service?.port ?? 0}`, domains: ['*'], routes }],
      });
  }

  for (const service of scope.registry.services) {
    const port = targetPortOf(service, scope.pod);
    // The oldest service decides the protocol of a port.
    if (port && !config.listeners.some((listener) => listener.port === port))
      add(inboundCluster(scope, service, port), service, port);
  }
  add({ name: 'InboundPassthroughCluster', originalDestination: true, endpoints: [] });
  return config;
}
