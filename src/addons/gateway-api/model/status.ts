// Computes the status of each kind, with the specification's condition types and reasons. `now` is an RFC 3339 time.

import type { Condition } from '../../../kubernetes/api/generated/types.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import {
  type GatewayClass,
  type GatewayStatus,
  group,
  type HTTPRoute,
  type ParentReference,
  type RouteParentStatus,
} from '../api.ts';
import { allowsHttpRoutes, attach, isServiceRef, parentGateway } from './attachment.ts';
import {
  invalidParameters,
  managedClass,
  type ResolvedGateway,
  type ResolvedListener,
  servedListeners,
} from './gateway.ts';
import { droppedRules, hasValidRule, unresolvedReference } from './rules.ts';
import { isProblem, type Problem, type Snapshot } from './snapshot.ts';

type Observed = Pick<Condition, 'type' | 'status' | 'reason' | 'message'>;

const trueUnless = (type: string, problem: Problem | undefined, message: string): Observed =>
  problem ? { type, status: 'False', ...problem } : { type, status: 'True', reason: type, message };

const onlyIf = (type: string, problem: Problem | undefined): Observed[] =>
  problem ? [{ type, status: 'True', ...problem }] : [];

/** Adds the generation and the transition time, which changes only with a condition's status. */
const stamp = (
  object: KubernetesObject,
  previous: Condition[] | undefined,
  now: string,
  observed: Observed[],
): Condition[] =>
  observed.map((condition) => ({
    ...condition,
    observedGeneration: object.metadata.generation,
    lastTransitionTime:
      previous?.find(({ type, status }) => type === condition.type && status === condition.status)
        ?.lastTransitionTime ?? now,
  }));

export const classConditions = (gatewayClass: GatewayClass, now: string): Condition[] =>
  stamp(gatewayClass, gatewayClass.status?.conditions, now, [
    trueUnless('Accepted', invalidParameters(gatewayClass.spec.parametersRef), 'The GatewayClass is accepted'),
  ]);

export interface ProxyState {
  addresses: string[];
  /** Why the proxy does not serve the Gateway yet. */
  notReady?: Problem;
}

function listenerConditions(listener: ResolvedListener, served: boolean, proxy: ProxyState): Observed[] {
  const notProgrammed = served
    ? proxy.notReady && { reason: 'Pending', message: proxy.notReady.message }
    : {
        reason: 'Invalid',
        message: (listener.rejected ?? listener.unresolved)?.message ?? 'The Gateway is not accepted',
      };
  return [
    trueUnless('Accepted', listener.rejected, 'The listener is accepted'),
    trueUnless('Programmed', notProgrammed, 'The proxy serves the listener'),
    trueUnless('ResolvedRefs', listener.unresolved, 'All references are resolved'),
    listener.conflict
      ? { type: 'Conflicted', status: 'True', ...listener.conflict }
      : { type: 'Conflicted', status: 'False', reason: 'NoConflicts', message: 'No other listener conflicts with it' },
    ...onlyIf('OverlappingTLSConfig', listener.overlap),
  ];
}

function gatewayAccepted({ rejected, listeners }: ResolvedGateway): Observed {
  const invalid = listeners.filter(({ valid }) => !valid).map(({ spec }) => spec.name);
  if (rejected || invalid.length === 0) return trueUnless('Accepted', rejected, 'The Gateway is accepted');
  const status = listeners.every((each) => each.rejected) ? 'False' : 'True';
  return { type: 'Accepted', status, reason: 'ListenersNotValid', message: `Invalid listeners: ${invalid.join(', ')}` };
}

export function gatewayStatus(resolved: ResolvedGateway, proxy: ProxyState, now: string): GatewayStatus {
  const { gateway, listeners, rejected } = resolved;
  const served = servedListeners(resolved);
  const notProgrammed =
    served.length > 0
      ? proxy.notReady
      : { reason: 'Invalid', message: rejected?.message ?? 'The Gateway has no valid listener' };
  return {
    ...(proxy.addresses.length > 0 && { addresses: proxy.addresses.map((value) => ({ type: 'IPAddress', value })) }),
    conditions: stamp(gateway, gateway.status?.conditions, now, [
      gatewayAccepted(resolved),
      trueUnless('Programmed', notProgrammed, 'The proxy is ready and has an address'),
    ]),
    listeners: listeners.map((listener) => {
      const previous = gateway.status?.listeners?.find(({ name }) => name === listener.spec.name);
      return {
        name: listener.spec.name,
        attachedRoutes: listener.routes.length,
        supportedKinds: allowsHttpRoutes(listener.spec) ? [{ group, kind: 'HTTPRoute' }] : [],
        conditions: stamp(
          gateway,
          previous?.conditions,
          now,
          listenerConditions(listener, served.includes(listener), proxy),
        ),
      };
    }),
  };
}

/** A controller's decision on one of a route's parents. */
export interface ParentDecision {
  parentRef: ParentReference;
  rejected?: Problem;
}

/** The decisions on those parents that are this controller's Gateways. */
export const gatewayDecisions = (snapshot: Snapshot, route: HTTPRoute): ParentDecision[] =>
  (route.spec.parentRefs ?? []).flatMap((parentRef) => {
    const gateway = parentGateway(snapshot.gateways, route, parentRef);
    if (!gateway || !managedClass(snapshot, gateway)) return [];
    const result = attach(snapshot.namespaces, gateway, route, parentRef);
    return { parentRef, rejected: isProblem(result) ? result : undefined };
  });

/** The new `status.parents`. Other controllers' entries keep their content and order, so that writes converge. */
export function routeParents(
  snapshot: Snapshot,
  route: HTTPRoute,
  decisions: ParentDecision[],
  now: string,
): RouteParentStatus[] {
  const { controllerName } = snapshot;
  const current = route.status?.parents ?? [];
  const dropped = droppedRules(route);
  const own = decisions.map((decision) => {
    const { parentRef } = decision;
    const rejected = decision.rejected ?? (hasValidRule(route) ? undefined : dropped);
    const previous = current.find(
      (each) => each.controllerName === controllerName && semanticEqual(each.parentRef, parentRef),
    );
    const unresolved = unresolvedReference({ ...snapshot, allowAllBackends: isServiceRef(parentRef) }, route);
    const conditions = stamp(route, previous?.conditions, now, [
      trueUnless('Accepted', rejected, 'The route is accepted'),
      trueUnless('ResolvedRefs', unresolved, 'All references are resolved'),
      ...onlyIf('PartiallyInvalid', rejected ? undefined : dropped),
    ]);
    return { parentRef, controllerName, conditions };
  });
  // The new entries take the places of this controller's previous ones, and any that remain are appended.
  const parents: RouteParentStatus[] = [];
  for (const previous of current) {
    const entry = previous.controllerName === controllerName ? own.shift() : previous;
    if (entry) parents.push(entry);
  }
  return [...parents, ...own];
}
