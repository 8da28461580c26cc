// The requests that the proxies of Gateways recorded, and the causes that are specific to Gateway API.

import { type Gateway, group, type HTTPRoute } from '../../../addons/gateway-api/api.ts';
import { parentGateway, selectedListeners } from '../../../addons/gateway-api/model/attachment.ts';
import { proxyImage } from '../../../addons/gateway-api/names.ts';
import { adminPort } from '../../../addons/routing/proxy-container.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { find, keyOf } from '../../cluster-reader.ts';
import type { Subject } from '../../evidence/evidence.ts';
import { readProxies } from '../proxies/envoy.ts';
import { type Failure, hasUnknownHost } from '../proxies/envoy-rules.ts';
import { type Recorded, type RequestSource, withoutPort } from '../proxies/recorded.ts';
import { qualified } from './common.ts';
import { gatewayCauses } from './gateway-causes.ts';

function hasHost({ spec: { hostnames = [] } }: HTTPRoute, request: Recorded): boolean {
  const host = withoutPort(request.host);
  return hostnames.some((each) => (each.startsWith('*') ? host.endsWith(each.slice(1)) : each === host));
}

export async function gatewayCause(failure: Failure): Promise<Cause | undefined> {
  const { reader, request, record } = failure;
  if (request.role !== 'gateway' || !hasUnknownHost(record)) return loopCause(failure);
  // The route's own diagnosis says why it is not attached.
  const route = (await reader.list<HTTPRoute>(qualified('HTTPRoute'))).find((each) => hasHost(each, request));
  return route && gatewayCauses.routeNotOnListener({ object: keyOf(route) });
}

/** A redirect to HTTPS whose route is also attached to the HTTPS listener. */
async function loopCause({ reader, request }: Failure): Promise<Cause | undefined> {
  if (!request.loops || request.upstream || request.route?.kind !== qualified('HTTPRoute')) return undefined;
  const route = await find<HTTPRoute>(reader, request.route);
  const gateways = await reader.list<Gateway>(qualified('Gateway'));
  if (!route || request.scheme !== 'https') return undefined;

  for (const [index, parent] of route.spec.parentRefs?.entries() ?? []) {
    const gateway = parentGateway(gateways, route, parent);
    const httpsListener = gateway && selectedListeners(gateway, parent).find(({ protocol }) => protocol === 'HTTPS');
    const httpListener = gateway?.spec.listeners.find(({ protocol }) => protocol === 'HTTP');
    if (!httpsListener || !httpListener) continue;

    const forwards = route.spec.rules?.some(({ backendRefs }) => backendRefs?.length);
    const { port: _, ...reference } = parent;
    return gatewayCauses.routeRedirectsHttps({
      object: keyOf(route),
      field: `spec.parentRefs[${index}]`,
      https: httpsListener.name,
      http: httpListener.name,
      hasSection: Boolean(parent.sectionName),
      corrected: forwards ? undefined : { ...reference, sectionName: httpListener.name },
    });
  }
  return undefined;
}

/** Whether a request passed a Gateway's proxy, or failed there although the HTTPRoute has its host. */
export function isGatewayOf(request: Recorded, { kind, object }: Subject): boolean {
  if (kind === qualified('Gateway')) {
    return (
      request.proxy.namespace === object.metadata.namespace &&
      request.proxyLabels?.[`${group}/gateway-name`] === object.metadata.name
    );
  }
  const matchedNoRoute = request.flags.includes('NR');
  if (kind !== qualified('HTTPRoute') || !(request.loops || matchedNoRoute)) return false;
  return hasHost(object as HTTPRoute, request);
}

export const gatewayRequests: RequestSource = {
  name: 'the recent requests of Gateways',
  involves: isGatewayOf,
  async read(reader, subject) {
    if (subject && subject.pods.length === 0 && subject.kind !== 'Service' && !subject.kind.endsWith(group)) {
      return undefined;
    }
    const proxyOf = ({ spec }: Pod) => spec.containers.find(({ image }) => image?.startsWith(proxyImage));
    const pods = (await reader.list<Pod>('Pod')).filter(proxyOf);
    const [first] = pods;
    const proxy = first && proxyOf(first);
    const container = proxy?.name ?? '';
    return readProxies(reader, { pods, container, adminPort, cause: gatewayCause });
  },
};
