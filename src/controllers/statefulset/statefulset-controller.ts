// Gives each StatefulSet its pods, one by one and each with its own name and claims. Upstream: pkg/controller/statefulset.
//
// Invariant: it needs no expectations: a pod's name follows from its ordinal, so a stale cache can at worst ask for a pod that is there already.

import type { ControllerRevision, PersistentVolumeClaim, Pod, StatefulSet } from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/labels.ts';
import {
  causeOf,
  claimObjects,
  controllerRevisions,
  controllerUidIndex,
  getControllerOf,
  keyOf,
  newController,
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
import { claimRevisions, isRevisionOf } from '../shared/revision-history.ts';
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
    onAdd: (set) => queue.add(keyOf(set), causeOf(set)),
    onUpdate: (_, set) => queue.add(keyOf(set), causeOf(set)),
    onDelete(set) {
      currentPods.forget(set);
      queue.add(keyOf(set), causeOf(set));
    },
  });
  podInformer.addHandler(ownedPodHandler(sets, queue, undefined, selectorOf));
  claimInformer.addHandler({ onDelete: enqueueClaimant });
  revisionInformer.addHandler({
    onUpdate: (_, revision) => enqueueOwner(revision),
    onDelete: (revision) => enqueueOwner(revision),
  });

  /** A pod may be waiting for the claim of its predecessor to go. */
  function enqueueClaimant(claim: PersistentVolumeClaim): void {
    for (const set of sets.lister.list(claim.metadata.namespace)) {
      const prefixes = (set.spec.volumeClaimTemplates ?? []).map(
        ({ metadata }) => `${metadata.name}-${set.metadata.name}-`,
      );
      if (prefixes.some((prefix) => claim.metadata.name.startsWith(prefix))) queue.add(keyOf(set), causeOf(claim));
    }
  }

  function enqueueOwner(revision: ControllerRevision): void {
    const owner = getControllerOf(revision.metadata);
    const set = owner?.kind === 'StatefulSet' && sets.lister.get(revision.metadata.namespace, owner.name);
    if (set && set.metadata.uid === owner.uid) queue.add(keyOf(set), causeOf(revision));
  }

  /** Its own pods, and orphans that it selects and whose names are its own. */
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
    const all = await claimRevisions(client, revisionInformer.lister, set, statefulSets, trace);
    // What the garbage collector takes away is not made again.
    if (set.metadata.deletionTimestamp && !all.some((each) => isRevisionOf(each, set.spec.template))) return {};
    const revisions = await syncRevisions(client, set, all, context);
    const now = env.clock.now();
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
    // A second more than the wait, since times in conditions have whole seconds.
    return {
      lookedAt: claimed.length,
      requeueAfterMs: soonest([wait === undefined ? undefined : wait + 1000, currentPods.recheckIn(set)]),
    };
  }

  return newController({
    env,
    name,
    queue,
    reconcile,
    workers: config.workers,
    onError: controllerContext.onError(name),
  });
};
