// Diagnoses a PodDisruptionBudget: whether it allows an eviction, and what an eviction waits for if not.

import { pluralize } from '../../base/lib/pluralize.ts';
import type { Pod, PodDisruptionBudget } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { formatLabelSelector } from '../../kubernetes/api/selection/labels.ts';
import { matches } from '../../kubernetes/api/selection/requirement.ts';
import { getControllerOf } from '../../kubernetes/client/controller/owner-references.ts';
import { needsScale } from '../../kubernetes/controllers/disruption/budget-status.ts';
import { patchOf } from '../causes/edit.ts';
import { causeIn } from '../causes/ranking.ts';
import { type ClusterReader, keyOf } from '../cluster-reader.ts';
import type { Explanation } from '../explanation.ts';
import { field, locatedAt } from '../observation.ts';
import { causesOf, type Rule } from '../rules/rule.ts';
import { budgetCauses } from './budget-causes.ts';
import { controllerErrorOf, explainError } from './controller-error.ts';
import { explainPod } from './pods/pod.ts';
import { lastCrash } from './pods/restarts.ts';

const limitOf = (budget: PodDisruptionBudget) =>
  budget.spec?.maxUnavailable === undefined
    ? field(budget, 'spec.minAvailable', budget.spec?.minAvailable)
    : field(budget, 'spec.maxUnavailable', budget.spec.maxUnavailable);

async function selectedPods(reader: ClusterReader, { metadata, spec }: PodDisruptionBudget): Promise<Pod[]> {
  const all = await reader.list<Pod>('Pod', metadata.namespace);
  return all.filter((pod) => spec?.selector && matches(spec.selector, pod.metadata.labels));
}

const hasFinished = ({ status }: Pod) => status?.phase === 'Succeeded' || status?.phase === 'Failed';
const isUnready = (pod: Pod) => !isReady(pod) && !pod.metadata.deletionTimestamp && !hasFinished(pod);

/** How many pods can be healthy. Without a scale to read, the controller also expects the pods that have finished. */
async function attainablePods(reader: ClusterReader, budget: PodDisruptionBudget): Promise<number> {
  const finished = needsScale(budget) ? [] : (await selectedPods(reader, budget)).filter(hasFinished);
  return (budget.status?.expectedPods ?? 0) - finished.length;
}

/** The built-in controllers without a scale subresource. */
const unscalableKinds = ['Job', 'DaemonSet', 'Node'];

export const selectsUncountedPods: Rule<PodDisruptionBudget> = async (reader, budget) => {
  if (!needsScale(budget)) return undefined;
  const selected = await selectedPods(reader, budget);
  const byOwnerKind = Map.groupBy(selected, ({ metadata }) => getControllerOf(metadata)?.kind);
  const kind = unscalableKinds.find((each) => byOwnerKind.has(each));
  if (!kind) return undefined;
  return budgetCauses.budgetSelectsUnscalable({
    ...locatedAt(field(budget, 'spec.selector', budget.spec?.selector), limitOf(budget)),
    selector: formatLabelSelector(budget.spec?.selector),
    kind,
    pods: byOwnerKind.get(kind)!.map(({ metadata }) => metadata.name),
  });
};

export const selectsNoPod: Rule<PodDisruptionBudget> = async (reader, budget) => {
  if (budget.status?.expectedPods) return undefined;
  if ((await selectedPods(reader, budget)).length === 0)
    return budgetCauses.budgetSelectsNoPod(locatedAt(field(budget, 'spec.selector', budget.spec?.selector)));
  return budgetCauses.budgetCannotCount(locatedAt(limitOf(budget), field(budget, 'status.expectedPods', 0)));
};

export const leavesNoRoom: Rule<PodDisruptionBudget> = async (reader, budget) => {
  const { desiredHealthy = 0, expectedPods = 0, currentHealthy = 0 } = budget.status ?? {};
  if (expectedPods === 0 || desiredHealthy < (await attainablePods(reader, budget))) return undefined;
  const healthy = field(budget, 'status.currentHealthy', currentHealthy);
  return budgetCauses.budgetLeavesNoRoom(locatedAt(limitOf(budget), healthy));
};

const maxCheckedPods = 10;

/** The first pod that will not become ready by itself, with its cause, or else with how its container ended. */
async function firstStuck(reader: ClusterReader, pods: readonly Pod[]) {
  for (const pod of pods.slice(0, maxCheckedPods)) {
    const why = await explainPod(reader, pod);
    if (why.state === 'stuck') return { pod, cause: causeIn(why) ?? (await lastCrash(reader, pod)) };
  }
  return undefined;
}

export const awaitsPods: Rule<PodDisruptionBudget> = async (reader, budget) => {
  const { desiredHealthy = 0, currentHealthy = 0 } = budget.status ?? {};
  if (desiredHealthy >= (await attainablePods(reader, budget))) return undefined;
  const unready = (await selectedPods(reader, budget)).filter(isUnready);
  const stuck = await firstStuck(reader, unready);
  // With a healthy pod among them, a drain may wait for that one whatever the policy is.
  const isPolicyTheObstacle = currentHealthy === 0 && budget.spec?.unhealthyPodEvictionPolicy !== 'AlwaysAllow';
  return budgetCauses.budgetAwaitsReadyPods({
    ...locatedAt(limitOf(budget), field(budget, 'status.currentHealthy', currentHealthy)),
    needed: desiredHealthy + 1,
    unready: unready.map(({ metadata }) => metadata.name),
    stuckPod: stuck && keyOf(stuck.pod),
    because: stuck?.cause && { ...stuck.cause, subject: stuck.cause.subject ?? keyOf(stuck.pod) },
    edit:
      stuck && isPolicyTheObstacle
        ? patchOf(keyOf(budget), { spec: { unhealthyPodEvictionPolicy: 'AlwaysAllow' } })
        : undefined,
  });
};

export async function explainBudget(reader: ClusterReader, budget: PodDisruptionBudget): Promise<Explanation> {
  const error = await controllerErrorOf(reader, budget);
  if (error) {
    // The counts in its status are those from before the error, so the rules that read them do not apply.
    const specific = await causesOf(reader, 'uncountedBudget', budget);
    return explainError(error, specific, 'No pod may be evicted now, so `kubectl drain` waits.');
  }
  const { status } = budget;
  if (status?.observedGeneration === undefined) {
    return { state: 'waiting', sentence: 'The disruption controller has not computed its status yet.' };
  }
  const { disruptionsAllowed = 0, currentHealthy = 0, desiredHealthy = 0, expectedPods = 0 } = status;
  if (disruptionsAllowed > 0) {
    return {
      state: 'ok',
      sentence: `${pluralize(disruptionsAllowed, 'pod')} may be evicted now: ${currentHealthy} are healthy, ${desiredHealthy} must be.`,
    };
  }

  const findings = await causesOf(reader, 'blockingBudget', budget);
  if (expectedPods === 0) return { state: 'stuck', sentence: '', findings };
  const be = currentHealthy === 1 ? 'is' : 'are';
  return {
    state: 'stuck',
    sentence: `No pod may be evicted now, so \`kubectl drain\` waits: ${currentHealthy} of ${pluralize(expectedPods, 'pod')} ${be} healthy, and the budget requires ${desiredHealthy}.`,
    findings,
  };
}
