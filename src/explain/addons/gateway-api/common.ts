// What the diagnoses of the Gateway API kinds share: checks of the controller, the class, conditions and grants.

import { type GatewayClass, group, type Reference, type ReferenceGrant } from '../../../addons/gateway-api/api.ts';
import { isPermitted } from '../../../addons/gateway-api/model/references.ts';
import { componentName, controllerName, istioClass, systemNamespace } from '../../../addons/gateway-api/names.ts';
import { istioNamespace } from '../../../addons/istio/api/names.ts';
import type { Condition } from '../../../kubernetes/api/generated/types.ts';
import { findCondition } from '../../../kubernetes/client/conditions.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find, type KubeObject, keyOf } from '../../cluster-reader.ts';
import { conditionField, objectList } from '../../diagnose/network/observations.ts';
import type { Explanation } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { explainOutage } from '../common.ts';
import { gatewayCauses as causes } from './gateway-causes.ts';

export const qualified = (kind: string): string => `${kind}.${group}`;

export const failed = (conditions: readonly Condition[] | undefined, type: string): Condition | undefined =>
  conditions?.find((each) => each.type === type && each.status === 'False');

export const isCurrent = (object: KubeObject, conditions: readonly Condition[] | undefined): boolean =>
  findCondition(conditions, 'Accepted')?.observedGeneration === object.metadata.generation;

export const notReconciled: Explanation = {
  state: 'waiting',
  sentence: 'Its controller has not processed the latest change yet.',
};

/** `parent`: the field that has the condition. */
export function fromCondition(symptom: string, object: KubeObject, condition: Condition, parent?: string): Explanation {
  const { reason, message } = condition;
  const cause = causes.gatewayConditionFailed({
    ...locatedAt(conditionField(object, condition, parent)),
    message,
  });
  return { state: 'stuck', sentence: `${symptom} (${reason}).`, findings: [cause] };
}

export const meshProblem = (reader: ClusterReader) =>
  explainOutage(reader, { namespace: istioNamespace, name: 'istiod' }, causes.gatewayMeshDown);

/** Why nothing reconciles the Gateways of a class, if that is so. */
export async function classProblem(reader: ClusterReader, name: string): Promise<Explanation | undefined> {
  const found = await find<GatewayClass>(reader, { kind: qualified('GatewayClass'), name });
  const value = found?.spec.controllerName;
  if (found ? value === istioClass.controllerName : name === istioClass.name) return meshProblem(reader);

  const isOurs = value === controllerName;
  if (!isOurs && findCondition(found?.status?.conditions, 'Accepted')?.status === 'True') return undefined;
  const down = await explainOutage(
    reader,
    { namespace: systemNamespace, name: componentName },
    causes.gatewayControllerDown,
  );
  if (down || isOurs) return down;

  if (found && value)
    return stuckOn(causes.gatewayClassUnaccepted({ ...locatedAt(field(found, 'spec.controllerName', value)), value }));
  const evidence = [objectList('GatewayClasses', undefined, await reader.list(qualified('GatewayClass')))];
  return stuckOn(causes.gatewayClassMissing({ name, evidence }));
}

/** For the first of the references that no ReferenceGrant allows. */
export async function missingGrant(reader: ClusterReader, user: KubeObject, references: readonly Reference[]) {
  const grants = await reader.list<ReferenceGrant>(qualified('ReferenceGrant'));
  const to = references.find((each) => !isPermitted(grants, user, each));
  if (!to) return undefined;

  const from = { kind: user.kind, namespace: user.metadata.namespace };
  const nearby = grants.filter(({ metadata }) => [from.namespace, to.namespace].includes(metadata.namespace));
  const there = nearby.filter(({ metadata }) => metadata.namespace === to.namespace);
  return causes.gatewayGrantMissing({
    object: keyOf(user),
    instance: `${to.namespace}/${to.name}`,
    from,
    to: { group: to.group, kind: to.kind, namespace: to.namespace, name: to.name },
    evidence: [
      objectList('ReferenceGrants', to.namespace, there),
      ...nearby.map((each) => field(each, 'spec', each.spec)),
    ],
  });
}
