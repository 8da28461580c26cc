// Keeps a sink in sync with one resource: lists once, then watches. Upstream: client-go tools/cache Reflector.
//
// Invariants: the sink gets a replace before any apply. A watch resumes from the last resourceVersion (including
// bookmarks), so no event is missed or applied twice; a 410 causes a relist. Failures are retried with jittered backoff
// until the signal aborts.

import { type Clock, every, sleep } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { type Random, randomInt } from '../../../base/env/random.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { storageGenerationHeader } from '../../api/endpoints/storage-prefix.ts';
import { newExpired } from '../../api/status.ts';
import type { KubernetesObject, Resource } from '../resources.ts';
import { Backoff } from '../rest/backoff.ts';
import { ApiError, isExpired, isTooLargeResourceVersion } from '../rest/errors.ts';
import type { ListOptions, RestClient } from '../rest/rest-client.ts';
import type { WatchEvent } from '../rest/watch-stream.ts';

/** Receives the changes. A returned promise is awaited before the next event. */
interface ReflectorSink<T extends KubernetesObject> {
  replace(items: T[], resourceVersion: string): Promise<void> | undefined;
  apply(event: WatchEvent<T>): Promise<void> | undefined;
}

export interface ReflectorOptions<T extends KubernetesObject> {
  client: RestClient;
  resource: Resource<T>;
  /** '' or absent: all. */
  namespace?: string;
  labelSelector?: string;
  fieldSelector?: string;
  /** Caches only metadata. */
  metadataOnly?: boolean;
  clock: Clock;
  random: Random;
  sink: ReflectorSink<T>;
  /** Called for every failed list or watch, before the backoff. */
  onError?: (error: unknown) => void;
  /** Default 30,000. Jitter can double it. */
  maxBackoffMs?: number | undefined;
  /** The first list is a consistent read, so that a restart cannot lead to an older view. */
  startsConsistent?: boolean | undefined;
}

// Watches time out after 5 to 10 minutes, which spreads them over the API servers (client-go minWatchTimeout).
const minWatchTimeoutSeconds = 300;
// A watch that ended this soon without an event counts as a failure.
const veryShortWatchMs = 1000;
// A watch that is silent for this long is restarted. Bookmarks arrive about once a minute.
const idleTimeoutMs = 120_000;

export class Reflector<T extends KubernetesObject> {
  readonly #options: ReflectorOptions<T>;
  readonly #backoff: Backoff;
  #resourceVersion = '';
  /** The resourceVersion of the next list: '0' accepts any cached state, and '' requires the latest. */
  #listAsOf: string | undefined;
  #storageGeneration: string | null = null;

  constructor(options: ReflectorOptions<T>) {
    this.#options = options;
    this.#listAsOf = options.startsConsistent ? '' : '0';
    this.#backoff = new Backoff(options.clock, options.random, {
      initialMs: 800,
      maxMs: options.maxBackoffMs ?? 30_000,
      factor: 2,
      jitter: 1,
      resetAfterMs: 120_000,
    });
  }

  /** The revision that the sink is synced to; '' before the first list. */
  get lastSyncResourceVersion(): string {
    return this.#resourceVersion;
  }

  /** Lists and watches until the signal aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    let listed = false;
    while (!signal.aborted) {
      try {
        if (!listed) await this.#list(signal);
        listed = true;
        await this.#watch(signal);
      } catch (error) {
        if (signal.aborted) return;
        this.#options.onError?.(error);
        if (error instanceof ApiError) listed = !this.#mustRelist(error, listed);
        await sleep(this.#options.clock, this.#backoff.next(), signal).catch(() => {});
      }
    }
  }

  /** Whether the next round starts with a list. Also resets `#listAsOf` if the server cannot serve that revision. */
  #mustRelist(error: ApiError, listed: boolean): boolean {
    if (isExpired(error) || isTooLargeResourceVersion(error)) {
      this.#listAsOf = '';
      return true;
    }
    return !listed || error.code === 500;
  }

  async #list(signal: AbortSignal): Promise<void> {
    const { client, resource, namespace, sink } = this.#options;
    const list = await client.list(resource, namespace, {
      ...this.#selectors(),
      resourceVersion: this.#listAsOf,
      signal,
    });
    if (signal.aborted) return;
    this.#storageGeneration = null;
    const resourceVersion = list.metadata.resourceVersion ?? '';
    const held = sink.replace(list.items, resourceVersion);
    if (held) await held;
    this.#resourceVersion = resourceVersion;
    // A relist may use any server that has reached this revision, so the cache never goes back in time.
    this.#listAsOf = resourceVersion;
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { client, random, resource, namespace, sink } = this.#options;
    const clock = heartbeatClock(this.#options.clock);
    const ended = new AbortController();
    const either = AbortSignal.any([signal, ended.signal]);
    const startedAt = monotonic(clock);
    let lastEventAt = startedAt;
    let holding = false;
    let isOpen = false;
    let events = 0;
    const stopGuard = every(clock, idleTimeoutMs / 2, () => {
      if (!holding && monotonic(clock) - lastEventAt >= idleTimeoutMs)
        ended.abort(new Error('watch was silent for too long'));
    });
    try {
      const stream = client.watch(resource, namespace, {
        ...this.#selectors(),
        resourceVersion: this.#resourceVersion,
        allowWatchBookmarks: true,
        timeoutSeconds: minWatchTimeoutSeconds + randomInt(random, minWatchTimeoutSeconds),
        signal: either,
        onHeaders: (headers) => {
          isOpen = true;
          const previous = this.#storageGeneration;
          this.#storageGeneration = headers.get(storageGenerationHeader);
          if (previous === null || previous === this.#storageGeneration) return;
          ended.abort();
          throw newExpired("etcd's data has been replaced");
        },
      });
      for await (const event of stream) {
        if (signal.aborted) return;
        events++;
        const held = event.type === 'BOOKMARK' ? undefined : sink.apply(event);
        if (held) {
          holding = true;
          await held;
          holding = false;
        }
        lastEventAt = monotonic(clock);
        this.#resourceVersion = event.object.metadata.resourceVersion ?? this.#resourceVersion;
        this.#listAsOf = this.#resourceVersion;
      }
    } catch (error) {
      // As in client-go, a lost connection is no reason to back off: another API server may be up.
      const wasHealthy = isOpen && monotonic(clock) - startedAt >= veryShortWatchMs;
      if (!wasHealthy || !(error instanceof TypeError)) throw error;
    } finally {
      stopGuard();
    }
    if (!signal.aborted && events === 0 && monotonic(clock) - startedAt < veryShortWatchMs) {
      throw new Error('very short watch: it ended without an event');
    }
  }

  #selectors(): ListOptions {
    const { labelSelector, fieldSelector, metadataOnly } = this.#options;
    return { labelSelector, fieldSelector, metadataOnly };
  }
}
