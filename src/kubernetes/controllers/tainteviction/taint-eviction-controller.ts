// Evicts pods that do not tolerate their node's NoExecute taints. Upstream: pkg/controller/tainteviction.
// Invariants: no pod is evicted before its tolerationSeconds expire, even after a leader change; each taint is timed
// independently; removing the taint in time cancels the eviction.

import { since } from '../../../base/lib/async/date-steps.ts';
import type { Pod, Taint } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import {
  causeOf,
  keyOf,
  nodes,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import { nodeNameIndex, podsByNode } from '../nodelifecycle/nodelifecycle-controller.ts';
import type { InitController } from '../shared/context.ts';
import { evict } from './evict.ts';
import { secondsOnNode, untilEviction } from './toleration.ts';

const textOf = ({ key, value = '', effect }: Taint) => `${key}=${value}:${effect}`;

/** When the pod was scheduled, falling back to its creation time. */
function arrivalOf({ metadata, status }: Pod): number {
  const bound = status?.conditions?.find(({ type, status: value }) => type === 'PodScheduled' && value === 'True');
  return parseTime(bound?.lastTransitionTime ?? metadata.creationTimestamp ?? '') ?? 0;
}

export const initTaintEvictionController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const recorder = controllerContext.recorder('taint-eviction-controller');
  const nodeInformer = informers.of(nodes);
  const podInformer = informers.of(pods);
  podInformer.addIndex(podsByNode, nodeNameIndex);
  /** Pending evictions, and when each taint was first observed, since manually added taints have no timeAdded. */
  const planned = new Map<string, { uid: string | undefined; seen: Map<string, number> }>();

  nodeInformer.addHandler({
    onAdd: (node) => enqueuePods(node.metadata.name, node),
    onUpdate(old, node) {
      if (JSON.stringify(old.spec?.taints) !== JSON.stringify(node.spec?.taints)) enqueuePods(node.metadata.name, node);
    },
  });
  podInformer.addHandler({
    onAdd: queue.addObject,
    onUpdate(old, pod) {
      const moved = old.spec.nodeName !== pod.spec.nodeName;
      if (moved || JSON.stringify(old.spec.tolerations) !== JSON.stringify(pod.spec.tolerations)) queue.addObject(pod);
    },
    onDelete: (pod) => planned.delete(keyOf(pod)),
  });

  function enqueuePods(nodeName: string, node: Parameters<typeof causeOf>[0]): void {
    for (const pod of podInformer.lister.byIndex(podsByNode, nodeName)) queue.add(keyOf(pod), causeOf(node));
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const pod = podInformer.lister.getByKey(key);
    if (!pod?.spec.nodeName || pod.metadata.deletionTimestamp) {
      planned.delete(key);
      return {};
    }
    const taints = nodeInformer.lister.getByKey(pod.spec.nodeName)?.spec?.taints ?? [];
    const now = env.clock.now();
    const plan = planned.get(key);
    const isPlanned = plan !== undefined && plan.uid === pod.metadata.uid;
    const seenBefore = isPlanned ? plan.seen : undefined;
    const seen = new Map(taints.map((taint) => [textOf(taint), seenBefore?.get(textOf(taint)) ?? now]));
    const toleratedSeconds = (taint: Taint) => secondsOnNode(pod.spec.tolerations, taint);
    const elapsedMs = (taint: Taint) => {
      const added = parseTime(taint.timeAdded ?? '');
      // A pod scheduled onto an already tainted node gets its full tolerationSeconds.
      const start = added === undefined ? (seen.get(textOf(taint)) ?? now) : Math.max(added, arrivalOf(pod));
      return since(env.clock, start);
    };
    const wait = untilEviction(taints, toleratedSeconds, elapsedMs);
    if (wait === undefined) {
      planned.delete(key);
      if (isPlanned) {
        const message = `Cancelling deletion of Pod ${key}`;
        recorder.event(pod, 'Normal', 'TaintManagerEviction', message, { trace: context.trace });
      }
      return {};
    }
    if (wait > 0) {
      planned.set(key, { uid: pod.metadata.uid, seen });
      return { requeueAfterMs: wait };
    }
    await context.plan({
      subject: referenceTo(pod),
      saw: { taints: taints.map(({ key: taint, effect }) => `${taint}:${effect}`), node: pod.spec.nodeName },
      intent: { type: 'evict' },
    });
    const { trace } = context;
    recorder.event(pod, 'Normal', 'TaintManagerEviction', `Marking for deletion Pod ${keyOf(pod)}`, { trace });
    const message = 'Taint manager: deleting due to NoExecute taint';
    await evict(pod, { client, clock: env.clock, trace, reason: 'DeletionByTaintManager', message });
    planned.delete(key);
    return {};
  }

  return controllerContext.controller('taint-eviction-controller', { queue, reconcile, workers: config.workers });
};
