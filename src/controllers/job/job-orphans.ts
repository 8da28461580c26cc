// Pods whose Job is gone or has ended: the finalizer that kept them until they were counted is taken off, or they would stay for ever. Upstream: syncOrphanPod in pkg/controller/job.

import type { Job, Pod } from '../../api/generated/types.ts';
import {
  causeOf,
  getControllerOf,
  isNotFound,
  jobs,
  keyOf,
  newController,
  pods as podResource,
  type ReconcileContext,
  type RestClient,
  WorkQueue,
} from '../../client/index.ts';
import type { TraceContext } from '../../env/trace.ts';
import type { ControllerContext, Runnable } from '../shared/context.ts';
import { podsByController } from '../shared/owned-pods.ts';
import { hasTrackingFinalizer, trackingFinalizer } from './job-pods.ts';

/** A pod that is gone already is as good. `resourceVersion` given: throws Conflict if the pod has changed since. */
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
  try {
    await client.patch(podResource, pod.metadata, 'application/strategic-merge-patch+json', patch, { trace });
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}

/** `mayRelease`: asked about a Job that is there still. */
export function initOrphanPods(
  { env, client, informers, onError }: ControllerContext,
  name: string,
  mayRelease: (job: Job) => boolean,
): Runnable {
  const queue = new WorkQueue({ clock: env.clock });
  const jobInformer = informers.of(jobs);
  const podInformer = informers.of(podResource);

  const look = (pod: Pod) => {
    if (!hasTrackingFinalizer(pod)) return;
    const owner = getControllerOf(pod.metadata);
    if (owner && owner.kind !== jobs.kind) return;
    const job = owner && jobInformer.lister.get(pod.metadata.namespace, owner.name);
    if (!job || job.metadata.uid !== owner.uid || mayRelease(job)) queue.add(keyOf(pod), causeOf(pod));
  };
  const lookAtPodsOf = (job: Job) => podInformer.lister.byIndex(podsByController, job.metadata.uid ?? '').forEach(look);
  podInformer.addHandler({ onAdd: look, onUpdate: (_, pod) => look(pod) });
  jobInformer.addHandler({
    onAdd: (job) => mayRelease(job) && lookAtPodsOf(job),
    onUpdate: (_, job) => mayRelease(job) && lookAtPodsOf(job),
    onDelete: lookAtPodsOf,
  });

  async function reconcile(key: string, { trace }: ReconcileContext): Promise<void> {
    const pod = podInformer.lister.getByKey(key);
    if (!pod || !hasTrackingFinalizer(pod)) return;
    const owner = getControllerOf(pod.metadata);
    if (owner) {
      // Asked of the server: the cache of Jobs may be behind that of pods.
      const job = await client
        .get(jobs, { namespace: pod.metadata.namespace, name: owner.name }, { trace })
        .catch((error) => {
          if (isNotFound(error)) return undefined;
          throw error;
        });
      if (job?.metadata.uid === owner.uid && !mayRelease(job)) return;
    }
    // One without an owner may be adopted this very moment, and needs the finalizer then.
    await removeTrackingFinalizer(client, pod, trace, owner ? undefined : pod.metadata.resourceVersion);
  }
  return newController({ env, name: `${name} orphans`, queue, reconcile, onError: onError(name) });
}
