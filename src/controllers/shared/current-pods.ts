// The pods of an owner whose next step must not rest on an old picture of them: from the cache as a rule, and from the server for as long as the cache is known,
// or feared, to lack something. Upstream waits for the cache instead, and only after its own writes that were answered (pkg/controller/util/consistency).
//
// Invariant: what `of` gives holds every write that was noted, and all that happened before a doubt was raised.

import type { Pod } from '../../api/generated/types.ts';
import { formatSelector, type Selector } from '../../api/labels.ts';
import { type KubernetesObject, keyOf, pods, type RestClient, type SharedInformer } from '../../client/index.ts';
import type { TraceContext } from '../../env/trace.ts';
import { podsToClaim } from './owned-pods.ts';

const unknown = Number.POSITIVE_INFINITY;
const recheckMs = 5000;

export class CurrentPods {
  readonly #client: RestClient;
  readonly #informer: SharedInformer<Pod>;
  /** By the owner's key: the revision that the cache has to reach. */
  readonly #needed = new Map<string, number>();

  constructor(client: RestClient, informer: SharedInformer<Pod>) {
    this.#client = client;
    this.#informer = informer;
  }

  /** Follows a write of one of the owner's pods. One that fails may have happened all the same. */
  async after<T extends { metadata?: { resourceVersion?: string } }>(
    owner: KubernetesObject,
    write: Promise<T>,
  ): Promise<void> {
    let revision = unknown;
    try {
      revision = Number((await write).metadata?.resourceVersion ?? unknown);
    } finally {
      this.#needed.set(keyOf(owner), Math.max(revision, this.#needed.get(keyOf(owner)) ?? 0));
    }
  }

  /** Somebody may have seen more of the owner's pods than the cache has. */
  doubt(owner: KubernetesObject): void {
    this.#needed.set(keyOf(owner), unknown);
  }

  /** Ms after which to look again while the cache is behind: of a pod that it never had, it will not tell that it is gone. */
  recheckIn(owner: KubernetesObject): number | undefined {
    return this.#needed.has(keyOf(owner)) ? recheckMs : undefined;
  }

  forget(owner: KubernetesObject): void {
    this.#needed.delete(keyOf(owner));
  }

  /** The owner's pods, and others that it may want. */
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
    if (needed === unknown) this.#needed.set(keyOf(owner), Number(metadata.resourceVersion));
    return items;
  }
}
