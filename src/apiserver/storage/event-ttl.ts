// Deletes Events an hour after their last write (--event-ttl). Upstream uses etcd leases, but etcd's clock is never
// fast-forwarded here, so the current revision is sampled every minute instead.
//
// Invariants: an update resets the TTL. So does a server restart, just as an etcd restart renews leases.

import { sleep } from '../../env/clock.ts';
import { monotonic } from '../../lib/async/date-steps.ts';
import type { Store } from './store.ts';

const prefix = '/registry/events/';
const timeToLiveMs = 3_600_000;
const sampleIntervalMs = 60_000;
/** Maximum concurrent deletions. */
const batchSize = 64;

/** Deletes expired Events until stopped. Failures are retried in the next interval. */
export function expireEvents(store: Store): { stop(): void } {
  const stopped = new AbortController();
  void run(store, stopped.signal);
  return { stop: () => stopped.abort() };
}

async function run(store: Store, signal: AbortSignal): Promise<void> {
  const { clock, cache } = store;
  const samples: { time: number; revision: number }[] = [];
  while (!signal.aborted) {
    samples.push({ time: monotonic(clock), revision: cache.revision });
    const lastExpiredIndex = samples.findLastIndex(({ time }) => time <= monotonic(clock) - timeToLiveMs);
    const last = samples.splice(0, lastExpiredIndex + 1).at(-1);
    if (last) await deleteUpTo(store, last.revision, signal).catch(() => {});
    await sleep(clock, sampleIntervalMs, signal).catch(() => {});
  }
}

async function deleteUpTo(store: Store, revision: number, signal: AbortSignal): Promise<void> {
  const old = [...store.cache.collection(prefix).entries.values()].filter((entry) => entry.revision <= revision);
  for (let at = 0; at < old.length && !signal.aborted; at += batchSize)
    await Promise.all(old.slice(at, at + batchSize).map((entry) => store.delete(entry)));
}
