// Computes how many evictions each PodDisruptionBudget allows, which the API server's eviction subresource enforces.
// Upstream: pkg/controller/disruption.
// Invariant: both update the same status conditionally on its resourceVersion, so no allowance is spent twice.

import { rfc3339 } from '../../../base/env/clock.ts';
import { instantOf, since } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod, PodDisruptionBudget } from '../../api/generated/types.ts';
import { labelSelectorAsSelector, printSelector, selectorMatches } from '../../api/selection/labels.ts';
import { parseTime } from '../../api/time.ts';
import { setCondition } from '../../client/conditions.ts';
import {
  causeOf,
  isConflict,
  isTransient,
  keyOf,
  newController,
  podDisruptionBudgets,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  WorkQueue,
} from '../../client/index.ts';
import { type InitController, together } from '../shared/context.ts';
import { podCondition } from '../shared/pods.ts';
import {
  calculateStatus,
  deletionTimeoutMs,
  desiredHealthy,
  disruptedPods,
  failedStatus,
  needsScale,
  statusEqual,
} from './budget-status.ts';
import { ExpectedPods } from './expected-pods.ts';

const name = 'disruption-controller';

const selects = ({ spec }: PodDisruptionBudget, pod: Pod): boolean =>
  spec?.selector !== undefined && selectorMatches(labelSelectorAsSelector(spec.selector), pod.metadata.labels);

export const initDisruptionController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const staleQueue = new WorkQueue({ clock: env.clock });
  const recorder = controllerContext.recorder('controllermanager');
  const budgets = informers.of(podDisruptionBudgets);
  const podInformer = informers.of(pods);
  const expectedPods = new ExpectedPods(client, informers);

  budgets.addHandler({ onAddOrUpdate: queue.addObject });
  podInformer.addHandler({
    onAdd: podChanged,
    onUpdate(old, pod) {
      if (JSON.stringify(old.metadata.labels) !== JSON.stringify(pod.metadata.labels)) podChanged(old);
      podChanged(pod);
    },
    onDelete: podChanged,
  });

  function podChanged(pod: Pod): void {
    const { namespace, name: podName } = pod.metadata;
    const selecting = budgets.lister.list(namespace).filter((budget) => selects(budget, pod));
    for (const budget of selecting) queue.add(keyOf(budget), causeOf(pod));
    if (selecting.length > 1) {
      const [chosen] = selecting.map(({ metadata }) => metadata.name).sort();
      const message = `Pod "${namespace}"/"${podName}" matches multiple PodDisruptionBudgets.  Chose "${chosen}" arbitrarily.`;
      recorder.event(pod, 'Warning', 'MultiplePodDisruptionBudgets', message);
    }
    staleQueue.requeue(keyOf(pod), { requeueAfterMs: untilStale(pod) });
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const budget = budgets.lister.getByKey(key);
    if (!budget) return {};
    const { trace } = context;
    try {
      return await sync(budget, context);
    } catch (error) {
      if (isConflict(error)) throw error;
      const status = failedStatus(budget, messageOf(error), env.clock.now());
      if (!statusEqual(budget.status, status)) {
        await client.updateStatus(podDisruptionBudgets, { ...budget, status }, { trace });
      }
      // Rethrow to retry: nothing else would trigger another reconcile.
      if (isTransient(error)) throw error;
      return {};
    }
  }

  async function sync(budget: PodDisruptionBudget, context: ReconcileContext): Promise<ReconcileResult> {
    const { trace } = context;
    const note = (type: 'Normal' | 'Warning', reason: string, message: string) =>
      recorder.event(budget, type, reason, message, { trace });
    const selected = podInformer.lister.list(budget.metadata.namespace).filter((pod) => selects(budget, pod));
    if (selected.length === 0) note('Normal', 'NoPods', 'No matching pods found');
    // With neither minAvailable nor maxUnavailable no pods are expected, which allows no disruption.
    let expected = budget.spec?.minAvailable === undefined ? 0 : selected.length;
    if (needsScale(budget)) {
      const scale = await expectedPods.of(selected, context).catch((error: unknown) => {
        const message = `Failed to calculate the number of expected pods: ${messageOf(error)}`;
        note('Warning', 'CalculateExpectedPodCountFailed', message);
        throw error;
      });
      expected = scale.expected;
      if (scale.unmanaged.length > 0) {
        const selector = printSelector(budget.spec?.selector);
        note(
          'Warning',
          'UnmanagedPods',
          `Pods selected by this PodDisruptionBudget (selector: ${selector}) were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.`,
        );
      }
    }
    const now = instantOf(env.clock);
    const disrupted = disruptedPods(budget, selected, now);
    for (const pod of disrupted.overdue) {
      const message = `Pod was expected by PDB ${keyOf(budget)} to be deleted but it wasn't`;
      recorder.event(pod, 'Warning', 'NotDeleted', message, { trace });
    }
    const desired = desiredHealthy(budget, expected);
    const status = calculateStatus(budget, { pods: selected, disrupted: disrupted.pods, expected, desired }, now.date);
    if (!statusEqual(budget.status, status)) {
      await client.updateStatus(podDisruptionBudgets, { ...budget, status }, { trace });
    }
    const { recheckMs } = disrupted;
    // A pod is overdue only once its timeout is exceeded, hence the extra millisecond.
    return { lookedAt: selected.length, requeueAfterMs: recheckMs === undefined ? undefined : recheckMs + 1 };
  }

  /** Milliseconds until the DisruptionTarget condition of a pod that was never deleted becomes stale. */
  function untilStale(pod: Pod): number | undefined {
    const condition = podCondition(pod, 'DisruptionTarget');
    if (pod.metadata.deletionTimestamp || condition?.status !== 'True') return undefined;
    return Math.max(0, deletionTimeoutMs - since(env.clock, parseTime(condition.lastTransitionTime ?? '') ?? 0));
  }

  async function clearStale(key: string, { trace }: ReconcileContext): Promise<ReconcileResult> {
    const pod = podInformer.lister.getByKey(key);
    const wait = pod && untilStale(pod);
    if (!pod || wait === undefined) return {};
    if (wait > 0) return { requeueAfterMs: wait };
    const condition = { type: 'DisruptionTarget', status: 'False' };
    const conditions = setCondition(pod.status?.conditions, condition, rfc3339(env.clock.now()));
    await client.updateStatus(pods, { ...pod, status: { ...pod.status, conditions } }, { trace });
    return {};
  }

  const onError = controllerContext.onError(name);
  const { workers } = config;
  return together(
    newController({ env, name, queue, reconcile, workers, onError }),
    newController({ env, name, queue: staleQueue, reconcile: clearStale, onError }),
  );
};
