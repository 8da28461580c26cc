// Informers for exactly the kinds that some quota limits. Upstream: pkg/controller/resourcequota QuotaMonitor.
// Invariants: existing shared informers are reused; kinds that only need an object count get metadata-only watches; a
// watch stops when no quota names its kind or the kind is no longer served.

import type { GroupResource } from '../../api/status.ts';
import {
  apiVersionOf,
  type DiscoveredResource,
  discoverResources,
  type EventHandler,
  type InformerFactory,
  type KubernetesObject,
  persistentVolumeClaims,
  pods,
  type Resource,
  type RestClient,
  resourceClaims,
  type SharedInformer,
  services,
} from '../../client/index.ts';
import { sleep } from '../../env/clock.ts';
import type { Env } from '../../env/env.ts';
import type { TraceContext } from '../../env/trace.ts';
import { monotonic } from '../../lib/async/date-steps.ts';

// Sync timeout, so that one failing list does not block counting the other kinds.
const syncTimeoutMs = 10_000;
const rediscoverMs = 30_000;
// Kinds whose usage depends on the objects' contents, not only on their count.
const measured: readonly Resource[] = [pods, services, persistentVolumeClaims, resourceClaims];

interface Watched {
  apiVersion: string;
  informer: SharedInformer<KubernetesObject>;
  stop(): void;
}

/** Whether a quota can limit the contents of this kind's objects (such as CPU requests), as well as their number. */
export const isMeasured = (of: GroupResource): boolean => measured.some((each) => idOf(each) === idOf(of));

export const idOf = ({ group, resource }: GroupResource): string => `${resource}.${group}`;

export class CountedResources {
  readonly #env: Env;
  readonly #client: RestClient;
  readonly #informers: InformerFactory;
  readonly #handler: (of: Resource) => EventHandler<KubernetesObject>;
  readonly #watched = new Map<string, Watched>();
  #served: readonly DiscoveredResource[] = [];
  #discoveredAt = Number.NEGATIVE_INFINITY;

  constructor(
    env: Env,
    client: RestClient,
    informers: InformerFactory,
    handler: (of: Resource) => EventHandler<KubernetesObject>,
  ) {
    this.#env = env;
    this.#client = client;
    this.#informers = informers;
    this.#handler = handler;
  }

  /** A namespace's objects of one kind, or undefined if they cannot currently be listed. */
  async objects(
    kind: GroupResource,
    namespace: string,
    signal: AbortSignal,
    trace: TraceContext,
  ): Promise<KubernetesObject[] | undefined> {
    const id = idOf(kind);
    let watched = this.#watched.get(id);
    if (!watched) {
      const resource = await this.#find(kind, trace);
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

  /** Refreshes discovery, and stops watching kinds that are no longer served at the same version. */
  async rediscover(signal: AbortSignal): Promise<void> {
    await this.#discover({ signal });
    for (const [id, { apiVersion }] of [...this.#watched]) {
      const served = this.#served.find((each) => idOf(each) === id);
      if (!served || apiVersionOf(served) !== apiVersion) this.#drop(id);
    }
  }

  async #find(kind: GroupResource, trace: TraceContext): Promise<Resource | undefined> {
    const id = idOf(kind);
    const found = () => measured.find((each) => idOf(each) === id) ?? this.#served.find((each) => idOf(each) === id);
    if (!found() && monotonic(this.#env.clock) - this.#discoveredAt >= rediscoverMs) await this.#discover({ trace });
    return found();
  }

  async #discover(options: { signal?: AbortSignal; trace?: TraceContext }): Promise<void> {
    const { resources } = await discoverResources(this.#client, options);
    const needed = ['create', 'list', 'watch', 'delete'];
    this.#served = resources.filter(
      ({ namespaced, verbs }) => namespaced && needed.every((verb) => verbs.includes(verb)),
    );
    this.#discoveredAt = monotonic(this.#env.clock);
  }

  #watch(resource: Resource, signal: AbortSignal): Watched {
    const metadataOnly = !isMeasured(resource);
    const followed = this.#informers.follow(resource, this.#handler(resource), metadataOnly, signal);
    return { apiVersion: apiVersionOf(resource), ...followed };
  }

  #drop(id: string): void {
    this.#watched.get(id)?.stop();
    this.#watched.delete(id);
  }
}
