// Read-your-writes access to an owner's pods: normally from the cache, but from the API server while the cache may be
// stale. Upstream instead waits for the cache, and only after acknowledged writes (pkg/controller/util/consistency).
// Invariant: `of` reflects every write passed to `after`, and everything that happened before a call to `doubt`.

import type { TraceContext } from '../../../base/env/trace.ts';
import type { Pod } from '../../api/generated/types.ts';
import { formatSelector, type Selector } from '../../api/selection/labels.ts';
import { type KubernetesObject, keyOf, pods, type RestClient, type SharedInformer } from '../../client/index.ts';
import { podsToClaim } from './owned-pods.ts';

/** No cache ever reaches this resourceVersion, so it forces a live list, whose resourceVersion then replaces it. */
const unknownRevision = Number.POSITIVE_INFINITY;
const recheckMs = 5000;

export class CurrentPods {
  readonly #client: RestClient;
  readonly #informer: SharedInformer<Pod>;
  /** The resourceVersion that the cache must reach, by owner key. */
  readonly #needed = new Map<string, number>();

  constructor(client: RestClient, informer: SharedInformer<Pod>) {
    this.#client = client;
    this.#informer = informer;
  }

  /** Tracks a write to one of the owner's pods. A failed request may still have been applied. */
  async after<T extends { metadata?: { resourceVersion?: string } }>(
    owner: KubernetesObject,
    write: Promise<T>,
  ): Promise<void> {
    let revision = unknownRevision;
    try {
      revision = Number((await write).metadata?.resourceVersion ?? unknownRevision);
    } finally {
      this.#needed.set(keyOf(owner), Math.max(revision, this.#needed.get(keyOf(owner)) ?? 0));
    }
  }

  /** Marks the cache as possibly stale for this owner. */
  doubt(owner: KubernetesObject): void {
    this.#needed.set(keyOf(owner), unknownRevision);
  }

  /** A requeue delay (ms) while the cache is stale: it emits no delete event for a pod that it never held. */
  recheckIn(owner: KubernetesObject): number | undefined {
    return this.#needed.has(keyOf(owner)) ? recheckMs : undefined;
  }

  forget(owner: KubernetesObject): void {
    this.#needed.delete(keyOf(owner));
  }

  /** The owner's pods and candidates for adoption. */
  async of(
    owner: KubernetesObject,
    selector: Selector,
    matches: (pod: Pod) => boolean,
    trace: TraceContext,
  ): Promise<Pod[]> {
    const needed = this.#needed.get(keyOf(owner)) ?? 0;
    if (needed <= Number(this.#informer.lastSyncResourceVersion)) {
      this.forget(owner);
      return podsToClaim(this.#informer, owner, matches);
    }
    const labelSelector = formatSelector(selector);
    const { metadata, items } = await this.#client.list(pods, owner.metadata.namespace, { labelSelector, trace });
    if (needed === unknownRevision) this.#needed.set(keyOf(owner), Number(metadata.resourceVersion));
    return items;
  }
}
