// The resources that the server serves, kept current for all controllers of a process. Upstream's controllers each poll
// discovery every 30 s. This cache also refreshes it whenever a CRD or an APIService changes.
//
// Invariant: the API server that answers discovery may lag behind the one that serves the watches, so a result that
// lacks an established CRD or an available APIService is refreshed again, with backoff.

import { type Cancel, type Clock, sleep } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { InformerFactory } from '../cache/informer-factory.ts';
import { findCondition } from '../conditions.ts';
import { apiServices, customResourceDefinitions, groupResource } from '../resources.ts';
import type { RestClient } from '../rest/rest-client.ts';
import { type DiscoveredResource, discoverResources } from './discovery.ts';

/** An extension API server can change its resources while its APIService stays the same. */
const periodMs = 30_000;
const firstRetryMs = 100;

/** Called after each change, with the resources that are new or differ. */
type Listener = (added: readonly DiscoveredResource[]) => void;

export class DiscoveryCache {
  /** Empty until the first refresh. A resource that has not changed remains the same object. */
  resources: readonly DiscoveredResource[] = [];
  readonly #clock: Clock;
  readonly #client: RestClient;
  readonly #definitions;
  readonly #apiServices;
  readonly #listeners = new Set<Listener>();
  /** How many changes the watches have reported, counting the start, and how many of them `resources` reflects. */
  #changes = 1;
  #reflected = 0;
  #waiters: { changes: number; resolve(): void }[] = [];
  #wake = () => {};

  constructor(clock: Clock, client: RestClient, informers: InformerFactory) {
    this.#clock = clock;
    this.#client = client;
    this.#definitions = informers.of(customResourceDefinitions);
    this.#apiServices = informers.of(apiServices);
    this.#definitions.addHandler({
      onAddOrUpdate: ({ status }) => {
        if (isTrue(status?.conditions, 'Established')) this.#request();
      },
      onDelete: ({ metadata }) => {
        // Published at once, so that listeners notice a CRD that is recreated before the next refresh.
        this.#publish(this.resources.filter((each) => groupResource(each) !== metadata.name));
        this.#request();
      },
    });
    this.#apiServices.addHandler({
      onAnyEvent: ({ spec }) => {
        if (spec?.service) this.#request();
      },
    });
  }

  subscribe(listener: Listener): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves once discovery has been read since the last known change, or when the cache stops. */
  async refreshed(): Promise<void> {
    const changes = this.#changes;
    if (changes > this.#reflected) await new Promise<void>((resolve) => this.#waiters.push({ changes, resolve }));
  }

  /** Follows discovery until the signal aborts. */
  async run(signal: AbortSignal, onError: (error: unknown) => void): Promise<void> {
    let retryMs = firstRetryMs;
    while (!signal.aborted) {
      const changes = this.#changes;
      let isCurrent = false;
      try {
        this.#publish((await discoverResources(this.#client, { signal })).resources);
        this.#release(changes);
        isCurrent = this.#hasAllExtensions();
      } catch (error) {
        if (!signal.aborted) onError(error);
      }
      if (this.#changes > changes) continue;
      const changed = new AbortController();
      this.#wake = () => changed.abort();
      const clock = isCurrent ? heartbeatClock(this.#clock) : this.#clock;
      await sleep(clock, isCurrent ? periodMs : retryMs, AbortSignal.any([signal, changed.signal])).catch(() => {});
      retryMs = isCurrent ? firstRetryMs : Math.min(retryMs * 2, periodMs);
    }
    this.#release(Infinity);
  }

  #release(reflected: number): void {
    this.#reflected = reflected;
    for (const { changes, resolve } of this.#waiters) if (changes <= reflected) resolve();
    this.#waiters = this.#waiters.filter(({ changes }) => changes > reflected);
  }

  #request(): void {
    this.#changes++;
    this.#wake();
  }

  #publish(discovered: readonly DiscoveredResource[]): void {
    const before = new Map(this.resources.map((each) => [groupResource(each), each]));
    const added = new Set(discovered.filter((each) => !deepEqual(each, before.get(groupResource(each)))));
    if (added.size === 0 && discovered.length === before.size) return;
    this.resources = discovered.map((each) => (added.has(each) ? each : (before.get(groupResource(each)) ?? each)));
    for (const listener of this.#listeners) listener([...added]);
  }

  #hasAllExtensions(): boolean {
    const names = new Set(this.resources.map(groupResource));
    const groups = new Set(this.resources.map(({ group }) => group));
    const lacksDefinition = this.#definitions.lister
      .list()
      .filter(
        ({ spec, status }) => isTrue(status?.conditions, 'Established') && spec.versions.some(({ served }) => served),
      )
      .some(({ metadata }) => !names.has(metadata.name));
    const lacksGroup = this.#apiServices.lister
      .list()
      .filter(({ spec, status }) => spec?.service && isTrue(status?.conditions, 'Available'))
      .some(({ spec }) => !groups.has(spec?.group ?? ''));
    return !lacksDefinition && !lacksGroup;
  }
}

const isTrue = (conditions: { type: string; status: string }[] | undefined, type: string) =>
  findCondition(conditions, type)?.status === 'True';
