// Tracks finalizer removals that the cache does not show yet. Upstream: pkg/controller/job tracking_utils.go.
// Invariant: a released pod is never counted again, however stale the cache. Otherwise a pod deleted because its Job
// succeeded would count as failed.

import type { TraceContext } from '../../../base/env/trace.ts';
import type { Pod } from '../../api/generated/types.ts';
import type { RestClient, SharedInformer } from '../../client/index.ts';
import { removeTrackingFinalizer } from './job-orphans.ts';
import { hasTrackingFinalizer, trackingFinalizer } from './job-pods.ts';

export class ReleasedPods {
  readonly #client: RestClient;
  readonly #uids = new Set<string>();

  constructor(client: RestClient, informer: SharedInformer<Pod>) {
    this.#client = client;
    const forget = (pod: Pod) => this.#uids.delete(pod.metadata.uid ?? '');
    informer.addHandler({
      onUpdate: (_, pod) => {
        if (!hasTrackingFinalizer(pod)) forget(pod);
      },
      onDelete: forget,
    });
  }

  async release(pod: Pod, trace: TraceContext): Promise<void> {
    const { uid = '' } = pod.metadata;
    this.#uids.add(uid);
    try {
      await removeTrackingFinalizer(this.#client, pod, trace);
    } catch (error) {
      this.#uids.delete(uid);
      throw error;
    }
  }

  /** Returns a function that applies the finalizer removals made so far to a cached pod. */
  known(): (pod: Pod) => Pod {
    const uids = new Set(this.#uids);
    return (pod) => {
      if (!uids.has(pod.metadata.uid ?? '')) return pod;
      const finalizers = pod.metadata.finalizers?.filter((each) => each !== trackingFinalizer);
      return { ...pod, metadata: { ...pod.metadata, finalizers } };
    };
  }
}
