// Wall-clock time for the UI, and its only use of global timers. It keeps running while the cluster is paused, so
// cluster code must not use it.

import { hasFewCores } from './few-cores.ts';

/** Wall-clock milliseconds since the Unix epoch. */
export function pageNow(): number {
  // biome-ignore lint/plugin: the UI uses wall-clock time
  return Date.now();
}

/** Calls back once after `milliseconds`; returns a function that cancels it. */
export function later(milliseconds: number, callback: () => void): () => void {
  // biome-ignore lint/plugin: the UI uses wall-clock time
  const timer = setTimeout(callback, milliseconds);
  return () => clearTimeout(timer);
}

let isSuspended = false;

/** While suspended, `repeat` skips its calls. */
export function suspendRepeats(suspended: boolean): void {
  isSuspended = suspended;
}

/** Calls back every `milliseconds` until cancelled. */
export function repeat(milliseconds: number, callback: () => void): () => void {
  // biome-ignore lint/plugin: the UI uses wall-clock time
  const timer = setInterval(() => {
    if (!isSuspended) callback();
  }, milliseconds);
  return () => clearInterval(timer);
}

/** A leaky bucket of trace events. Starting a pod records about 40, so it takes some 15 pods at once to be busy. */
const bucket = { busy: 600, full: 750, msPerEvent: 10 };
let emptyAt = 0;
const backlog = () => Math.max(0, emptyAt - pageNow()) / bucket.msPerEvent;

export function countTraceEvents(count: number): void {
  emptyAt = pageNow() + Math.min(backlog() + count, bucket.full) * bucket.msPerEvent;
}

/** Whether the page should draw less, to leave a small machine's CPU to a busy cluster. */
export const isThrottled = (): boolean => backlog() > bucket.busy && hasFewCores();

/** Batching delay in ms: after an idle period, during continuous updates, and while throttled. */
const batchDelay = { first: 30, further: hasFewCores() ? 200 : 120, throttled: 500 };
const pendingUpdates = new Set<() => void>();
let isFlushScheduled = false;

/**
 * Batches and deduplicates UI updates to save layouts and paints. Avoids requestAnimationFrame, which would force a
 * frame even for an invisible change such as a Lease renewal.
 */
export function batchUpdate(show: () => void): void {
  pendingUpdates.add(show);
  if (!isFlushScheduled) later(batchDelay.first, flushUpdates);
  isFlushScheduled = true;
}

function flushUpdates(): void {
  const due = [...pendingUpdates];
  pendingUpdates.clear();
  isFlushScheduled = due.length > 0;
  if (isFlushScheduled) later(isThrottled() ? batchDelay.throttled : batchDelay.further, flushUpdates);
  // Each update runs in its own microtask, so that one that throws does not stop the others.
  for (const show of due) queueMicrotask(show);
}

/** Resolves after `milliseconds`. */
export function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => later(milliseconds, resolve));
}

/** A function that runs `action` once it has not been called for `milliseconds`; `flush` runs a waiting one at once. */
export function debounced(milliseconds: number, action: () => void): (() => void) & { flush(): void } {
  let cancel: (() => void) | undefined;
  const run = () => {
    cancel = undefined;
    action();
  };
  const call = () => {
    cancel?.();
    cancel = later(milliseconds, run);
  };
  return Object.assign(call, {
    flush() {
      if (!cancel) return;
      cancel();
      run();
    },
  });
}
