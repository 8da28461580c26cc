// A controller's work queue: an ordered set of keys to reconcile. Upstream: client-go util/workqueue.
//
// Invariants: a key is queued at most once (dirty set). A key that is added during its reconcile (processing set) is
// queued again only when that is done, so no change is missed and no two workers hold one key. A key's causes
// accumulate until it is dequeued.

import type { Clock } from '../../../base/env/clock.ts';
import { Poll } from '../../../base/env/heartbeat.ts';
import type { Cause } from '../../../base/env/trace.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { causeOf, keyOf } from '../cache/keys.ts';
import type { KubernetesObject } from '../resources.ts';
import { defaultControllerRateLimiter, type RateLimiter } from './rate-limiter.ts';

export interface WorkItem {
  key: string;
  /** Why the key was added since it was last dequeued; at most the latest 32. */
  causes: Cause[];
}

export interface Requeue {
  requeueAfterMs?: number | undefined;
  /** Like `requeueAfterMs`, for a reconcile that is expected to change nothing: a heartbeat. */
  resyncAfterMs?: number | undefined;
}

export interface WorkQueueOptions {
  clock: Clock;
  rateLimiter?: RateLimiter;
}

interface Delay {
  /** In monotonic time. */
  at: number;
  timer: Poll;
  /** It was requested by `addAfter`, so no `requeue` makes it obsolete. */
  isAwaited: boolean;
}

const timerCause: Cause = { reason: 'timer' };
const maxCauses = 32;
/** Dequeued keys are dropped from the array once they exceed this number and fill more than half of it. */
const compactionThreshold = 1024;

export class WorkQueue {
  readonly #clock: Clock;
  readonly #rateLimiter: RateLimiter;
  readonly #order: string[] = [];
  readonly #dirty = new Map<string, Cause[]>();
  readonly #processing = new Set<string>();
  readonly #waiters: ((item: WorkItem | undefined) => void)[] = [];
  readonly #delayed = new Map<string, Delay>();
  #head = 0;
  #shuttingDown = false;

  constructor(options: WorkQueueOptions) {
    this.#clock = options.clock;
    this.#rateLimiter = options.rateLimiter ?? defaultControllerRateLimiter(options.clock);
  }

  /** The number of queued keys. */
  get length(): number {
    return this.#order.length - this.#head;
  }

  /** Marks a key as needing a reconcile, because of `cause`. */
  add(key: string, cause?: Cause): void {
    if (this.#shuttingDown) return;
    const causes = this.#dirty.get(key);
    if (causes) {
      if (cause) causes.push(cause);
      if (causes.length > maxCauses) causes.shift();
      return;
    }
    this.#dirty.set(key, cause ? [cause] : []);
    if (!this.#processing.has(key)) this.#enqueue(key);
  }

  /** Adds the object's key, with this revision as the cause. Usable as an event handler. */
  readonly addObject = (object: KubernetesObject): void => this.add(keyOf(object), causeOf(object));

  /** Adds after a delay. If a key has several delays, the earliest applies. */
  addAfter(key: string, milliseconds: number, cause = timerCause): void {
    this.#delay(key, milliseconds, cause);
    const waiting = this.#delayed.get(key);
    if (waiting && milliseconds > 0) waiting.isAwaited = true;
  }

  /** Sets what a key waits for now. A delay from an earlier call or a retry still ends, but as a heartbeat. */
  requeue(key: string, { requeueAfterMs, resyncAfterMs }: Requeue): void {
    const milliseconds = requeueAfterMs ?? resyncAfterMs;
    if (milliseconds !== undefined) this.#delay(key, milliseconds, timerCause);
    const waiting = this.#delayed.get(key);
    waiting?.timer.setPending(waiting.isAwaited || requeueAfterMs !== undefined);
  }

  #delay(key: string, milliseconds: number, cause: Cause): void {
    if (this.#shuttingDown) return;
    if (milliseconds <= 0) {
      this.add(key, cause);
      return;
    }
    const at = monotonic(this.#clock) + milliseconds;
    const waiting = this.#delayed.get(key);
    if (waiting && waiting.at <= at) {
      waiting.timer.setPending(true);
      return;
    }
    waiting?.timer.cancel();
    const timer = new Poll(this.#clock, () => {
      this.#delayed.delete(key);
      this.add(key, cause);
    });
    timer.setPending(true);
    timer.schedule(milliseconds);
    this.#delayed.set(key, { at, timer, isAwaited: waiting?.isAwaited ?? false });
  }

  /** Adds after the rate limiter's delay, for a key whose reconcile failed. */
  addRateLimited(key: string, cause: Cause = { reason: 'retry' }): void {
    this.#delay(key, this.#rateLimiter.when(key), cause);
  }

  /** Resets a key's backoff. Does not remove it from the queue. */
  forget(key: string): void {
    this.#rateLimiter.forget(key);
  }

  numRequeues(key: string): number {
    return this.#rateLimiter.numRequeues(key);
  }

  /** The next key, when there is one; undefined once the queue is shut down and empty. Call done with it afterwards. */
  get(): Promise<WorkItem | undefined> {
    const item = this.#take();
    if (item) return Promise.resolve(item);
    if (this.#shuttingDown) return Promise.resolve(undefined);
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /** Finishes a key's reconcile. If it was added meanwhile, it is queued again after the given delay in ms. */
  done(key: string, cooldownMs = 0): void {
    if (cooldownMs > 0 && !this.#shuttingDown) {
      this.#clock.after(cooldownMs, () => this.done(key));
      return;
    }
    if (!this.#processing.delete(key)) return;
    if (this.#dirty.has(key)) this.#enqueue(key);
  }

  /** Instead of `done`, for an item that was not reconciled: it is queued again after the delay, with its causes. */
  putBack({ key, causes }: WorkItem, milliseconds: number): void {
    this.#dirty.set(key, [...causes, ...(this.#dirty.get(key) ?? [])].slice(-maxCauses));
    this.done(key, milliseconds);
  }

  /** Rejects new keys. Workers still receive those already queued. Idempotent. */
  shutDown(): void {
    this.#shuttingDown = true;
    for (const { timer } of this.#delayed.values()) timer.cancel();
    this.#delayed.clear();
    for (const resolve of this.#waiters.splice(0)) resolve(undefined);
  }

  #enqueue(key: string): void {
    this.#order.push(key);
    const waiter = this.#waiters.shift();
    if (waiter) waiter(this.#take());
  }

  #take(): WorkItem | undefined {
    const key = this.#order[this.#head];
    if (key === undefined) return undefined;
    this.#head++;
    if (this.#head > compactionThreshold && this.#head * 2 > this.#order.length) {
      this.#order.splice(0, this.#head);
      this.#head = 0;
    }
    const causes = this.#dirty.get(key) ?? [];
    this.#dirty.delete(key);
    this.#processing.add(key);
    return { key, causes };
  }
}
