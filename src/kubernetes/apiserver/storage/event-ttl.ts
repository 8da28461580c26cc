// Deletes Events an hour after their last write (--event-ttl). Upstream uses etcd leases, but etcd's clock is never
// fast-forwarded here, so the current revision is sampled every minute instead.
//
// Unlike upstream, it also deletes the oldest beyond a maximum, because a loop of controllers writes Events without end.
//
// Invariants: an update resets the TTL. So does a server restart, just as an etcd restart renews leases.

import { Poll } from '../../../base/env/heartbeat.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Store } from './store.ts';

const prefix = '/registry/events/';
const timeToLiveMs = 3_600_000;
const sampleIntervalMs = 60_000;
const minRetained = 5000;
const retainedPerPod = 10;
/** Maximum concurrent deletions. */
const batchSize = 64;

/** Deletes expired Events until stopped. Failures are retried in the next interval. */
export function expireEvents(store: Store): { stop(): void } {
  const { clock, cache } = store;
  const stopped = new AbortController();
  const samples: { time: number; revision: number }[] = [];
  const poll = new Poll(clock, () => void sample());
  let dueAt = monotonic(clock);

  async function sample(): Promise<void> {
    // If it fell due during a skip, the revision has not changed since.
    samples.push({ time: dueAt, revision: cache.revision });
    const lastExpiredIndex = samples.findLastIndex(({ time }) => time <= monotonic(clock) - timeToLiveMs);
    const last = samples.splice(0, lastExpiredIndex + 1).at(-1);
    const revision = Math.max(last?.revision ?? 0, newestExcess(store));
    if (revision > 0) await deleteUpTo(store, revision, stopped.signal).catch(() => {});
    dueAt = monotonic(clock) + sampleIntervalMs;
    if (!stopped.signal.aborted) poll.schedule(sampleIntervalMs);
  }

  void sample();
  return {
    stop() {
      stopped.abort();
      poll.cancel();
    },
  };
}

/** The revision of the newest Event beyond the maximum, or 0. */
function newestExcess({ cache }: Store): number {
  const { entries } = cache.collection(prefix);
  const excess =
    entries.size - Math.max(minRetained, retainedPerPod * cache.collection('/registry/pods/').entries.size);
  return excess > 0 ? (Float64Array.from(entries.values(), ({ revision }) => revision).sort()[excess - 1] ?? 0) : 0;
}

async function deleteUpTo(store: Store, revision: number, signal: AbortSignal): Promise<void> {
  const old = [...store.cache.collection(prefix).entries.values()].filter((entry) => entry.revision <= revision);
  for (let at = 0; at < old.length && !signal.aborted; at += batchSize)
    await Promise.all(old.slice(at, at + batchSize).map((entry) => store.delete(entry)));
}
