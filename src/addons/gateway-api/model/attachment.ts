// Decides which listeners a route attaches to. Both sides must agree: the route selects listeners with `parentRefs`,
// and a listener admits routes with `allowedRoutes` and its hostname.

import type { Namespace, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import {
  formatLabelSelector,
  labelSelectorAsSelector,
  selectorMatches,
} from '../../../kubernetes/api/selection/labels.ts';
import { type Gateway, group, type HTTPRoute, type Listener, type ParentReference, type RouteKind } from '../api.ts';
import { intersect } from './hostnames.ts';
import { findTarget } from './references.ts';
import type { Problem } from './snapshot.ts';

export const isHttp = ({ protocol }: Listener): boolean => protocol === 'HTTP' || protocol === 'HTTPS';

export const isHttpRouteKind = (each: RouteKind): boolean => each.group === group && each.kind === 'HTTPRoute';

export const isGatewayRef = (parent: ParentReference): boolean => parent.group === group && parent.kind === 'Gateway';

export const isServiceRef = (parent: ParentReference): boolean =>
  ['', 'core'].includes(parent.group) && parent.kind === 'Service';

/** Whether a parent reference selects a listener, or a port of a Service. */
export const selectsSection = (
  { sectionName, port }: ParentReference,
  section: Pick<ServicePort, 'name' | 'port'>,
): boolean => (sectionName ?? section.name) === section.name && (port ?? section.port) === section.port;

export const parentGateway = (
  gateways: readonly Gateway[],
  route: HTTPRoute,
  parent: ParentReference,
): Gateway | undefined => (isGatewayRef(parent) ? findTarget(gateways, parent, route) : undefined);

export function allowsHttpRoutes(listener: Listener): boolean {
  const { kinds } = listener.allowedRoutes;
  return isHttp(listener) && (!kinds?.length || kinds.some(isHttpRouteKind));
}

export const selectedListeners = (gateway: Gateway, parent: ParentReference): Listener[] =>
  gateway.spec.listeners.filter((each) => selectsSection(parent, each));

/** Why a listener does not admit a route's kind or namespace, if it does not. */
function refusal(
  namespaces: readonly Namespace[],
  gateway: Gateway,
  listener: Listener,
  route: HTTPRoute,
): string | undefined {
  const subject = `Listener ${listener.name}`;
  if (!allowsHttpRoutes(listener)) return `${subject} does not allow the kind HTTPRoute`;
  const { from, selector } = listener.allowedRoutes.namespaces;
  const { namespace } = route.metadata;
  if (from === 'All' || (from === 'Same' && namespace === gateway.metadata.namespace)) return undefined;
  if (from === 'Same')
    return `${subject} allows routes only from the Gateway's own namespace, ${gateway.metadata.namespace}`;
  if (!selector) return `${subject} allows namespaces by selector, but has no selector`;
  const labels = namespaces.find(({ metadata }) => metadata.name === namespace)?.metadata.labels;
  try {
    if (selectorMatches(labelSelectorAsSelector(selector), labels)) return undefined;
  } catch (error) {
    return `${subject} has an invalid namespace selector: ${(error as Error).message}`;
  }
  return `${subject} allows routes only from namespaces whose labels match ${formatLabelSelector(selector)}`;
}

/** The listeners that one parent reference attaches the route to, or why there are none. */
export function attach(
  namespaces: readonly Namespace[],
  gateway: Gateway,
  route: HTTPRoute,
  parent: ParentReference,
): Listener[] | Problem {
  const selected = selectedListeners(gateway, parent);
  if (selected.length === 0) {
    const wanted = [parent.sectionName && `named ${parent.sectionName}`, parent.port && `on port ${parent.port}`];
    return { reason: 'NoMatchingParent', message: `The Gateway has no listener ${wanted.filter(Boolean).join(' ')}` };
  }
  const refusals = selected.map((listener) => refusal(namespaces, gateway, listener, route));
  const allowed = selected.filter((_, index) => !refusals[index]);
  if (allowed.length === 0) return { reason: 'NotAllowedByListeners', message: refusals.join('. ') };
  const { hostnames = [] } = route.spec;
  const matching = allowed.filter(({ hostname }) => intersect(hostname, hostnames).length > 0);
  if (matching.length > 0) return matching;
  const offered = [...new Set(allowed.map(({ hostname }) => hostname))];
  return {
    reason: 'NoMatchingListenerHostname',
    message: `No hostname of the route (${hostnames.join(', ')}) matches a listener's hostname (${offered.join(', ')})`,
  };
}
