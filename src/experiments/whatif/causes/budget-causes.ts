// How PodDisruptionBudgets blocked a drain, or failed to slow it down.

import type { Pod, PodDisruptionBudget } from '../../../kubernetes/api/generated/types.ts';
import { hasRunTime } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { getControllerOf, podDisruptionBudgets } from '../../../kubernetes/client/index.ts';
import { needsScale } from '../../../kubernetes/controllers/disruption/budget-status.ts';
import { nameOf } from '../input/workloads.ts';
import { keyOf } from '../scenario.ts';
import type { Cause, DecidingField } from './cause.ts';
import { allPods, fieldOf, keepsData, remains, type Subject } from './subject.ts';
import { taskOf } from './task-causes.ts';

const budgetsNear = ({ evidence, name }: Subject) =>
  evidence.world.all(podDisruptionBudgets).filter(({ metadata }) => metadata.namespace === name.namespace);

const selects = ({ metadata, spec }: PodDisruptionBudget, pod: Pod) =>
  metadata.namespace === pod.metadata.namespace && !!spec?.selector && matches(spec.selector, pod.metadata.labels);

function budgetField(budget: PodDisruptionBudget, path: string): DecidingField {
  const { namespace, name } = budget.metadata;
  return fieldOf({ kind: 'PodDisruptionBudget', namespace, name }, budget, path);
}

const limitField = (budget: PodDisruptionBudget) =>
  budgetField(budget, budget.spec?.maxUnavailable === undefined ? 'spec.minAvailable' : 'spec.maxUnavailable');

/** The pods of tasks that a budget selects. */
const taskPodsOf = ({ evidence }: Subject, budget: PodDisruptionBudget) =>
  evidence.history.pods.filter(({ pod }) => hasRunTime(pod) && selects(budget, pod));

function taskCause(
  { evidence }: Subject,
  budget: PodDisruptionBudget,
  pod: Pod | undefined,
  blocksDrain: boolean,
): Cause | undefined {
  const task = pod && taskOf(evidence, pod);
  return (
    task && { type: 'budgetSelectsTask', task: nameOf(task), blocksDrain, ...budgetField(budget, 'spec.selector') }
  );
}

/** Why the eviction of one of the workload's pods was refused for good. */
export function blockedDrainCause(subject: Subject): Cause | undefined {
  const refused = allPods(subject).find(({ pod }) => subject.evidence.refusedEvictions.includes(pod.metadata.uid!));
  if (!refused) return undefined;
  const [budget, ...others] = budgetsNear(subject).filter((each) => selects(each, refused.pod));
  if (!budget) return undefined;
  if (others.length > 0) {
    const names = others.map(({ metadata }) => metadata.name);
    return { type: 'overlappingBudgets', others: names, ...budgetField(budget, 'spec.selector') };
  }
  const taskPods = taskPodsOf(subject, budget).filter(remains);
  const uncountable = taskPods.find(({ pod }) => needsScale(budget) && getControllerOf(pod.metadata));
  if (uncountable) return taskCause(subject, budget, uncountable.pod, true);
  const limit = limitField(budget);
  if (subject.name.kind === 'Pod') {
    return { type: 'budgetOnBarePod', needsController: typeof budget.spec?.minAvailable !== 'number', ...limit };
  }
  const { desiredHealthy = 0, expectedPods = 0 } = budget.status ?? {};
  const replicas = needsScale(budget) ? expectedPods : expectedPods - taskPods.length;
  if (desiredHealthy < replicas) return { type: 'budgetAwaitsPods', ...limit };
  return { type: 'budgetBlocks', keepsData: keepsData(subject), ...limit };
}

function selectsUnmodelledPods({ evidence }: Subject, { metadata }: PodDisruptionBudget): boolean {
  const key = keyOf({ ...metadata, kind: 'PodDisruptionBudget' });
  return evidence.scenario.notModelled.some(
    ({ object, reason }) => keyOf(object) === key && reason.type === 'selectsUnmodelledPods',
  );
}

/** Whether a budget that selects nothing was probably written for this workload. */
function isMeantFor({ evidence, name, podLabels }: Subject, { metadata, spec }: PodDisruptionBudget): boolean {
  const isOnlyWorkload =
    evidence.scenario.workloads.filter(({ namespace }) => namespace === name.namespace).length === 1;
  const values = Object.values(spec?.selector?.matchLabels ?? {});
  const sharesLabelValue = Object.values(podLabels).some((value) => values.includes(value));
  return isOnlyWorkload || metadata.name.includes(name.name) || sharesLabelValue;
}

/** Why a drain could evict `pod` and all other replicas before any replacement was ready. */
export function missingProtectionCause(subject: Subject, pod: Pod): Cause {
  const budgets = budgetsNear(subject);
  const covering = budgets.find((budget) => selects(budget, pod));
  if (covering) {
    const counted = taskPodsOf(subject, covering).find(({ readyAt }) => readyAt !== undefined);
    return taskCause(subject, covering, counted?.pod, false) ?? { type: 'budgetTooLoose', ...limitField(covering) };
  }
  const selectsNothing = (budget: PodDisruptionBudget) =>
    !selectsUnmodelledPods(subject, budget) &&
    !subject.evidence.history.pods.some((other) => selects(budget, other.pod));
  const mistaken = budgets.find((budget) => selectsNothing(budget) && isMeantFor(subject, budget));
  if (mistaken) return { type: 'budgetSelectsNothing', ...budgetField(mistaken, 'spec.selector') };
  return { type: 'noBudget', object: subject.name };
}
