// Checks the rules of an HTTPRoute and the Services that they route to.

import type { Gateway, HTTPRoute } from '../../../addons/gateway-api/api.ts';
import { groupKind, namespaceOf } from '../../../addons/gateway-api/model/references.ts';
import { backendRefsOf } from '../../../addons/gateway-api/model/rules.ts';
import type { Condition } from '../../../kubernetes/api/generated/types.ts';
import { findCondition } from '../../../kubernetes/client/conditions.ts';
import { causeIn, stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find, keyOf, podsOf } from '../../cluster-reader.ts';
import { explainBackend, firstFault } from '../../diagnose/network/service.ts';
import type { Explanation } from '../../explanation.ts';
import { lookFor } from '../common.ts';
import { failed, fromCondition, missingGrant } from './common.ts';
import { proxyOf } from './gateway.ts';
import { gatewayCauses } from './gateway-causes.ts';

type BackendReference = ReturnType<typeof backendRefsOf>[number];

/** Unlike an Ingress, a route can refer to a Service in another namespace. */
async function inOtherNamespace(
  reader: ClusterReader,
  route: HTTPRoute,
  reference: BackendReference,
  gateway?: Gateway,
) {
  const key = { kind: 'Service', namespace: namespaceOf(reference, route), name: reference.name };
  const found = await lookFor(reader, key, 'Services');
  const namespace = found.elsewhere.find((each) => each === route.metadata.namespace) ?? found.elsewhere[0];
  if (!namespace) return undefined;

  const fields = route.spec.rules.flatMap(({ backendRefs = [] }, i) =>
    backendRefs.flatMap((each, j) =>
      each.name === key.name && namespaceOf(each, route) === key.namespace ? `spec.rules[${i}].backendRefs[${j}]` : [],
    ),
  );
  const grant = gateway && (await missingGrant(reader, route, [{ ...reference, namespace }]));
  return gatewayCauses.routeBackendElsewhere({
    ...found,
    object: keyOf(route),
    field: fields[0],
    fields,
    namespace,
    to: grant?.to,
  });
}

export async function backendProblem(
  reader: ClusterReader,
  route: HTTPRoute,
  conditions: Condition[] | undefined,
  gateway?: Gateway,
): Promise<Explanation | undefined> {
  const references = backendRefsOf(route).filter((each) => groupKind(each) === 'Service');
  const denied = gateway && (await missingGrant(reader, route, references));
  if (denied) return stuckOn(denied);

  const deployment = gateway && (await proxyOf(reader, gateway));
  const [proxy] = deployment ? await podsOf(reader, deployment) : [];
  async function check(reference: BackendReference): Promise<Explanation | undefined> {
    const { name, port } = reference;
    const namespace = namespaceOf(reference, route);
    const exists = await find(reader, { kind: 'Service', namespace, name });
    const misplaced = !exists && (await inOtherNamespace(reader, route, reference, gateway));
    if (misplaced) return { ...stuckOn(misplaced), inBackend: true };
    // A backend without traffic needs no pods.
    if (exists && 'weight' in reference && reference.weight === 0) return undefined;
    return explainBackend(reader, namespace, name, { number: port }, proxy);
  }

  const why = firstFault(await Promise.all(references.map(check)));
  const fault = failed(conditions, 'ResolvedRefs') ?? findCondition(conditions, 'PartiallyInvalid');
  // The condition would only repeat that a backend is missing.
  if (!fault || (why && causeIn(why))) return why;
  return firstFault([why, fromCondition('One of its rules is invalid', route, fault, 'status.parents[*]')]);
}
