// How a VirtualService binds to the servers of an Istio Gateway.

import { hostCovers, resolveHost } from './hosts.ts';
import type { IstioGateway } from './networking.ts';
import type { VirtualService } from './virtual-service.ts';

export type GatewayServer = NonNullable<NonNullable<IstioGateway['spec']>['servers']>[number];

const plainHttpProtocols = ['HTTP', 'HTTP2', 'HTTP_PROXY', 'GRPC', 'GRPC-WEB'];

const withoutNamespace = (host: string) => host.slice(host.indexOf('/') + 1).toLowerCase();

export const serverHosts = ({ hosts }: GatewayServer): string[] => [...new Set(hosts.map(withoutNamespace))];

/** Returns the narrower host pattern of each pair that overlaps. */
export function intersectHosts(left: readonly string[], right: readonly string[]): string[] {
  const narrower = new Set<string>();
  for (const a of left) {
    for (const b of right) {
      if (hostCovers(a, b)) narrower.add(b);
      else if (hostCovers(b, a)) narrower.add(a);
    }
  }
  return [...narrower];
}

/** The hosts of a VirtualService that a server exposes. "namespace/host" admits only that namespace's. */
export function boundHosts(gateway: IstioGateway, { hosts }: GatewayServer, virtualService: VirtualService): string[] {
  const admitted = hosts.filter((host) => {
    const from = host.includes('/') ? host.split('/')[0] : '*';
    if (from === '*') return true;
    const namespace = from === '.' ? gateway.metadata.namespace : from;
    return namespace === virtualService.metadata.namespace;
  });
  const wanted = (virtualService.spec?.hosts ?? []).map((host) => resolveHost(host.toLowerCase(), virtualService));
  return intersectHosts(admitted.map(withoutNamespace), wanted);
}

/** Which routes of a VirtualService a server uses. */
export function classifyServer({ port, tls }: GatewayServer): {
  routeKind: 'http' | 'tls' | 'tcp';
  encrypted: boolean;
} {
  const protocol = port.protocol?.toUpperCase() ?? '';
  if (plainHttpProtocols.includes(protocol)) return { routeKind: 'http', encrypted: false };
  if (!tls) return { routeKind: 'tcp', encrypted: false };
  const passthrough = !tls.mode || tls.mode.endsWith('PASSTHROUGH');
  if (passthrough) return { routeKind: 'tls', encrypted: true };
  return { routeKind: protocol === 'HTTPS' ? 'http' : 'tcp', encrypted: true };
}
