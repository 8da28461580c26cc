// Runs one pod of each DaemonSet on every eligible node. Upstream: pkg/controller/daemon.
// Invariants: no pod is created or deleted until earlier creations and deletions are observed (expectations), so a
// stale cache cannot put two pods on a node; a rollout advances only once placement is correct; a reconcile creates at
// most 250 pods and deletes at most 250.

import type { ControllerIntent } from '../../../base/env/intent.ts';
import { podCreations, podDeletions } from '../../../base/env/trace-payloads/access.ts';
import { instantOf } from '../../../base/lib/async/date-steps.ts';
import type { DaemonSet, Node, Pod } from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  causeOf,
  claimObjects,
  controllerRevisions,
  controllerUidIndex,
  daemonSets,
  Expectations,
  keyOf,
  newControllerRef,
  nodes,
  OwnWrites,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import { ItemBackoff } from '../../client/item-backoff.ts';
import type { InitController } from '../shared/context.ts';
import { createExpected, deleteExpected } from '../shared/expected-pods.ts';
import { ownedPodHandler, podsByController, podsToClaim } from '../shared/owned-pods.ts';
import { podFromTemplate } from '../shared/pod-control.ts';
import { nextAvailability } from '../shared/pods.ts';
import { claimRevisions, ownedRevisionHandler } from '../shared/revision-history.ts';
import { soonest } from '../shared/soonest.ts';
import { daemonTemplate, type Fit, fitOf, forNode } from './daemon-pod.ts';
import { calculateStatus, statusEqual } from './daemonset-status.ts';
import { type Changes, groupByNode, placePods, type View } from './placement.ts';
import { cleanupHistory, hashOf, syncHistory } from './revisions.ts';
import { nextUpdate } from './rolling-update.ts';

const name = 'daemonset-controller';
const burstReplicas = 250;
const initialBackoffMs = 1000;
const maxBackoffMs = 15 * 60_000;
const selectorOf = ({ spec }: DaemonSet) => labelSelectorAsSelector(spec.selector);

export const initDaemonSetController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const writes = new OwnWrites();
  // Delays replacing a failed pod, which avoids a hot loop with a kubelet that rejects it.
  const backoff = new ItemBackoff(env.clock, initialBackoffMs, maxBackoffMs);
  const recorder = controllerContext.recorder(name);
  const sets = informers.of(daemonSets);
  const podInformer = informers.of(pods);
  const expectations = new Expectations(env.clock, podInformer);
  const nodeInformer = informers.of(nodes);
  const revisionInformer = informers.of(controllerRevisions);
  podInformer.addIndex(podsByController, controllerUidIndex);

  sets.addHandler({ onAnyEvent: queue.addObject });
  podInformer.addHandler(ownedPodHandler(sets, queue, expectations, selectorOf));
  nodeInformer.addHandler({
    onAdd: (node) => enqueueForNode(node, (set) => fitOf(set, node).run),
    onUpdate(old, node) {
      // Ignore heartbeats, which do not affect placement.
      if (semanticEqual(old.metadata.labels, node.metadata.labels) && semanticEqual(old.spec, node.spec)) return;
      enqueueForNode(node, (set) => !semanticEqual(fitOf(set, old), fitOf(set, node)));
    },
    onDelete: (node) => enqueueForNode(node, () => true),
  });
  revisionInformer.addHandler(ownedRevisionHandler(sets, queue));

  function enqueueForNode(node: Node, isAffected: (set: DaemonSet) => boolean): void {
    for (const set of sets.lister.list()) if (isAffected(set)) queue.add(keyOf(set), causeOf(node));
  }

  async function claimPods(set: DaemonSet, context: ReconcileContext): Promise<Pod[]> {
    const selector = selectorOf(set);
    const matches = ({ metadata }: Pod) => selectorMatches(selector, metadata.labels);
    return claimObjects(
      { client, owner: set, ownerResource: daemonSets, dependentResource: pods, matches, trace: context.trace },
      podsToClaim(podInformer, set, matches),
    );
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const set = sets.lister.getByKey(key);
    if (writes.awaited(key, set)) return {};
    if (!set) {
      expectations.delete(key);
      backoff.forget(`${key}/`);
      return {};
    }
    if (selectorOf(set).length === 0) {
      const message = 'This daemon set is selecting all pods. A non-empty selector is required.';
      recorder.event(set, 'Warning', 'SelectingAll', message, { trace: context.trace });
      return {};
    }
    if (set.metadata.deletionTimestamp) return {};
    // Check expectations before reading the caches, so that the data read includes everything observed.
    const observed = expectations.satisfied(set);
    const claimed = await claimPods(set, context);
    const revisions = await claimRevisions(client, revisionInformer.lister, set, daemonSets, context.trace);
    const { current, old } = await syncHistory(client, set, revisions, claimed, context);
    const allNodes = nodeInformer.lister.list();
    context.allowBurst({ metadata: set.metadata, pods: allNodes.length });
    const view: View = {
      set,
      nodes: allNodes,
      fits: new Map<string, Fit>(allNodes.map((node) => [node.metadata.name, fitOf(set, node)])),
      podsByNode: groupByNode(claimed),
      hash: hashOf(current),
      now: instantOf(env.clock),
    };
    let failure: unknown;
    let wait = nextAvailability(claimed, set.spec.minReadySeconds ?? 0, view.now);
    if (observed) {
      const laterMs = await manage(key, view, context).catch((error: unknown) => {
        failure = error;
        return undefined;
      });
      if (laterMs !== undefined) wait = Math.min(laterMs, wait ?? laterMs);
      if (failure === undefined) await cleanupHistory(client, set, old, claimed, context);
    }
    const status = calculateStatus(view, observed);
    if (!statusEqual(set.status, status)) {
      writes.note(await client.updateStatus(daemonSets, { ...set, status }, { trace: context.trace }));
    }
    if (failure !== undefined) throw failure;
    // Add a second, because condition timestamps have one-second resolution.
    const paddedWait = wait === undefined ? undefined : wait + 1000;
    return {
      lookedAt: allNodes.length,
      requeueAfterMs: soonest([paddedWait, expectations.expiresIn(set)]),
    };
  }

  /** Creates missing pods and deletes excess ones; otherwise advances the rollout. Returns a requeue delay. */
  async function manage(key: string, view: View, context: ReconcileContext): Promise<number | undefined> {
    const { set } = view;
    let laterMs: number | undefined;
    const changes = placePods(view, (pod, node) => {
      const wait = backoff.remainingSinceUpdate(`${key}/${node}`);
      if (wait > 0) {
        laterMs = Math.min(wait, laterMs ?? wait);
        return false;
      }
      backoff.next(`${key}/${node}`, env.clock.now());
      const where = `daemon pod ${keyOf(pod)} on node ${node}`;
      const { trace } = context;
      if (pod.status?.phase === 'Failed')
        recorder.event(set, 'Warning', 'FailedDaemonPod', `Found failed ${where}, will try to kill it`, { trace });
      else
        recorder.event(set, 'Normal', 'SucceededDaemonPod', `Found succeeded ${where}, will try to delete it`, {
          trace,
        });
      return true;
    });
    const changed = await apply(view, changes, context);
    if (!changed && set.spec.updateStrategy?.type === 'RollingUpdate') {
      await apply(view, nextUpdate(view), context);
    }
    return laterMs;
  }

  /** Returns whether there was anything to do. */
  async function apply({ set, hash }: View, changes: Changes, context: ReconcileContext): Promise<boolean> {
    const create = changes.create.slice(0, burstReplicas);
    const remove = changes.remove.slice(0, burstReplicas);
    if (create.length + remove.length === 0) return false;
    const intent: ControllerIntent[] = [];
    if (create.length > 0) intent.push({ type: 'createPods', count: create.length });
    if (remove.length > 0) intent.push({ type: 'deletePods', count: remove.length });
    await context.plan({
      subject: referenceTo(set),
      saw: { on: create, pods: remove.map(keyOf) },
      intent,
      reads: ['Pod'],
      writes: [...podCreations(create.length), ...podDeletions(remove)],
    });
    const control = { client, recorder, trace: context.trace };
    expectations.expect(set, create.length, remove.map(keyOf));
    const template = daemonTemplate(set, hash);
    const owner = newControllerRef(set, daemonSets);
    const draftOf = (index: number) => podFromTemplate(forNode(template, create[index]!), set.metadata.name, owner);
    const failures = [
      await createExpected(control, set, expectations, create.length, draftOf),
      await deleteExpected(control, set, expectations, remove),
    ];
    const failed = failures.find((failure) => failure !== undefined);
    if (failed !== undefined) throw failed;
    return true;
  }

  return controllerContext.controller(name, { queue, reconcile, workers: config.workers });
};
