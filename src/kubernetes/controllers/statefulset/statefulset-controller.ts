// Manages each StatefulSet's pods in order, with stable names and PVCs. Upstream: pkg/controller/statefulset.
// It needs no expectations: pod names derive from ordinals, so a stale cache can at worst cause AlreadyExists.

import { instantOf } from '../../../base/lib/async/date-steps.ts';
import type { PersistentVolumeClaim, Pod, StatefulSet } from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import {
  causeOf,
  claimObjects,
  controllerRevisions,
  controllerUidIndex,
  keyOf,
  OwnWrites,
  persistentVolumeClaims,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  statefulSets,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { CurrentPods } from '../shared/current-pods.ts';
import { ownedPodHandler, podsByController } from '../shared/owned-pods.ts';
import { nextAvailability } from '../shared/pods.ts';
import { claimRevisions, isRevisionOf, ownedRevisionHandler } from '../shared/revision-history.ts';
import { soonest } from '../shared/soonest.ts';
import { ordinalOf } from './identity.ts';
import { syncRevisions, truncateHistory } from './revisions.ts';
import { calculateStatus, statusEqual } from './statefulset-status.ts';
import { StatefulSetSync } from './statefulset-sync.ts';

const name = 'statefulset-controller';
const selectorOf = ({ spec }: StatefulSet) => labelSelectorAsSelector(spec.selector);

export const initStatefulSetController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const writes = new OwnWrites();
  const recorder = controllerContext.recorder(name);
  const sets = informers.of(statefulSets);
  const podInformer = informers.of(pods);
  const claimInformer = informers.of(persistentVolumeClaims);
  const revisionInformer = informers.of(controllerRevisions);
  podInformer.addIndex(podsByController, controllerUidIndex);
  const currentPods = new CurrentPods(client, podInformer);

  sets.addHandler({
    onAddOrUpdate: queue.addObject,
    onDelete(set) {
      currentPods.forget(set);
      queue.addObject(set);
    },
  });
  podInformer.addHandler(ownedPodHandler(sets, queue, undefined, selectorOf));
  claimInformer.addHandler({ onDelete: enqueueClaimant });
  revisionInformer.addHandler(ownedRevisionHandler(sets, queue));

  /** A pod may be waiting for its predecessor's PVC to be deleted. */
  function enqueueClaimant(claim: PersistentVolumeClaim): void {
    for (const set of sets.lister.list(claim.metadata.namespace)) {
      const prefixes = (set.spec.volumeClaimTemplates ?? []).map(
        ({ metadata }) => `${metadata.name}-${set.metadata.name}-`,
      );
      if (prefixes.some((prefix) => claim.metadata.name.startsWith(prefix))) queue.add(keyOf(set), causeOf(claim));
    }
  }

  /** The set's pods, after adopting orphans that match its selector and naming pattern. */
  async function claimPods(set: StatefulSet, context: ReconcileContext): Promise<Pod[]> {
    const selector = selectorOf(set);
    const matches = (pod: Pod) => selectorMatches(selector, pod.metadata.labels) && ordinalOf(set, pod) !== undefined;
    return claimObjects(
      { client, owner: set, ownerResource: statefulSets, dependentResource: pods, matches, trace: context.trace },
      await currentPods.of(set, selector, matches, context.trace),
    );
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const set = sets.lister.getByKey(key);
    if (writes.awaited(key, set)) return {};
    if (!set || selectorOf(set).length === 0) return {};
    const { trace } = context;
    const claimed = await claimPods(set, context);
    context.allowBurst({ metadata: set.metadata, pods: Math.max(set.spec.replicas ?? 1, claimed.length) });
    const all = await claimRevisions(client, revisionInformer.lister, set, statefulSets, trace);
    // Do not recreate a revision that the garbage collector deleted.
    if (set.metadata.deletionTimestamp && !all.some((each) => isRevisionOf(each, set.spec.template))) return {};
    const revisions = await syncRevisions(client, set, all, context);
    const now = instantOf(env.clock);
    let failure: unknown;
    if (!set.metadata.deletionTimestamp) {
      const control = { client, claims: claimInformer.lister, currentPods, recorder, trace };
      const sync = new StatefulSetSync(set, claimed, revisions, control, context, now);
      await sync.run().catch((error: unknown) => {
        failure = error;
      });
    }
    const status = calculateStatus(set, claimed, revisions, now);
    if (!statusEqual(set.status, status))
      writes.note(await client.updateStatus(statefulSets, { ...set, status }, { trace }));
    if (failure !== undefined) throw failure;
    await truncateHistory(client, set, all, revisions, claimed, context);
    const wait = nextAvailability(claimed, set.spec.minReadySeconds ?? 0, now);
    // Add a second, because condition timestamps have one-second resolution.
    return {
      lookedAt: claimed.length,
      requeueAfterMs: soonest([wait === undefined ? undefined : wait + 1000, currentPods.recheckIn(set)]),
    };
  }

  return controllerContext.controller(name, { queue, reconcile, workers: config.workers });
};
