// Pods whose tracking finalizer was taken off while the cache still shows it. Upstream: pkg/controller/job tracking_utils.go.
//
// Invariant: a pod that was let go is not counted again, however late its cache: one that was deleted because the Job has succeeded would count as failed.

import type { Pod } from '../../api/generated/types.ts';
import type { RestClient, SharedInformer } from '../../client/index.ts';
import type { TraceContext } from '../../env/trace.ts';
import { removeTrackingFinalizer } from './job-orphans.ts';
import { hasTrackingFinalizer, trackingFinalizer } from './job-pods.ts';

export class ReleasedPods {
  readonly #client: RestClient;
  readonly #uids = new Set<string>();

  constructor(client: RestClient, informer: SharedInformer<Pod>) {
    this.#client = client;
    const seen = (pod: Pod) => this.#uids.delete(pod.metadata.uid ?? '');
    informer.addHandler({
      onUpdate: (_, pod) => {
        if (!hasTrackingFinalizer(pod)) seen(pod);
      },
      onDelete: seen,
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

  /** Makes of pods that are read from now on what they are by now: without the finalizer if that was taken off. */
  known(): (pod: Pod) => Pod {
    const uids = new Set(this.#uids);
    return (pod) => {
      if (!uids.has(pod.metadata.uid ?? '')) return pod;
      const finalizers = pod.metadata.finalizers?.filter((each) => each !== trackingFinalizer);
      return { ...pod, metadata: { ...pod.metadata, finalizers } };
    };
  }
}
