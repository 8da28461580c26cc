// Informers for exactly the kinds that some quota limits. Upstream: pkg/controller/resourcequota QuotaMonitor.
// Invariants: existing shared informers are reused; kinds that only need an object count get metadata-only watches; a
// watch stops when no quota names its kind or the kind is no longer served.

import { sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import type { GroupResource } from '../../api/status.ts';
import type { DiscoveryCache } from '../../client/discovery/discovery-cache.ts';
import {
  type EventHandler,
  type InformerFactory,
  type KubernetesObject,
  persistentVolumeClaims,
  pods,
  type Resource,
  resourceClaims,
  type SharedInformer,
  services,
} from '../../client/index.ts';

// Sync timeout, so that one failing list does not block counting the other kinds.
const syncTimeoutMs = 10_000;
const neededVerbs = ['create', 'list', 'watch', 'delete'];
// Kinds whose usage depends on the objects' contents, not only on their count.
const measured: readonly Resource[] = [pods, services, persistentVolumeClaims, resourceClaims];

interface Watched {
  resource: Resource;
  informer: SharedInformer<KubernetesObject>;
  stop(): void;
}

/** Whether a quota can limit the contents of this kind's objects (such as CPU requests), as well as their number. */
export const isMeasured = (of: GroupResource): boolean => measured.some((each) => idOf(each) === idOf(of));

export const idOf = ({ group, resource }: GroupResource): string => `${resource}.${group}`;

export class CountedResources {
  readonly #env: Env;
  readonly #discovery: DiscoveryCache;
  readonly #informers: InformerFactory;
  readonly #handler: (of: Resource) => EventHandler<KubernetesObject>;
  readonly #watched = new Map<string, Watched>();

  constructor(
    env: Env,
    discovery: DiscoveryCache,
    informers: InformerFactory,
    handler: (of: Resource) => EventHandler<KubernetesObject>,
  ) {
    this.#env = env;
    this.#discovery = discovery;
    this.#informers = informers;
    this.#handler = handler;
  }

  /** A namespace's objects of one kind, or undefined if they cannot currently be listed. */
  async objects(kind: GroupResource, namespace: string, signal: AbortSignal): Promise<KubernetesObject[] | undefined> {
    const id = idOf(kind);
    let watched = this.#watched.get(id);
    if (!watched) {
      const resource = await this.#find(kind);
      if (!resource || signal.aborted) return undefined;
      watched = this.#watched.get(id) ?? this.#watch(resource, signal);
      this.#watched.set(id, watched);
    }
    const { informer } = watched;
    if (!informer.hasSynced()) {
      const giveUp = new AbortController();
      const waiting = sleep(this.#env.clock, syncTimeoutMs, AbortSignal.any([signal, giveUp.signal])).catch(() => {});
      await Promise.race([informer.synced(), waiting]);
      giveUp.abort();
    }
    return informer.hasSynced() ? informer.lister.list(namespace) : undefined;
  }

  /** Stops watching kinds whose IDs are not in `wanted`. */
  keep(wanted: ReadonlySet<string>): void {
    for (const id of [...this.#watched.keys()]) if (!wanted.has(id)) this.#drop(id);
  }

  /** Stops watching kinds that are no longer served as they were. */
  dropOutdated(): void {
    for (const [id, { resource }] of [...this.#watched]) if (this.#served(id) !== resource) this.#drop(id);
  }

  async #find(kind: GroupResource): Promise<Resource | undefined> {
    if (!isMeasured(kind)) await this.#discovery.refreshed();
    return this.#served(idOf(kind));
  }

  #served(id: string): Resource | undefined {
    return (
      measured.find((each) => idOf(each) === id) ??
      this.#discovery.resources.find(
        (each) => idOf(each) === id && each.namespaced && neededVerbs.every((verb) => each.verbs.includes(verb)),
      )
    );
  }

  #watch(resource: Resource, signal: AbortSignal): Watched {
    const metadataOnly = !isMeasured(resource);
    const followed = this.#informers.follow(resource, this.#handler(resource), metadataOnly, signal);
    return { resource, ...followed };
  }

  #drop(id: string): void {
    this.#watched.get(id)?.stop();
    this.#watched.delete(id);
  }
}
