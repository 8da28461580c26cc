// The causes that are budgets, quotas, admission policies and webhooks.

import { formatList, sentence } from '../../../../explain/explanation.ts';
import type { ObjectName } from '../../scenario.ts';
import { objectText } from '../../text/names.ts';
import { withCaveat } from './replicas.ts';

interface DeniedRequest {
  operation: string;
  kind: string;
  subresource?: string;
}

function requestText({ operation, kind, subresource }: DeniedRequest): string {
  if (subresource === 'eviction') return 'evict a Pod';
  if (subresource === 'binding') return 'bind a Pod to its node';
  const object = `${/^[AEIOU]/.test(kind) ? 'an' : 'a'} ${kind}`;
  return `${operation.toLowerCase()} ${subresource ? `the ${subresource} of ${object}` : object}`;
}

export const policyTypes = {
  noBudget: () => 'No PodDisruptionBudget covers the pods, so the drain evicted all of them at once.',
  budgetSelectsNothing: () =>
    'This selector matches no pod, so the budget did not keep the drain from evicting all replicas at once.',
  budgetTooLoose: () => 'This budget allowed the drain to evict all replicas at once.',
  budgetBlocks: (cause: { keepsData?: boolean }) =>
    withCaveat(
      'This budget allows no eviction even when every pod is healthy, so the drain never finishes.',
      cause.keepsData,
    ),
  /** With `needsController`, the limit is relative to a number of replicas, which bare pods lack. */
  budgetOnBarePod: (cause: { needsController: boolean }) =>
    cause.needsController
      ? "This limit is relative to a controller's replicas. Bare pods have no controller, so it allows no eviction, and the drain never finishes."
      : 'This budget needs the pod, and nothing creates another bare pod to take its place, so the drain never finishes.',
  budgetAwaitsPods: () =>
    'This budget allows the next eviction only when more pods are ready. They never were, so the drain never finishes.',
  /** With `blocksDrain`, the budget could not count the task's pods. Otherwise it took them for replicas. */
  budgetSelectsTask: (cause: { task: ObjectName; blocksDrain: boolean }) =>
    cause.blocksDrain
      ? `This selector also matches the pods of ${objectText(cause.task)}. The budget's limit is relative to a number of replicas, which a Job lacks, so it allows no eviction while such a pod exists, even a finished one.`
      : `This selector also matches the pods of ${objectText(cause.task)}. They counted as available, so the budget allowed the drain to evict all replicas at once.`,
  overlappingBudgets: (cause: { others: string[] }) =>
    `The same pod is also selected by ${formatList(cause.others)}, and the API server never evicts a pod that has several budgets.`,
  quota: (cause: { workload: ObjectName }) =>
    `This quota leaves no room for another pod of ${objectText(cause.workload)}. A pod counts until it has terminated.`,
  podsRejected: (cause: { message: string }) => `The API server rejected a new pod: ${sentence(cause.message)}`,
  /** By a policy, or by a webhook's matchConditions that cannot be evaluated. `message` is the validation's. */
  admissionDenied: (cause: { field?: string; request: DeniedRequest; message?: string }) =>
    cause.field === 'spec.paramRef'
      ? `This binding's params were not found, so it denied the request to ${requestText(cause.request)}.`
      : `This rule denied the request to ${requestText(cause.request)}${cause.message ? `: "${cause.message}"` : '.'}`,
  webhookUnavailable: (cause: { service: ObjectName }) =>
    `The API server refused the requests that this webhook matches while ${objectText(cause.service)} did not answer.`,
  webhookBlocksItself: (cause: { service: ObjectName }) =>
    `This webhook fails closed, and no selector excludes its own pods. Once ${objectText(cause.service)} has no pod left, neither its replacement nor any other pod that it matches can be created.`,
};
