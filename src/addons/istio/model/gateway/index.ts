// The listeners and routes of a gateway's proxy.

import type { MeshProxyConfig } from '../../proxy/config.ts';
import type { ProxyScope } from '../scope.ts';
import { gatewayApiChains } from './gateway-api.ts';
import { istioGatewayChains } from './istio-gateway.ts';
import { serversByPort } from './servers.ts';

export function gatewayConfig(scope: ProxyScope): Pick<MeshProxyConfig, 'listeners' | 'routes' | 'clusters'> {
  const byPort = gatewayApiChains(scope);
  for (const [port, servers] of serversByPort(scope, [...byPort.keys()])) {
    const chains = istioGatewayChains(scope, port, servers);
    // As in Istio, a TCP or passthrough port stays closed until it has a route.
    if (chains.length > 0) byPort.set(port, chains);
  }
  return {
    listeners: [...byPort].map(([port, chains]) => ({
      name: `0.0.0.0_${port}`,
      direction: 'gateway',
      port,
      filterChains: chains.map(({ routes: _, ...chain }) => chain),
    })),
    routes: [...byPort.values()].flat().flatMap(({ routes }) => routes ?? []),
    clusters: [],
  };
}
