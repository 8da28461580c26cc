// Finds the workloads that must admit their own pods. They work for as long as one pod is left, so only the loss of
// all pods at once shows that they cannot start again.

import { perCallLimit } from '../../../kubernetes/api/cel/index.ts';
import { fromJson } from '../../../kubernetes/api/cel/json.ts';
import type { ValidatingWebhook } from '../../../kubernetes/api/generated/types.ts';
import { prepare } from '../../../kubernetes/apiserver/admission/expressions.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { serviceOf, webhookKinds, webhooksOf } from '../input/admission-webhooks.ts';
import { selectsWorkload } from '../input/services.ts';
import { hasKind, isWorkload, nameOf, objectKey, podCountOf, templateOf } from '../input/workloads.ts';
import type { Disruption } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { creationRequests, matchingRules, matchingSelectors } from './admission-requests.ts';

const conditionScope = { params: false, authorizer: true, variables: new Map() };

/** A condition that needs more than the pod and its request is taken to hold. */
function conditionsHold({ matchConditions = [] }: ValidatingWebhook, pod: KubeObject): boolean {
  const request = {
    operation: 'CREATE',
    namespace: pod.metadata.namespace,
    kind: { group: '', version: 'v1', kind: 'Pod' },
    resource: { group: '', version: 'v1', resource: 'pods' },
  };
  const variables: Record<string, unknown> = { object: pod, request };
  const valueOfVariable = (name: string) => fromJson(variables[name] ?? null);
  return matchConditions.every(({ expression }) => {
    const { program } = prepare(expression, conditionScope, ['bool']);
    return program?.run(valueOfVariable, perCallLimit).value !== false;
  });
}

function admitsItself(workload: KubeObject, webhook: ValidatingWebhook, objects: readonly KubeObject[]): boolean {
  const name = serviceOf(webhook);
  const service = name && objects.find((each) => objectKey(each) === keyOf(name));
  if (!service || !selectsWorkload(service, workload)) return false;
  const { metadata, spec } = templateOf(workload);
  const identity = { namespace: workload.metadata.namespace, generateName: `${workload.metadata.name}-` };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, ...identity }, spec } as unknown as KubeObject;
  const requests = matchingRules(creationRequests([pod]), webhook.rules);
  return matchingSelectors(requests, webhook, objects).length > 0 && conditionsHold(webhook, pod);
}

/** A workload with one pod needs no such row: the deletion of that pod is the same. */
export function webhookServerLosses({ objects, nodes }: Scenario): Disruption[] {
  const failingClosed = objects
    .filter((object) => hasKind(object, ...webhookKinds))
    .flatMap(webhooksOf)
    .filter(({ failurePolicy }) => failurePolicy !== 'Ignore');
  return objects
    .filter((object) => isWorkload(object) && podCountOf(object, nodes.length) > 1)
    .filter((workload) => failingClosed.some((webhook) => admitsItself(workload, webhook, objects)))
    .map((workload) => ({ type: 'loseAllPods', workload: nameOf(workload) }));
}
