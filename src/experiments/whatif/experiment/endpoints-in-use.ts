// The pods that get a Service's traffic: those that kube-proxy selects on any running node or, for a headless Service,
// those that DNS returns.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { zoneLabel } from '../../../cluster/config/config.ts';
import type { EndpointSlice, Node, Service } from '../../../kubernetes/api/generated/types.ts';
import { routesOf } from '../../../kubernetes/proxy/routes.ts';
import { servicePorts } from '../../../kubernetes/proxy/service-ports.ts';

/** The UIDs of the pods, by port. Every port has an entry. A headless Service has one entry in all. */
export function endpointsInUse(
  service: Service,
  slices: readonly EndpointSlice[],
  runningNodes: readonly Node[],
): Map<string, Set<string>> {
  const endpoints = slices.flatMap((slice) => slice.endpoints ?? []);
  const ready = endpoints.filter(({ conditions }) => conditions?.ready !== false);
  const isProxied = servicePorts([service]).length > 0;
  if (!isProxied) return new Map([['', new Set(ready.flatMap(({ targetRef }) => targetRef?.uid ?? []))]]);

  // A new pod may have the address of one that is still listed as terminating.
  const podAt = new Map([...endpoints, ...ready].map(({ addresses, targetRef }) => [addresses[0], targetRef?.uid]));
  const { internalTrafficPolicy, externalTrafficPolicy } = service.spec ?? {};
  const dependsOnNode =
    internalTrafficPolicy === 'Local' || externalTrafficPolicy === 'Local' || endpoints.some(({ hints }) => hints);
  const byPort = new Map(servicePorts([service]).map(({ port }) => [port, new Set<string>()]));
  for (const { metadata } of dependsOnNode ? runningNodes : runningNodes.slice(0, 1)) {
    const node = { nodeName: metadata.name, zone: metadata.labels?.[zoneLabel], nodeIp: '', clusterCidr: '' };
    for (const route of routesOf([service], slices, node)) {
      const pods = getOrInsert(byPort, route.port, () => new Set());
      for (const { ip } of route.endpoints) {
        const uid = podAt.get(ip);
        if (uid) pods.add(uid);
      }
    }
  }
  return byPort;
}
