// HTTPRoutes in the mesh, including those whose parent is a Service, which the clients' sidecars apply.

import { keyOf } from '../../../../kubernetes/client/index.ts';
import type { HTTPRoute } from '../../../gateway-api/api.ts';
import { isServiceRef, selectsSection } from '../../../gateway-api/model/attachment.ts';
import { findTarget, targetKey } from '../../../gateway-api/model/references.ts';
import { translateRoutes } from '../../../gateway-api/model/routes.ts';
import { hasValidRule } from '../../../gateway-api/model/rules.ts';
import type { Snapshot } from '../../../gateway-api/model/snapshot.ts';
import type { ParentDecision } from '../../../gateway-api/model/status.ts';
import type { Route } from '../../../routing/model.ts';
import { oldestFirst, type VirtualService } from '../../api/index.ts';
import type { MeshService } from '../registry.ts';
import { retriesAndTimeouts } from '../routes.ts';
import { hostsOf, type ProxyScope } from '../scope.ts';

/** The backends are the mesh's clusters, so DestinationRules and mutual TLS apply. Routes are named as in Istio. */
export const meshRoutes = (scope: ProxyScope, snapshot: Snapshot, routes: readonly HTTPRoute[]): Route[] =>
  translateRoutes(snapshot, routes, ({ service, port: { port } }) =>
    scope.clusterFor({ host: service.metadata.name, port: { number: port } }, service, port),
  ).map((route) => {
    const { namespace, name, fieldPath } = route.source;
    // The path has the form spec.rules[RULE].matches[MATCH].
    const ruleIndex = /\d+/.exec(fieldPath);
    return { name: `${namespace}.${name}.${ruleIndex}`, ...retriesAndTimeouts(scope), ...route };
  });

const serviceParents = ({ spec }: HTTPRoute) => (spec.parentRefs ?? []).filter(isServiceRef);

export const serviceDecisions = ({ services }: Snapshot, route: HTTPRoute): ParentDecision[] =>
  serviceParents(route).map((parentRef) => {
    const rejected = (problem: string) => ({
      parentRef,
      rejected: { reason: 'NoMatchingParent', message: `Service ${targetKey(parentRef, route)} ${problem}` },
    });
    const spec = findTarget(services, parentRef, route)?.spec;
    if (!spec) return rejected('does not exist');
    if (spec.type === 'ExternalName') return rejected('has type ExternalName, which cannot be a parent');
    if (spec.ports?.some((port) => selectsSection(parentRef, port))) return { parentRef };
    const { port, sectionName } = parentRef;
    return rejected(['has no port', port, sectionName && `named ${sectionName}`].filter(Boolean).join(' '));
  });

/**
 * Undefined if no HTTPRoute applies. Routes in the client's namespace (consumer routes) replace those in the Service's
 * (producer routes). HTTPRoutes are not merged with a VirtualService for the same host: the older object wins.
 */
export function attachedRoutes(
  scope: ProxyScope,
  { source, hostname, port }: Pick<MeshService, 'source' | 'hostname' | 'port'>,
  virtualServices: VirtualService[],
): Route[] | undefined {
  const { gatewayApi: snapshot, report } = scope.snapshot;
  if (!snapshot || source.kind !== 'Service') return undefined;
  const isAttached = (route: HTTPRoute) =>
    serviceParents(route).some(
      (parent) =>
        targetKey(parent, route) === `${source.namespace}/${source.name}` &&
        findTarget(snapshot.services, parent, route)?.spec.ports?.some(
          (each) => each.port === port && selectsSection(parent, each),
        ),
    );
  const attached = snapshot.httpRoutes.filter(isAttached).filter(hasValidRule);
  const routes = [scope.workload.namespace, source.namespace]
    .map((namespace) => attached.filter(({ metadata }) => metadata.namespace === namespace))
    .find(({ length }) => length > 0);
  if (!routes) return undefined;
  const conflicting = virtualServices.filter((each) => each.spec?.http?.length && hostsOf(each).includes(hostname));
  const winner = oldestFirst([...conflicting, ...routes])[0]!;
  const applies = winner.kind === 'HTTPRoute';
  for (const loser of applies ? conflicting : routes)
    report(loser, `ignored for ${hostname}:${port}: the older ${winner.kind} ${keyOf(winner)} takes precedence`);
  return applies ? meshRoutes(scope, { ...snapshot, allowAllBackends: true }, routes) : undefined;
}
