// Converts Endpoints subsets to EndpointSlice endpoints. Upstream: pkg/controller/endpointslicemirroring utils.go.

import type { Endpoint, EndpointAddress, Endpoints, Service } from '../../api/generated/types.ts';
import { type AddressType, type PortGroup, portsText } from '../endpointslice/desired-endpoints.ts';

const skipLabel = 'endpointslice.kubernetes.io/skip-mirror';
const leaderAnnotation = 'control-plane.alpha.kubernetes.io/leader';

/** True for the Endpoints of a selectorless Service, unless they opt out or serve as a leader election lock. */
export function shouldMirror(endpoints: Endpoints | undefined, service: Service | undefined): boolean {
  if (!endpoints || !service || service.spec?.selector !== undefined) return false;
  const { labels = {}, annotations = {} } = endpoints.metadata;
  return labels[skipLabel] !== 'true' && annotations[leaderAnnotation] === undefined;
}

/** The endpoints of one address type, keyed by `portsText`. */
export function mirroredEndpoints({ subsets = [] }: Endpoints, type: AddressType): Map<string, PortGroup> {
  const groups = new Map<string, PortGroup>();
  for (const { addresses = [], notReadyAddresses = [], ports = [] } of subsets) {
    const ofType = ({ ip }: EndpointAddress) => ip.includes(':') === (type === 'IPv6');
    const endpoints = [
      ...addresses.filter(ofType).map((address) => endpointOf(address, { ready: true })),
      ...notReadyAddresses.filter(ofType).map((address) => endpointOf(address, { ready: false })),
    ];
    if (endpoints.length === 0) continue;
    const key = portsText(ports);
    const group = groups.get(key) ?? {
      ports: ports.map((port) => ({ name: '', protocol: 'TCP', ...port })),
      endpoints: [],
    };
    groups.set(key, group);
    const known = new Set(group.endpoints.map((endpoint) => endpoint.addresses[0]));
    group.endpoints.push(...endpoints.filter((endpoint) => !known.has(endpoint.addresses[0]!)));
  }
  return groups;
}

function endpointOf({ ip, hostname, nodeName, targetRef }: EndpointAddress, { ready }: { ready: boolean }): Endpoint {
  return {
    addresses: [ip],
    conditions: { ready },
    ...(hostname ? { hostname } : {}),
    ...(nodeName ? { nodeName } : {}),
    ...(targetRef ? { targetRef } : {}),
  };
}
