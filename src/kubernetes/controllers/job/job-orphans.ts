// Removes the tracking finalizer from pods whose Job is deleted or finished; otherwise they could never be deleted.
// Upstream: syncOrphanPod in pkg/controller/job.

import type { TraceContext } from '../../../base/env/trace.ts';
import type { Job, Pod } from '../../api/generated/types.ts';
import {
  getControllerOf,
  ignoreNotFound,
  jobs,
  newController,
  pods as podResource,
  type ReconcileContext,
  type RestClient,
  WorkQueue,
} from '../../client/index.ts';
import type { ControllerContext, Runnable } from '../shared/context.ts';
import { podsByController } from '../shared/owned-pods.ts';
import { hasTrackingFinalizer, trackingFinalizer } from './job-pods.ts';

/** Ignores NotFound. If `resourceVersion` is given, throws Conflict when the pod has changed. */
export async function removeTrackingFinalizer(
  client: RestClient,
  pod: Pod,
  trace: TraceContext,
  resourceVersion?: string,
): Promise<void> {
  const { uid } = pod.metadata;
  const patch = {
    metadata: {
      uid,
      ...(resourceVersion && { resourceVersion }),
      '$deleteFromPrimitiveList/finalizers': [trackingFinalizer],
    },
  };
  await client
    .patch(podResource, pod.metadata, 'application/strategic-merge-patch+json', patch, { trace })
    .catch(ignoreNotFound);
}

/** `mayRelease` decides whether to release the pods of a Job that still exists. */
export function initOrphanPods(
  { env, client, informers, onError }: ControllerContext,
  name: string,
  mayRelease: (job: Job) => boolean,
): Runnable {
  const queue = new WorkQueue({ clock: env.clock });
  const jobInformer = informers.of(jobs);
  const podInformer = informers.of(podResource);

  const onPod = (pod: Pod) => {
    if (!hasTrackingFinalizer(pod)) return;
    const owner = getControllerOf(pod.metadata);
    if (owner && owner.kind !== jobs.kind) return;
    const job = owner && jobInformer.lister.get(pod.metadata.namespace, owner.name);
    if (!job || job.metadata.uid !== owner.uid || mayRelease(job)) queue.addObject(pod);
  };
  const enqueuePodsOf = (job: Job) =>
    podInformer.lister.byIndex(podsByController, job.metadata.uid ?? '').forEach(onPod);
  podInformer.addHandler({ onAddOrUpdate: onPod });
  jobInformer.addHandler({
    onAddOrUpdate: (job) => mayRelease(job) && enqueuePodsOf(job),
    onDelete: enqueuePodsOf,
  });

  async function reconcile(key: string, { trace }: ReconcileContext): Promise<void> {
    const pod = podInformer.lister.getByKey(key);
    if (!pod || !hasTrackingFinalizer(pod)) return;
    const owner = getControllerOf(pod.metadata);
    if (owner) {
      // A live read, because the Job cache may lag behind the pod cache.
      const job = await client
        .get(jobs, { namespace: pod.metadata.namespace, name: owner.name }, { trace })
        .catch(ignoreNotFound);
      if (job?.metadata.uid === owner.uid && !mayRelease(job)) return;
    }
    // An orphan may be adopted concurrently and would then need the finalizer, so its patch is conditional.
    await removeTrackingFinalizer(client, pod, trace, owner ? undefined : pod.metadata.resourceVersion);
  }
  return newController({ env, name: `${name} orphans`, queue, reconcile, onError: onError(name) });
}
