// The hosts of Gateways and HTTPRoutes.

import type { Gateway, HTTPRoute } from '../../../addons/gateway-api/api.ts';
import { type List, matchesHostname, type PublishedHost, sourceOf } from '../../commands/curl/published-hosts.ts';

export async function listHosts(list: List): Promise<PublishedHost[]> {
  const [gateways, routes] = await Promise.all([
    list<Gateway>('/apis/gateway.networking.k8s.io/v1/gateways'),
    list<HTTPRoute>('/apis/gateway.networking.k8s.io/v1/httproutes'),
  ]);
  const listeners = gateways.flatMap((gateway) => {
    const address = gateway.status?.addresses?.[0]?.value;
    return (gateway.spec?.listeners ?? [])
      .filter(({ protocol }) => /^HTTPS?$/.test(protocol))
      .map((spec) => ({
        ...spec,
        source: sourceOf('Gateway', gateway),
        listener: address ? { address, port: spec.port, scheme: spec.protocol.toLowerCase() } : undefined,
      }));
  });
  const ofRoutes = routes.flatMap((route) => {
    const source = sourceOf('HTTPRoute', route);
    const parents = listeners.filter((each) =>
      route.spec?.parentRefs?.some(
        ({ kind = 'Gateway', namespace = source.namespace, name, sectionName = each.name, port = each.port }) =>
          kind === 'Gateway' &&
          namespace === each.source.namespace &&
          name === each.source.name &&
          sectionName === each.name &&
          port === each.port,
      ),
    );
    return (route.spec?.hostnames ?? []).flatMap((hostname): PublishedHost[] => {
      const served = parents.filter((each) => matchesHostname(each.hostname ?? hostname, hostname));
      if (served.length === 0) return [{ hostname, source, listener: undefined }];
      return served.map(({ listener }) => ({ hostname, source, listener }));
    });
  });
  return [
    ...ofRoutes,
    ...listeners.flatMap(({ hostname, source, listener }) => (hostname ? { hostname, source, listener } : [])),
  ];
}
