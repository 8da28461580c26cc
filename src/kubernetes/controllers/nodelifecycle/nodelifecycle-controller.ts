// Detects nodes that miss heartbeats: marks them Unknown, taints them and marks their pods not ready. Upstream:
// pkg/controller/nodelifecycle.
// Invariants: a node becomes Unknown only after a full grace period on this process's clock; NoExecute taints, which
// evict pods, are rate-limited per zone (zones.ts); while all nodes are down, none has them.

import { rfc3339 } from '../../../base/env/clock.ts';
import { type Poll, pollEvery } from '../../../base/env/heartbeat.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Node, Pod } from '../../api/generated/types.ts';
import { findCondition } from '../../client/conditions.ts';
import {
  isNotFound,
  keyOf,
  leases,
  nodes,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { isPodReady } from '../shared/pods.ts';
import { NodeHealth, silentConditions } from './node-health.ts';
import { sameTaints, withNoExecuteTaints, withNoScheduleTaints } from './node-taints.ts';
import { Zones } from './zones.ts';

export const podsByNode = 'nodeName';
export const nodeNameIndex = (pod: Pod): readonly string[] => (pod.spec.nodeName ? [pod.spec.nodeName] : []);
const leaseNamespace = 'kube-node-lease';
/** A kubelet renews its Lease every 10 s. After this long a silence, the grace period may run out. */
const overdueMs = 12_000;

export const initNodeLifecycleController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const recorder = controllerContext.recorder('node-controller');
  const nodeInformer = informers.of(nodes);
  const leaseInformer = informers.of(leases, { namespace: leaseNamespace });
  const podInformer = informers.of(pods);
  podInformer.addIndex(podsByNode, nodeNameIndex);
  const health = new NodeHealth();
  const zones = new Zones();
  /** The nodes that a later monitor period may change, with the reason. */
  const pending = new Map<string, 'no lease' | 'deadline'>();
  let monitor: Poll | undefined;

  function setPending(name: string, reason: 'no lease' | 'deadline' | undefined): void {
    if (reason) pending.set(name, reason);
    else pending.delete(name);
    monitor?.setPending(pending.size > 0);
  }

  leaseInformer.addHandler({
    onAdd({ metadata: { name } }) {
      if (pending.get(name) === 'no lease') setPending(name, undefined);
    },
  });

  nodeInformer.addHandler({
    onAdd(node) {
      const { name } = node.metadata;
      recorder.event(node, 'Normal', 'RegisteredNode', `Node ${name} event: Registered Node ${name} in Controller`);
      queue.addObject(node);
    },
    onUpdate: (_, node) => queue.addObject(node),
    onDelete(node) {
      const { name } = node.metadata;
      health.forget(name);
      setPending(name, zones.isOutdated(name, undefined) ? 'deadline' : undefined);
      recorder.event(node, 'Normal', 'RemovingNode', `Node ${name} event: Removing Node ${name} from Controller`);
    },
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    let node = nodeInformer.lister.getByKey(key);
    if (!node) return {};
    const before = findCondition(node.status?.conditions, 'Ready');
    const silentMs = health.observe(node, leaseInformer.lister.get(leaseNamespace, key), env.clock);
    const grace = before ? config.nodeMonitorGracePeriodMs : config.nodeStartupGracePeriodMs;
    if (silentMs >= grace) node = await markUnknown(node, silentMs, context);
    const ready = findCondition(node.status?.conditions, 'Ready')?.status;
    const isOverdue = ready !== 'Unknown' && silentMs > overdueMs;
    const lacksLease = ready !== 'Unknown' && !leaseInformer.lister.get(leaseNamespace, key);
    if (isOverdue || zones.isOutdated(key, ready === 'True')) setPending(key, 'deadline');
    else setPending(key, lacksLease ? 'no lease' : undefined);
    if (ready === undefined) {
      // A node that never posted a status counts as healthy during its startup grace period.
      await taint(node, 'True', context);
      return {};
    }
    if (ready !== 'True') await markPodsNotReady(node, context);
    await taint(node, ready, context);
    return {};
  }

  async function markUnknown(node: Node, silentMs: number, context: ReconcileContext): Promise<Node> {
    const { name } = node.metadata;
    const conditions = silentConditions(node, rfc3339(env.clock.now()));
    const old = node.status?.conditions ?? [];
    if (conditions.every((condition) => old.includes(condition))) return node;
    await context.plan({
      subject: referenceTo(node),
      saw: { silentSeconds: Math.round(silentMs / 1000) },
      intent: { type: 'markNodeUnknown' },
    });
    const status = { ...node.status, conditions };
    const updated = await client.updateStatus(nodes, { ...node, status }, { trace: context.trace });
    health.wrote(updated);
    recorder.event(node, 'Normal', 'NodeNotReady', `Node ${name} status is now: NodeNotReady`, {
      trace: context.trace,
    });
    return updated;
  }

  async function markPodsNotReady(node: Node, context: ReconcileContext): Promise<void> {
    for (const pod of podInformer.lister.byIndex(podsByNode, node.metadata.name)) {
      if (!isPodReady(pod)) continue;
      const conditions = pod.status?.conditions?.map((condition) =>
        condition.type === 'Ready'
          ? { ...condition, status: 'False', lastTransitionTime: rfc3339(env.clock.now()) }
          : condition,
      );
      try {
        const { trace } = context;
        await client.updateStatus(pods, { ...pod, status: { ...pod.status, conditions } }, { trace });
        recorder.event(pod, 'Warning', 'NodeNotReady', 'Node is not ready', { trace });
      } catch (error) {
        if (!isNotFound(error)) throw error;
      }
    }
  }

  async function taint(node: Node, ready: string, context: ReconcileContext): Promise<void> {
    const now = rfc3339(env.clock.now());
    const old = node.spec?.taints ?? [];
    let taints = withNoScheduleTaints(node, now);
    // While no node is ready, every node is treated as ready, so that no pods are evicted.
    const effectiveReady = zones.allAreGone ? 'True' : ready;
    const withNoExecute = withNoExecuteTaints({ ...node, spec: { ...node.spec, taints } }, effectiveReady, now);
    // Only adding a NoExecute taint is rate-limited.
    const addsTaint = withNoExecute.length > taints.length;
    if (!addsTaint || zones.takeTurn(node, monotonic(env.clock))) taints = withNoExecute;
    else if (zones.evicts(node)) setPending(node.metadata.name, 'deadline');
    if (sameTaints(old, taints)) return;
    await context.plan({
      subject: referenceTo(node),
      saw: { ready, taints: old.map(({ key, effect }) => `${key}:${effect}`) },
      intent:
        taints.length > 0
          ? { type: 'taint', taints: taints.map(({ key, effect }) => `${key}:${effect}`) }
          : { type: 'removeTaints' },
    });
    await client.update(nodes, { ...node, spec: { ...node.spec, taints } }, { trace: context.trace });
  }

  const controller = controllerContext.controller('node-lifecycle-controller', {
    queue,
    reconcile,
    workers: config.workers,
  });
  return {
    async run(signal) {
      monitor = pollEvery(env.clock, config.nodeMonitorPeriodMs, signal, () => {
        const all = nodeInformer.lister.list();
        zones.observe(all);
        for (const name of pending.keys()) if (!nodeInformer.lister.getByKey(name)) setPending(name, undefined);
        for (const node of all) queue.add(keyOf(node), { reason: 'monitor period' });
      });
      monitor.setPending(pending.size > 0);
      await controller.run(signal);
    },
  };
};
