// The rules that follow the Status of a refused API request to the object that is responsible for it.

import type {
  Pod,
  PodDisruptionBudget,
  Status,
  V2HorizontalPodAutoscaler,
  ValidatingWebhookConfiguration,
} from '../../kubernetes/api/generated/types.ts';
import { matches } from '../../kubernetes/api/selection/requirement.ts';
import { type ClusterReader, find, keyOf } from '../cluster-reader.ts';
import type { ObjectKey } from '../explanation.ts';
import { field, locatedAt, type Observation } from '../observation.ts';
import type { Rule } from '../rules/rule.ts';
import { apiCauses } from './api-causes.ts';

export interface Refusal {
  status: Pick<Status, 'message' | 'details'>;
  /** The object that the request's path names. */
  target: ObjectKey | undefined;
  response: Observation;
}

const budgetName = /^The disruption budget (?<name>\S+) /;
const conflictingManager = /^conflict with "(?<manager>[^"]*)"(?<isScale> with subresource "scale")?/;
const webhookName = /(?:(?<failed>failed calling)|admission) webhook "(?<name>[^"]+)"(?::| denied the request)/;
const policyName = /(?<kind>\w+AdmissionPolicy) '(?<name>[^']+)'.* denied request/;
const expressionError = /denied request: .*resulted in error: (?:no such key: (?<missingKey>\S+))?/s;
const webhookKinds = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'];

const causesWith = ({ details }: Refusal['status'], wanted: string) =>
  (details?.causes ?? []).filter(({ reason }) => reason === wanted);

export const refusedEviction: Rule<Refusal> = (_, { status, target, response }) => {
  const [cause] = causesWith(status, 'DisruptionBudget');
  const name = budgetName.exec(cause?.message ?? '')?.groups?.name;
  if (!name || !target) return undefined;
  const object = { kind: 'PodDisruptionBudget', namespace: target.namespace, name };
  return apiCauses.evictionRefusedByBudget({ object, pod: target.name, evidence: [response] });
};

export const severalBudgets: Rule<Refusal> = async (reader, { status, target, response }) => {
  if (!target || !status.message?.includes('more than one PodDisruptionBudget')) return undefined;
  const pod = await find<Pod>(reader, target);
  const all = await reader.list<PodDisruptionBudget>('PodDisruptionBudget', target.namespace);
  const budgets = all.filter(({ spec }) => pod && spec?.selector && matches(spec.selector, pod.metadata.labels));
  if (reader.unread?.size) return undefined;
  if (budgets.length < 2) {
    return apiCauses.evictionBudgetsChanged({ object: target, resolved: true, evidence: [response] });
  }
  return apiCauses.evictionUnderSeveralBudgets({
    object: target,
    budgets: budgets.map(({ metadata }) => metadata.name),
    evidence: [response, ...budgets.map((each) => field(each, 'spec.selector', each.spec?.selector))],
  });
};

export const fieldConflicts: Rule<Refusal> = async (reader, { status, target, response }) => {
  const conflicts = causesWith(status, 'FieldManagerConflict');
  if (!target || conflicts.length === 0) return undefined;
  const autoscalers = await reader.list<V2HorizontalPodAutoscaler>('HorizontalPodAutoscaler', target.namespace);
  const autoscaler = autoscalers.find(
    ({ spec }) => spec?.scaleTargetRef.name === target.name && spec.scaleTargetRef.kind === target.kind.split('.')[0],
  );
  return conflicts.map(({ message = '', field: path = '' }) => {
    const { manager = '', isScale } = conflictingManager.exec(message)?.groups ?? {};
    // `kubectl scale` uses that subresource too.
    const isAutoscaled = isScale && !manager.startsWith('kubectl');
    return apiCauses.applyFieldConflict({
      object: target,
      field: path.replace(/^\./, ''),
      manager,
      autoscaler: isAutoscaled ? autoscaler?.metadata.name : undefined,
      evidence: [response],
    });
  });
};

async function findWebhook(reader: ClusterReader, name: string) {
  const configurations = await Promise.all(
    webhookKinds.map((kind) => reader.list<ValidatingWebhookConfiguration>(kind)),
  );
  for (const configuration of configurations.flat()) {
    const webhook = configuration.webhooks?.find((each) => each.name === name);
    if (webhook) return { configuration, webhook };
  }
  return undefined;
}

export const webhookRefusal: Rule<Refusal> = async (reader, { status, response }) => {
  const { name, failed } = webhookName.exec(status.message ?? '')?.groups ?? {};
  if (!name) return undefined;
  const found = await findWebhook(reader, name);
  if (!found) return apiCauses.requestWebhookRemoved({ webhook: name, resolved: true, evidence: [response] });
  const { configuration, webhook } = found;
  if (!failed) {
    const hasReason = !status.message?.endsWith('without explanation');
    const object = keyOf(configuration);
    return apiCauses.requestDeniedByAdmission({ object, webhook: name, hasReason, evidence: [response] });
  }
  const { service, url } = webhook.clientConfig;
  const object = service && { kind: 'Service', namespace: service.namespace, name: service.name };
  const isMissing = object && !(await find(reader, object));
  return apiCauses.requestWebhookFailed({
    ...locatedAt(field(configuration, `webhooks[${name}].clientConfig`, { service, url }), response),
    webhook: name,
    service: isMissing ? undefined : object,
    because: isMissing ? apiCauses.requestWebhookServiceMissing({ object }) : undefined,
  });
};

export const policyDenial: Rule<Refusal> = (_, { status, response }) => {
  const { kind, name } = policyName.exec(status.message ?? '')?.groups ?? {};
  if (!kind || !name) return undefined;
  const fields = { object: { kind, name }, evidence: [response] };
  const error = expressionError.exec(status.message ?? '');
  if (error) return apiCauses.policyExpressionFailed({ ...fields, missingKey: error.groups?.missingKey });
  return apiCauses.requestDeniedByAdmission({ ...fields, hasReason: true });
};
