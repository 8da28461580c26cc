// Maintains the desired pod count of each ReplicaSet or ReplicationController. Upstream: pkg/controller/replicaset.
// Invariants: no pod is created or deleted until earlier creations and deletions are observed (expectations), so a
// stale cache cannot make it act twice; a reconcile creates or deletes at most 500 pods; creation uses slow start
// (batches of 1, 2, 4, ...), so that a quota or admission error costs few requests.

import { podCreations, podDeletions } from '../../../base/env/trace-payloads/access.ts';
import { instantOf } from '../../../base/lib/async/date-steps.ts';
import type { Pod } from '../../api/generated/types.ts';
import { selectorMatches } from '../../api/selection/labels.ts';
import {
  causeOf,
  claimObjects,
  controllerUidIndex,
  Expectations,
  getControllerOf,
  isNotFound,
  isTransient,
  keyOf,
  newControllerRef,
  OwnWrites,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { ControllerContext, Runnable } from '../shared/context.ts';
import { CurrentPods } from '../shared/current-pods.ts';
import { createExpected, deleteExpected } from '../shared/expected-pods.ts';
import { podsByController, resolveController } from '../shared/owned-pods.ts';
import { podFromTemplate } from '../shared/pod-control.ts';
import { isPodActive, isPodReady, isPodTerminating, nextAvailability } from '../shared/pods.ts';
import { soonest } from '../shared/soonest.ts';
import { podsToDelete } from './pod-ranking.ts';
import { type ReplicaOwner, type ReplicaOwnerKind, replicaSetKind } from './replica-owner.ts';
import { calculateStatus, statusEqual } from './replica-status.ts';

const burstReplicas = 500;
/** Added to waits for minReadySeconds, because condition timestamps have one-second resolution. */
const timestampResolutionMs = 1000;

type Context = Omit<ControllerContext, 'discovery'>;

export const initReplicaSetController = (context: Context): Runnable => initReplicaController(context, replicaSetKind);

export function initReplicaController<T extends ReplicaOwner>(
  { env, client, informers, config, recorder: newRecorder, controller }: Context,
  kind: ReplicaOwnerKind<T>,
): Runnable {
  const queue = new WorkQueue({ clock: env.clock });
  const writes = new OwnWrites();
  const recorder = newRecorder(kind.controllerName);
  const owners = informers.of(kind.resource);
  const podInformer = informers.of(pods);
  const expectations = new Expectations(env.clock, podInformer);
  owners.addIndex(podsByController, controllerUidIndex);
  podInformer.addIndex(podsByController, controllerUidIndex);
  const currentPods = new CurrentPods(client, podInformer);

  owners.addHandler({
    onAddOrUpdate: queue.addObject,
    onDelete(owner) {
      expectations.delete(keyOf(owner));
      currentPods.forget(owner);
      queue.addObject(owner);
    },
  });

  podInformer.addHandler({
    onAdd(pod) {
      // A pod that is already terminating when first observed counts as a deletion, not a creation.
      if (pod.metadata.deletionTimestamp) return podGone(pod);
      const owner = ownerOf(pod);
      if (owner) {
        expectations.creationObserved(keyOf(owner));
        queue.add(keyOf(owner), causeOf(pod));
      } else if (!getControllerOf(pod.metadata)) enqueueMatching(pod);
    },
    onUpdate(old, pod) {
      const owner = ownerOf(pod);
      if (pod.metadata.deletionTimestamp) podGone(pod);
      const oldOwner = ownerOf(old);
      if (oldOwner && oldOwner.metadata.uid !== owner?.metadata.uid) queue.add(keyOf(oldOwner), causeOf(pod));
      if (owner) {
        queue.add(keyOf(owner), causeOf(pod));
        const minReadySeconds = owner.spec?.minReadySeconds ?? 0;
        if (!isPodReady(old) && isPodReady(pod) && minReadySeconds > 0)
          queue.addAfter(keyOf(owner), minReadySeconds * 1000 + timestampResolutionMs);
      } else if (!getControllerOf(pod.metadata)) enqueueMatching(pod);
    },
    onDelete: podGone,
  });

  function podGone(pod: Pod): void {
    const owner = ownerOf(pod);
    if (!owner) return;
    expectations.deletionObserved(keyOf(owner), keyOf(pod));
    queue.add(keyOf(owner), causeOf(pod));
  }

  /** Resolves the pod's controller reference from the cache, matching both name and UID. */
  const ownerOf = (pod: Pod) => resolveController(owners, pod);

  /** An orphan may be adopted by any owner that selects it. */
  function enqueueMatching(pod: Pod): void {
    for (const owner of owners.lister.list(pod.metadata.namespace)) {
      const selector = kind.selectorOf(owner);
      if (selector.length > 0 && selectorMatches(selector, pod.metadata.labels)) queue.add(keyOf(owner), causeOf(pod));
    }
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const owner = owners.lister.getByKey(key);
    if (writes.awaited(key, owner)) return {};
    if (!owner) {
      expectations.delete(key);
      return {};
    }
    const needsSync = expectations.satisfied(owner);
    const selector = kind.selectorOf(owner);
    const matches = (pod: Pod) => selectorMatches(selector, pod.metadata.labels);
    const claimed = await claimObjects(
      {
        client,
        owner,
        ownerResource: kind.resource,
        dependentResource: pods,
        matches,
        trace: context.trace,
      },
      await currentPods.of(owner, selector, matches, context.trace),
    );
    const active = claimed.filter(isPodActive);
    const terminating = claimed.filter(isPodTerminating);
    context.allowBurst({ metadata: owner.metadata, pods: Math.max(owner.spec?.replicas ?? 1, active.length) });
    let failure: unknown;
    if (needsSync && !owner.metadata.deletionTimestamp) failure = await manage(owner, active, context);
    // A create request that got no response may still have succeeded.
    if (isTransient(failure)) currentPods.doubt(owner);
    const now = instantOf(env.clock);
    const status = calculateStatus(owner, active, terminating, failure, now);
    if (!statusEqual(owner.status, status)) {
      try {
        writes.note(await client.updateStatus(kind.resource, { ...owner, status }, { trace: context.trace }));
      } catch (error) {
        if (!isNotFound(error)) throw error;
      }
    }
    if (failure !== undefined) throw failure;
    const wait = nextAvailability(active, owner.spec?.minReadySeconds ?? 0, now);
    return {
      lookedAt: claimed.length,
      requeueAfterMs: soonest([
        wait === undefined ? undefined : wait + timestampResolutionMs,
        expectations.expiresIn(owner),
        currentPods.recheckIn(owner),
      ]),
    };
  }

  /** Creates missing pods or deletes excess ones. Returns the first error. */
  async function manage(owner: T, active: Pod[], context: ReconcileContext): Promise<unknown> {
    const wanted = owner.spec?.replicas ?? 1;
    const missing = wanted - active.length;
    if (missing === 0) return undefined;
    const count = Math.min(Math.abs(missing), burstReplicas);
    const victims = missing < 0 ? podsToDelete(active, relatedPods(owner), count, env.clock.now()) : [];
    await context.plan({
      subject: referenceTo(owner),
      saw: { replicas: active.length, wanted },
      intent: { type: missing > 0 ? 'createPods' : 'deletePods', count },
      reads: ['Pod'],
      writes: missing > 0 ? podCreations(count) : podDeletions(victims),
    });
    const control = { client, recorder, trace: context.trace };
    if (missing > 0) {
      expectations.expectCreations(owner, count);
      const template = podFromTemplate(
        owner.spec?.template ?? {},
        owner.metadata.name,
        newControllerRef(owner, kind.resource),
      );
      return createExpected(control, owner, expectations, count, () => template);
    }
    expectations.expectDeletions(owner, victims.map(keyOf));
    return deleteExpected(control, owner, expectations, victims);
  }

  /** Pods of all owners that have the same controller (the ReplicaSets of one Deployment). */
  function relatedPods(owner: T): Pod[] {
    const parent = getControllerOf(owner.metadata);
    const siblings = parent ? owners.lister.byIndex(podsByController, parent.uid) : [owner];
    return siblings.flatMap((sibling) => podInformer.lister.byIndex(podsByController, sibling.metadata.uid ?? ''));
  }

  return controller(kind.controllerName, { queue, reconcile, workers: config.workers });
}
