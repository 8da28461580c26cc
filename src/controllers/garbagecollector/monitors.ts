// Watches every deletable resource. Upstream: pkg/controller/garbagecollector GraphBuilder monitors and
// GarbageCollector.Sync.
// Invariants: discovery is refreshed every 30 s to follow added and removed CRDs; existing shared informers are reused;
// other resources get metadata-only watches.

import {
  apiVersionOf,
  type DiscoveredResource,
  discoverResources,
  type EventHandler,
  groupResource,
  type InformerFactory,
  type KubernetesObject,
  type Resource,
  type RestClient,
} from '../../client/index.ts';
import { sleep } from '../../env/clock.ts';
import type { Env } from '../../env/env.ts';

const rediscoverMs = 30_000;
const firstDiscoveryRetryMs = 1000;
const metadataOnly = true;
// Events are numerous and have no owners or dependents (--ignored-resources).
const ignored = new Set(['events', 'events.events.k8s.io']);

interface Monitor {
  informer: { hasSynced(): boolean };
  stop(): void;
}

export class Monitors {
  /** The latest discovery result, including unwatched resources. */
  resources: readonly DiscoveredResource[] = [];
  readonly #env: Env;
  readonly #client: RestClient;
  readonly #informers: InformerFactory;
  readonly #handler: (resource: Resource) => EventHandler<KubernetesObject>;
  readonly #monitors = new Map<string, Monitor>();

  constructor(
    env: Env,
    client: RestClient,
    informers: InformerFactory,
    handler: (resource: Resource) => EventHandler<KubernetesObject>,
  ) {
    this.#env = env;
    this.#client = client;
    this.#informers = informers;
    this.#handler = handler;
  }

  /** Whether there is at least one monitor and all have synced. */
  hasSynced(): boolean {
    return this.#monitors.size > 0 && [...this.#monitors.values()].every(({ informer }) => informer.hasSynced());
  }

  /** Follows discovery until the signal aborts. */
  async run(signal: AbortSignal, onError: (error: unknown) => void): Promise<void> {
    while (!signal.aborted) {
      let delayMs = rediscoverMs;
      try {
        const { resources } = await discoverResources(this.#client, { signal });
        this.#follow(resources, signal);
      } catch (error) {
        if (signal.aborted) break;
        onError(error);
        delayMs = this.resources.length === 0 ? firstDiscoveryRetryMs : rediscoverMs;
      }
      await sleep(this.#env.clock, delayMs, signal).catch(() => {});
    }
    for (const { stop } of this.#monitors.values()) stop();
  }

  #follow(resources: readonly DiscoveredResource[], signal: AbortSignal): void {
    this.resources = resources;
    const wanted = new Map<string, DiscoveredResource>();
    for (const resource of resources) {
      const deletable = ['delete', 'list', 'watch'].every((verb) => resource.verbs.includes(verb));
      if (deletable && !ignored.has(groupResource(resource)))
        wanted.set(`${apiVersionOf(resource)} ${resource.resource}`, resource);
    }
    for (const [id, { stop }] of this.#monitors) {
      if (wanted.has(id)) continue;
      stop();
      this.#monitors.delete(id);
    }
    for (const [id, resource] of wanted) {
      if (!this.#monitors.has(id))
        this.#monitors.set(id, this.#informers.follow(resource, this.#handler(resource), metadataOnly, signal));
    }
  }
}
