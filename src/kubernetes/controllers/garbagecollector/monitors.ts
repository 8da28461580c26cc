// Watches every deletable resource. Upstream: pkg/controller/garbagecollector GraphBuilder monitors and
// GarbageCollector.Sync.
// Invariants: existing shared informers are reused; other resources get metadata-only watches.

import type { Clock } from '../../../base/env/clock.ts';
import {
  type DiscoveredResource,
  type EventHandler,
  groupResource,
  type InformerFactory,
  type KubernetesObject,
  type Resource,
} from '../../client/index.ts';

/** After this time, a resource that cannot be listed no longer delays the collection of the others. */
const syncTimeoutMs = 30_000;
const metadataOnly = true;
// Events are numerous and have no owners or dependents (--ignored-resources).
const ignored = new Set(['events', 'events.events.k8s.io']);

interface Monitor {
  /** Resolves when the informer has synced, timed out or stopped. */
  ready: Promise<void>;
  stop(): void;
}

const isMonitored = (resource: DiscoveredResource) =>
  ['delete', 'list', 'watch'].every((verb) => resource.verbs.includes(verb)) && !ignored.has(groupResource(resource));

export class Monitors {
  readonly #clock: Clock;
  readonly #informers: InformerFactory;
  readonly #handler: (resource: Resource) => EventHandler<KubernetesObject>;
  readonly #monitors = new Map<DiscoveredResource, Monitor>();

  constructor(
    clock: Clock,
    informers: InformerFactory,
    handler: (resource: Resource) => EventHandler<KubernetesObject>,
  ) {
    this.#clock = clock;
    this.#informers = informers;
    this.#handler = handler;
  }

  /** Resolves once every current monitor is ready. */
  async synced(): Promise<void> {
    await Promise.all([...this.#monitors.values()].map(({ ready }) => ready));
  }

  /** Watches exactly the deletable ones of these resources. */
  follow(resources: readonly DiscoveredResource[], signal: AbortSignal): void {
    const wanted = new Set(resources.filter(isMonitored));
    for (const [resource, { stop }] of this.#monitors) {
      if (wanted.has(resource)) continue;
      stop();
      this.#monitors.delete(resource);
    }
    for (const resource of wanted) {
      if (!this.#monitors.has(resource)) this.#monitors.set(resource, this.#start(resource, signal));
    }
  }

  #start(resource: Resource, signal: AbortSignal): Monitor {
    const { informer, stop } = this.#informers.follow(resource, this.#handler(resource), metadataOnly, signal);
    let resolve!: () => void;
    const ready = new Promise<void>((settle) => (resolve = settle));
    void ready.then(this.#clock.after(syncTimeoutMs, resolve));
    void informer.synced().then(resolve);
    return {
      ready,
      stop() {
        stop();
        resolve();
      },
    };
  }
}
