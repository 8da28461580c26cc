// Triggers garbage collection. Otherwise each of the page's dozen threads grows its heap to several times the live
// data.
//
// There is no API for this, but a large allocation triggers a collection, and untouched memory is free. It is released
// immediately, or V8 would count it as live and raise the next threshold.

import { realNow } from './scaled-clock.ts';

/** Real ms over which `enough` work decays to nothing, so that an idle cluster's heartbeats do not add up. */
const decay = 50_000;
/** Real ms after which any work is enough: the threads of an idle cluster produce 15 MiB of garbage a minute. */
const maxInterval = 120_000;
/**
 * Minimum real ms between work and collection. Jitter of up to the same again keeps threads from collecting together.
 */
const delay = 10_000;
/** Real ms before a collection that `collectGarbageSoon` requests. */
const shortDelay = 1000;

/**
 * Bytes to allocate. About three times the live heap is needed, which cannot be measured, so this grows until it works.
 */
const allocation = { min: 128 << 20, max: 1024 << 20 };
/** Real ms to wait for a collection to finish. */
const collectionTimeout = 2000;

/** Detects a major collection. It is kept between collections, since minor ones free young objects too. */
let sentinel = {};
const sentinels = new FinalizationRegistry<() => void>((callback) => callback());

export function collectGarbage(): void {
  let next: ReturnType<typeof setTimeout> | undefined;
  sentinels.register(sentinel, () => clearTimeout(next));
  sentinel = {};
  const allocate = (bytes: number) => {
    try {
      new ArrayBuffer(bytes).transfer(0);
    } catch {
      return; // out of memory, which has triggered a collection, or `transfer` is unsupported
    }
    if (bytes < allocation.max) next = setTimeout(allocate, collectionTimeout, 2 * bytes);
  };
  allocate(allocation.min);
}

/** Delayed, because a collection that starts during the work treats its garbage as live. */
export function collectGarbageSoon(): void {
  setTimeout(collectGarbage, shortDelay);
}

/**
 * Returns a function that counts work, in any unit, and collects after `enough` of it, and after start-up. A collection
 * takes 30 to 100 ms, which an idle thread should rarely spend.
 */
export function collectGarbageAfterWork(enough: number): (work: number) => void {
  let done = enough;
  let countedAt: number | undefined;
  let isScheduled = false;
  let collectedAt = realNow();
  const collect = () => {
    done = 0;
    isScheduled = false;
    collectedAt = realNow();
    collectGarbage();
  };
  return (work) => {
    const now = realNow();
    const elapsed = now - (countedAt ?? now);
    const decayed = (enough * elapsed) / decay;
    done = Math.max(0, done - decayed) + work;
    countedAt = now;
    const canWait = done < enough && now - collectedAt < maxInterval;
    if (isScheduled || canWait) return;
    isScheduled = true;
    setTimeout(collect, delay * (1 + Math.random()));
  };
}
