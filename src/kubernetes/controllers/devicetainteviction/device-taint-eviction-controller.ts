// Evicts pods whose devices have a NoExecute taint that their ResourceClaims do not tolerate, or no longer do.
// Upstream: pkg/controller/devicetainteviction.
// Invariant: no pod is evicted before its tolerations expire; removing the taint in time cancels the eviction.

import { dateAfter, instantOf } from '../../../base/lib/async/date-steps.ts';
import type {
  DeviceRequestAllocationResult,
  DeviceTaint,
  Pod,
  ResourceSlice,
  ResourceV1ResourceClaim,
} from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import {
  causeOf,
  isReservedFor,
  keyOf,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  resourceClaims,
  resourceSlices,
  usedClaim,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { evict } from '../tainteviction/evict.ts';
import { secondsWithDevice, untilEviction } from '../tainteviction/toleration.ts';

const name = 'device-taint-eviction-controller';
const resultsOf = ({ status }: ResourceV1ResourceClaim) => status?.allocation?.devices?.results ?? [];
const hasTaints = ({ spec }: ResourceSlice) => spec.devices?.some(({ taints = [] }) => taints.length > 0) ?? false;

export const initDeviceTaintEvictionController: InitController = ({ env, client, informers, recorder, controller }) => {
  const { clock } = env;
  const queue = new WorkQueue({ clock });
  const events = recorder('device-taint-eviction');
  const podInformer = informers.of(pods);
  const claims = informers.of(resourceClaims);
  const slices = informers.of(resourceSlices);
  /** Pending evictions: pod key -> UID. */
  const planned = new Map<string, string>();

  const enqueueUsers = (claim: ResourceV1ResourceClaim, cause: ResourceV1ResourceClaim | ResourceSlice = claim) => {
    for (const { name: pod } of claim.status?.reservedFor ?? [])
      queue.add(`${claim.metadata.namespace}/${pod}`, causeOf(cause));
  };
  const enqueueIfTainted = (claim: ResourceV1ResourceClaim) => {
    if (resultsOf(claim).some((result) => taintsOf(result).length > 0)) enqueueUsers(claim);
  };
  const onSlice = (slice: ResourceSlice) => {
    const { driver, pool } = slice.spec;
    for (const claim of claims.lister.list())
      if (resultsOf(claim).some((result) => result.driver === driver && result.pool === pool.name))
        enqueueUsers(claim, slice);
  };
  claims.addHandler({ onAddOrUpdate: enqueueIfTainted });
  slices.addHandler({
    onAdd: (slice) => hasTaints(slice) && onSlice(slice),
    onUpdate: (old, slice) => (hasTaints(old) || hasTaints(slice)) && onSlice(slice),
  });
  podInformer.addHandler({ onDelete: (pod) => planned.delete(keyOf(pod)) });

  /** The device's taints, from the newest ResourceSlice that lists it. */
  function taintsOf({ driver, pool, device }: DeviceRequestAllocationResult): readonly DeviceTaint[] {
    const [newest] = slices.lister
      .list()
      .filter(({ spec }) => spec.driver === driver && spec.pool.name === pool)
      .sort((a, b) => b.spec.pool.generation - a.spec.pool.generation)
      .flatMap(({ spec }) => spec.devices?.find((each) => each.name === device) ?? []);
    return newest?.taints ?? [];
  }

  function timeLeft(pod: Pod): number | undefined {
    const now = instantOf(clock);
    // Negative for a taint whose timeAdded is in the future.
    const elapsed = ({ timeAdded = '' }: DeviceTaint) => {
      const addedAt = parseTime(timeAdded) ?? now.date;
      return now.date - dateAfter(addedAt, 0, now);
    };
    const times = (pod.spec.resourceClaims ?? []).flatMap((entry) => {
      const claim = claims.lister.get(pod.metadata.namespace, usedClaim(pod, entry)?.name ?? '');
      if (!claim || !isReservedFor(claim, pod)) return [];
      return resultsOf(claim).flatMap((result) => {
        const seconds = (taint: DeviceTaint) => secondsWithDevice(result.tolerations, taint);
        return untilEviction(taintsOf(result), seconds, elapsed) ?? [];
      });
    });
    return times.length > 0 ? Math.min(...times) : undefined;
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const pod = podInformer.lister.getByKey(key);
    const wait = pod && !pod.metadata.deletionTimestamp ? timeLeft(pod) : undefined;
    const { trace } = context;
    if (!pod || wait === undefined) {
      const wasPlanned = planned.get(key) === pod?.metadata.uid && planned.delete(key);
      if (pod && wasPlanned && !pod.metadata.deletionTimestamp)
        events.event(pod, 'Normal', 'DeviceTaintManagerEviction', 'Cancelling deletion', { trace });
      return {};
    }
    if (wait > 0) {
      planned.set(key, pod.metadata.uid ?? '');
      return { requeueAfterMs: wait };
    }
    await context.plan({
      subject: referenceTo(pod),
      intent: { type: 'delete', kind: 'Pod', name: key, reason: 'DeviceTainted' },
    });
    events.event(pod, 'Normal', 'DeviceTaintManagerEviction', 'Marking for deletion', { trace });
    const reason = 'DeletionByDeviceTaintManager';
    await evict(pod, {
      client,
      clock,
      trace,
      reason,
      message: 'Device Taint manager: deleting due to NoExecute taint',
    });
    planned.delete(key);
    return {};
  }

  return controller(name, { queue, reconcile });
};
