// Assembles the listeners, routes and clusters of one proxy.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { MeshProxyConfig } from '../proxy/config.ts';
import { outboundClusters } from './clusters.ts';
import { applyEnvoyFilters } from './envoy-filters.ts';
import { gatewayConfig } from './gateway/index.ts';
import { inboundConfig } from './inbound.ts';
import { outboundConfig } from './outbound.ts';
import type { Registry } from './registry.ts';
import { ProxyScope } from './scope.ts';
import type { Snapshot } from './snapshot.ts';

export type TrafficConfig = Pick<MeshProxyConfig, 'listeners' | 'routes' | 'clusters'>;

export function trafficConfigFor(snapshot: Snapshot, registry: Registry, pod: Pod): TrafficConfig {
  const scope = new ProxyScope(snapshot, registry, pod);
  const parts = scope.isGateway ? [gatewayConfig(scope)] : [outboundConfig(scope), inboundConfig(scope)];
  const config = {
    listeners: parts.flatMap(({ listeners }) => listeners),
    routes: parts.flatMap(({ routes }) => routes),
    clusters: [
      ...parts.flatMap(({ clusters }) => clusters),
      ...scope.reachableServices().flatMap((service) => outboundClusters(scope, service)),
    ],
  };
  applyEnvoyFilters(scope, config);
  return config;
}
