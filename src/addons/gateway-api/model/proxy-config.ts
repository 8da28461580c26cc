// Computes the configuration of a Gateway's proxy. A request belongs to the most specific listener for its host, and
// only that listener's routes can match it, those with more specific hostnames first.

import type { Listener, ProxyConfig, Route, VirtualHost } from '../../routing/model.ts';
import type { HTTPRoute } from '../api.ts';
import { type ResolvedGateway, type ResolvedListener, servedListeners } from './gateway.ts';
import { anyHost, bySpecificity, covers, intersect } from './hostnames.ts';
import { translateClusters, translateRoutes } from './routes.ts';
import type { Snapshot } from './snapshot.ts';

export const hostnameOf = ({ spec }: ResolvedListener): string => spec.hostname ?? anyHost;

const bestMatch = (patterns: readonly string[], domain: string) =>
  patterns.filter((pattern) => covers(pattern, domain)).sort(bySpecificity)[0];

export function virtualHosts(
  listener: ResolvedListener,
  onPort: ResolvedListener[],
  translate: (routes: HTTPRoute[]) => Route[],
): VirtualHost[] {
  const hostnamesOnPort = onPort.map(hostnameOf);
  const own = hostnameOf(listener);
  const attached = listener.routes.map((route) => ({ route, hostnames: intersect(own, route.spec.hostnames) }));
  const domains = [...new Set([own, ...attached.flatMap(({ hostnames }) => hostnames)])]
    .filter((domain) => bestMatch(hostnamesOnPort, domain) === own)
    .sort(bySpecificity);
  return domains.map((domain) => ({
    domains: [domain],
    routes: domains
      .filter((pattern) => covers(pattern, domain))
      .flatMap((pattern) => {
        const routes = attached.flatMap(({ route, hostnames }) =>
          bestMatch(hostnames, domain) === pattern ? route : [],
        );
        return translate(routes);
      }),
  }));
}

export function translateGateway(snapshot: Snapshot, resolved: ResolvedGateway): ProxyConfig {
  const served = servedListeners(resolved);
  const listeners = [...new Set(served.map(({ spec }) => spec.port))].map((port): Listener => {
    const onPort = served.filter(({ spec }) => spec.port === port);
    const tls = onPort.flatMap((each) =>
      each.keyPair ? { domains: [hostnameOf(each)], certificate: each.keyPair.cert, privateKey: each.keyPair.key } : [],
    );
    return {
      port,
      ...(tls.length > 0 && { tls }),
      virtualHosts: onPort.flatMap((each) => virtualHosts(each, onPort, (routes) => translateRoutes(snapshot, routes))),
    };
  });
  return {
    listeners,
    clusters: translateClusters(
      snapshot,
      served.flatMap(({ routes }) => routes),
    ),
  };
}
