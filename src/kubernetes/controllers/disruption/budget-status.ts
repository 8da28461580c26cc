// Computes a PodDisruptionBudget's status from its pods. No I/O. Upstream: pkg/controller/disruption countHealthyPods,
// buildDisruptedPodMap, updatePdbStatus.
// Invariant: a pod stops counting as healthy as soon as its eviction is granted, even before its deletion is observed;
// it counts again if it has not been deleted after two minutes.

import { rfc3339 } from '../../../base/env/clock.ts';
import { elapsedSince, type Instant } from '../../../base/lib/async/date-steps.ts';
import type { Pod, PodDisruptionBudget, PodDisruptionBudgetStatus } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import { scaledValue } from '../../api/util/int-or-string.ts';
import { setCondition } from '../../client/conditions.ts';
import { semanticEqual } from '../../client/equality.ts';
import { isPodReady } from '../shared/pods.ts';

export const deletionTimeoutMs = 2 * 60_000;

/** Whether the budget depends on the controllers' desired replicas rather than the actual pod count. */
export const needsScale = ({ spec }: PodDisruptionBudget): boolean =>
  spec?.maxUnavailable !== undefined || typeof spec?.minAvailable === 'string';

export function desiredHealthy({ spec }: PodDisruptionBudget, expected: number): number {
  const roundUp = true;
  if (spec?.maxUnavailable !== undefined)
    return Math.max(0, expected - scaledValue(spec.maxUnavailable, expected, roundUp));
  return spec?.minAvailable === undefined ? 0 : scaledValue(spec.minAvailable, expected, roundUp);
}

export interface Disrupted {
  /** Eviction times of pods that are not yet deleted, by pod name. */
  pods: Record<string, string>;
  /** Pods that should have been deleted by now. */
  overdue: Pod[];
  /** Milliseconds until the next one is overdue. */
  recheckMs?: number;
}

export function disruptedPods({ status }: PodDisruptionBudget, pods: readonly Pod[], now: Instant): Disrupted {
  const out: Disrupted = { pods: {}, overdue: [] };
  for (const pod of pods) {
    const since = status?.disruptedPods?.[pod.metadata.name];
    if (since === undefined || pod.metadata.deletionTimestamp) continue;
    const left = deletionTimeoutMs - elapsedSince(parseTime(since) ?? 0, now);
    if (left < 0) {
      out.overdue.push(pod);
      continue;
    }
    out.pods[pod.metadata.name] = since;
    out.recheckMs = Math.min(left, out.recheckMs ?? left);
  }
  return out;
}

export interface Count {
  pods: readonly Pod[];
  disrupted: Record<string, string>;
  expected: number;
  desired: number;
}

export function calculateStatus(budget: PodDisruptionBudget, count: Count, now: number): PodDisruptionBudgetStatus {
  const healthy = count.pods.filter(
    (pod) => !pod.metadata.deletionTimestamp && !(pod.metadata.name in count.disrupted) && isPodReady(pod),
  ).length;
  const allowed = count.expected > 0 ? Math.max(0, healthy - count.desired) : 0;
  return {
    currentHealthy: healthy,
    desiredHealthy: count.desired,
    expectedPods: count.expected,
    disruptionsAllowed: allowed,
    disruptedPods: count.disrupted,
    observedGeneration: budget.metadata.generation,
    conditions: allowedCondition(budget, allowed > 0 ? 'SufficientPods' : 'InsufficientPods', '', now),
  };
}

/** Fails safe: no disruptions are allowed while the counts are unknown. */
export function failedStatus(budget: PodDisruptionBudget, message: string, now: number): PodDisruptionBudgetStatus {
  const { currentHealthy = 0, desiredHealthy: desired = 0, expectedPods = 0 } = budget.status ?? {};
  return {
    ...budget.status,
    currentHealthy,
    desiredHealthy: desired,
    expectedPods,
    disruptionsAllowed: 0,
    conditions: allowedCondition(budget, 'SyncFailed', message, now),
  };
}

function allowedCondition(budget: PodDisruptionBudget, reason: string, message: string, now: number) {
  const condition = {
    type: 'DisruptionAllowed',
    status: reason === 'SufficientPods' ? 'True' : 'False',
    observedGeneration: budget.metadata.generation,
    lastTransitionTime: rfc3339(now),
    reason,
    message,
  };
  const conditions = setCondition(budget.status?.conditions, condition, rfc3339(now));
  const { observedGeneration } = condition;
  return conditions.map((each) => (each.type === condition.type ? { ...each, observedGeneration } : each));
}

/** The API server omits zero counts and empty maps. */
export function statusEqual(a: PodDisruptionBudgetStatus | undefined, b: PodDisruptionBudgetStatus): boolean {
  const fields = [
    'currentHealthy',
    'desiredHealthy',
    'expectedPods',
    'disruptionsAllowed',
    'observedGeneration',
  ] as const;
  return (
    fields.every((field) => (a?.[field] ?? 0) === (b[field] ?? 0)) &&
    semanticEqual(a?.disruptedPods ?? {}, b.disruptedPods ?? {}) &&
    semanticEqual(a?.conditions, b.conditions)
  );
}
