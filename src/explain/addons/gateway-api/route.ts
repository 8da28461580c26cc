// Diagnoses an HTTPRoute by checking its attachment to each parent, its backends and its Gateways, in that order.

import type { Gateway, HTTPRoute, ParentReference } from '../../../addons/gateway-api/api.ts';
import {
  allowsHttpRoutes,
  attach,
  isGatewayRef,
  isServiceRef,
  parentGateway,
  selectedListeners,
} from '../../../addons/gateway-api/model/attachment.ts';
import { groupKind, namespaceOf } from '../../../addons/gateway-api/model/references.ts';
import { isProblem } from '../../../addons/gateway-api/model/snapshot.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import type { Condition, Namespace } from '../../../kubernetes/api/generated/types.ts';
import { findCondition } from '../../../kubernetes/client/conditions.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import { stuckOn } from '../../causes/ranking.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { conditionField } from '../../diagnose/network/observations.ts';
import { firstFault } from '../../diagnose/network/service.ts';
import { code, type Explanation, formatList } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { lookFor, viaDependency } from '../common.ts';
import { backendProblem } from './backends.ts';
import { classProblem, failed, fromCondition, isCurrent, meshProblem, notReconciled, qualified } from './common.ts';
import { gatewayProblem } from './gateway.ts';
import { gatewayCauses as causes } from './gateway-causes.ts';

/** For a listener that would take the route if it admitted its namespace, which a command can bring about. */
function excludedNamespace(route: HTTPRoute, gateway: Gateway, parent: ParentReference, rejected: Condition) {
  const listener = selectedListeners(gateway, parent).find(allowsHttpRoutes);
  if (rejected.reason !== 'NotAllowedByListeners' || !listener) return undefined;
  const { namespaces } = listener.allowedRoutes;
  const { matchLabels, matchExpressions } = namespaces.selector ?? {};
  // The API server maintains the label with the namespace's name.
  const canLabel = matchLabels && !matchExpressions?.length && !matchLabels['kubernetes.io/metadata.name'];
  if (namespaces.from !== 'Same' && !canLabel) return undefined;

  const path = `spec.listeners[${gateway.spec.listeners.indexOf(listener)}].allowedRoutes.namespaces`;
  return causes.gatewayExcludesNamespace({
    ...locatedAt(field(gateway, path, namespaces), conditionField(route, rejected, 'status.parents[*]')),
    message: rejected.message,
    namespace: route.metadata.namespace,
    labels: namespaces.from === 'Same' ? undefined : matchLabels,
  });
}

async function parentProblem(reader: ClusterReader, route: HTTPRoute, index: number): Promise<Explanation | undefined> {
  const parent = route.spec.parentRefs![index]!;
  const { name } = parent;
  const conditions = route.status?.parents.find(({ parentRef }) => semanticEqual(parentRef, parent))?.conditions;
  const reference = field(route, `spec.parentRefs[${index}]`, parent);
  const at = locatedAt(reference);
  const subject = `${parent.kind} ${code(name)}`;
  const rejected = failed(conditions, 'Accepted');
  const detached =
    rejected && fromCondition(`It is not attached to the ${subject}`, route, rejected, 'status.parents[*]');

  if (isServiceRef(parent)) {
    const down = await meshProblem(reader);
    if (down) return { ...down, sentence: `Its parent is the ${subject}, which needs a service mesh.` };
    return isCurrent(route, conditions) ? (detached ?? backendProblem(reader, route, conditions)) : notReconciled;
  }
  if (groupKind(parent) === qualified('Service')) return stuckOn(causes.routeParentInWrongGroup({ ...at, name }));
  if (!isGatewayRef(parent)) {
    if (findCondition(conditions, 'Accepted')?.status === 'True') return undefined;
    return stuckOn(causes.routeParentUnsupported({ ...at, kind: groupKind(parent), name }));
  }

  const gateway = parentGateway(await reader.list<Gateway>(qualified('Gateway')), route, parent);
  if (!gateway) {
    const found = await lookFor(
      reader,
      { kind: qualified('Gateway'), namespace: namespaceOf(parent, route), name },
      'Gateways',
    );
    return stuckOn(causes.routeParentMissing({ ...found, ...locatedAt(reference, ...found.evidence) }));
  }
  const unmanaged = await classProblem(reader, gateway.spec.gatewayClassName);
  if (unmanaged) return viaDependency(`Nothing reconciles its ${subject}.`, gateway, unmanaged);
  if (!isCurrent(route, conditions)) return notReconciled;
  if (detached) {
    const excluded = excludedNamespace(route, gateway, parent, rejected);
    return excluded ? { ...detached, findings: [excluded] } : detached;
  }

  const fault = await backendProblem(reader, route, conditions, gateway);
  const listeners = attach(await reader.list<Namespace>('Namespace'), gateway, route, parent);
  const why = await gatewayProblem(reader, gateway, isProblem(listeners) ? [] : listeners);
  return firstFault([fault, why && viaDependency(`It is attached to the ${subject}.`, gateway, why)]);
}

export async function explainRoute(reader: ClusterReader, route: HTTPRoute): Promise<Explanation> {
  const { parentRefs = [], rules } = route.spec;
  if (!parentRefs[0]) return stuckOn(causes.routeHasNoParent(locatedAt(field(route, 'spec.parentRefs', undefined))));
  const why = firstFault(await Promise.all(parentRefs.map((_, index) => parentProblem(reader, route, index))));
  if (why) return why;

  const findings = rules.flatMap((rule, i) => {
    const forwards = rule.backendRefs?.some(({ weight }) => weight > 0);
    const redirects = rule.filters?.some(({ requestRedirect }) => requestRedirect);
    if (forwards || redirects) return [];
    return causes.routeRuleHasNoBackend({
      ...locatedAt(field(route, `spec.rules[${i}]`, rule)),
      relevance: 'incidental',
    });
  });
  const name = `HTTPRoute ${code(route.metadata.name)}`;
  const parents = new Set(parentRefs.map(({ kind, name }) => `the ${kind} ${code(name)}`));
  return {
    state: 'ok',
    sentence: `It is attached to ${formatList([...parents])}, with ${pluralize(rules.length, 'rule')}.`,
    ruledOut: [`The ${name} is attached to its parents.`, `The Services and ports that the ${name} names exist.`],
    ...(findings[0] && { warning: true, findings }),
  };
}
