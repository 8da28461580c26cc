// A reactive list of objects, kept current by list and watch.
//
// Invariants: `now` is replaced in batched updates, never mutated; a 410 or a failed watch causes a relist; retries use
// wall-clock time, because the cluster may be paused.

import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { linesOf } from '../../base/lib/async/lines.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { type KubeObject, keyOf } from './kube.ts';
import { batchUpdate, pause } from './page-time.ts';

type Fetch = (path: string, init?: RequestInit) => Promise<Response>;
type IsRoutine = (before: KubeObject, after: KubeObject) => boolean;
type WatchEvent<T> = { type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR'; object: T };

/** How long a list may take to reach another API server before it counts as broken, in ms. */
const failoverTimeout = 5000;
const initialBackoffMs = 200;
const maxBackoffMs = 3000;
const emptyWatchDelayMs = 500;

export class LiveList<T extends KubeObject> {
  /** The current objects, by "namespace/name". */
  now = $state.raw<ReadonlyMap<string, T>>(new Map());
  /** The objects at the rewound time, if any. */
  past = $state.raw<ReadonlyMap<string, T> | undefined>();
  state = $state<'closed' | 'loading' | 'live' | 'broken'>('closed');
  error = $state('');
  /** Whether `now` holds a response, so that an absent object is known not to exist. */
  loaded = $state(false);
  readonly path: string;
  readonly #kind: { apiVersion: string; kind: string };
  readonly #subscribers = new Set<() => void>();
  #next = new Map<string, T>();
  readonly #isRoutine: IsRoutine | undefined;
  #isBehind = false;
  #hasListed = false;
  #abort: AbortController | undefined;

  /** `isRoutine`: whether a change may wait for the next `catchUp`. */
  constructor(path: string, apiVersion: string, kind: string, isRoutine?: IsRoutine) {
    this.#isRoutine = isRoutine;
    this.path = path;
    this.#kind = { apiVersion, kind };
  }

  /** The displayed objects, by "namespace/name". */
  get items(): ReadonlyMap<string, T> {
    return this.past ?? this.now;
  }

  /** The displayed objects, sorted. */
  get all(): T[] {
    return inOrder(this.items);
  }

  /** The current objects, sorted. */
  get allNow(): T[] {
    return inOrder(this.now);
  }

  get(namespace: string | undefined, name: string): T | undefined {
    return this.items.get(namespace ? `${namespace}/${name}` : name);
  }

  /** Calls back after each change of `now`, outside Svelte's tracking. */
  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  /** Follows the list over `fetch` until `close`. */
  open(fetch: Fetch): void {
    this.close();
    const abort = new AbortController();
    this.#abort = abort;
    this.state = 'loading';
    this.#hasListed = false;
    void this.#follow(fetch, abort.signal);
  }

  /** Publishes deferred routine changes. */
  catchUp(): void {
    if (this.#isBehind) this.#publish();
  }

  close(): void {
    this.#abort?.abort();
    this.#abort = undefined;
    this.state = 'closed';
  }

  clear(): void {
    this.now = this.#next = new Map();
    this.loaded = false;
  }

  async #follow(fetch: Fetch, signal: AbortSignal): Promise<void> {
    let wait = initialBackoffMs;
    let cancelTimeout = () => {};
    const markBroken = () => {
      if (this.#hasListed && !signal.aborted) this.state = 'broken';
    };
    while (!signal.aborted) {
      let listed = false;
      try {
        let resourceVersion = await this.#list(fetch, signal).finally(cancelTimeout);
        listed = true;
        wait = initialBackoffMs;
        while (!signal.aborted) resourceVersion = await this.#watch(fetch, resourceVersion, signal);
      } catch (error) {
        if (signal.aborted) return;
        this.error = messageOf(error);
        // A TypeError is a lost connection.
        if (listed && error instanceof TypeError) cancelTimeout = dilatedClock.after(failoverTimeout, markBroken);
        else if (!(error instanceof Expired)) markBroken();
        await pause(wait);
        wait = Math.min(wait * 2, maxBackoffMs);
      }
    }
  }

  async #list(fetch: Fetch, signal: AbortSignal): Promise<string> {
    const { items, resourceVersion } = await this.read(fetch, signal);
    this.#next = items;
    batchUpdate(this.#publish);
    this.#hasListed = true;
    this.state = 'live';
    this.error = '';
    return resourceVersion;
  }

  /** Sends one list request. */
  async read(fetch: Fetch, signal?: AbortSignal): Promise<{ items: Map<string, T>; resourceVersion: string }> {
    const response = await fetch(this.path, signal ? { signal } : {});
    const list = (await response.json()) as { items?: T[]; metadata?: { resourceVersion?: string }; message?: string };
    if (response.status === 410) throw new Expired(list.message);
    if (!response.ok) throw new Error(list.message ?? `the server responded with ${response.status}`);
    const items = new Map((list.items ?? []).map((item) => [keyOf(item), { ...this.#kind, ...item }]));
    return { items, resourceVersion: list.metadata?.resourceVersion ?? '0' };
  }

  async #watch(fetch: Fetch, resourceVersion: string, signal: AbortSignal): Promise<string> {
    const query = `watch=1&allowWatchBookmarks=true&resourceVersion=${encodeURIComponent(resourceVersion)}`;
    const response = await fetch(`${this.path}${this.path.includes('?') ? '&' : '?'}${query}`, { signal });
    if (response.status === 410) throw new Expired();
    if (!response.ok || !response.body) throw new Error(`the watch request failed with status ${response.status}`);
    let latest = resourceVersion;
    let events = 0;
    for await (const line of linesOf(response.body)) {
      const event = JSON.parse(line) as WatchEvent<T>;
      events++;
      if (event.type === 'ERROR') throw new Expired();
      latest = event.object.metadata.resourceVersion ?? latest;
      if (event.type === 'BOOKMARK') continue;
      const key = keyOf(event.object);
      const before = event.type === 'MODIFIED' ? this.#next.get(key) : undefined;
      if (event.type === 'DELETED') this.#next.delete(key);
      else this.#next.set(key, event.object);
      if (before && this.#isRoutine?.(before, event.object)) this.#isBehind = true;
      else batchUpdate(this.#publish);
    }
    // Avoid a busy loop if the server closes the watch immediately.
    if (events === 0) await pause(emptyWatchDelayMs);
    return latest;
  }

  readonly #publish = () => {
    this.#isBehind = false;
    this.now = new Map(this.#next);
    this.loaded = true;
    for (const subscriber of this.#subscribers) subscriber();
  };
}

const inOrder = <T extends KubeObject>(items: ReadonlyMap<string, T>): T[] =>
  [...items.keys()].sort().map((key) => items.get(key) as T);

/** The requested resourceVersion has been compacted. */
export class Expired extends Error {}
