// Retention of etcd's history: compacts revisions that are older than `age`, or earlier if etcd exceeds `bytes`.
//
// Revisions have no timestamps, so every `sampleInterval` one API server, chosen by compare-and-swap, records the time
// and revision in etcd. These samples survive restarts, and their key is outside /registry/ to avoid watch events.
//
// Invariant: the last `minRetention` ms are retained regardless of size, so that interrupted watches can resume.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { elapsedSince, type Instant, instantOf } from '../../../base/lib/async/date-steps.ts';
import type { EtcdClient } from '../../etcd/client/types.ts';

export interface RetentionLimits {
  /** How long revisions stay readable, in ms. */
  age: number;
  /** The etcd size, including live objects, above which history is compacted early. */
  bytes: number;
}

type Sample = [time: number, revision: number];

/** Existing clusters and backups hold this key, so it keeps its name. */
const key = 'history_notes';
const sampleInterval = 30_000;
const minRetention = 60_000;

/** Enforces the limits until stopped. Failures are retried in the next interval. */
export function startRetention(etcd: EtcdClient, clock: Clock, limits: RetentionLimits): { stop(): void } {
  const stopped = new AbortController();
  void (async () => {
    for (;;) {
      await sleep(heartbeatClock(clock), sampleInterval, stopped.signal).catch(() => {});
      if (stopped.signal.aborted) return;
      await sampleAndCompact(etcd, instantOf(clock), limits).catch(() => {});
    }
  })();
  return { stop: () => stopped.abort() };
}

/** Records a sample and compacts as needed. */
async function sampleAndCompact(etcd: EtcdClient, now: Instant, limits: RetentionLimits): Promise<void> {
  const { kvs, revision } = await etcd.range({ key });
  const stored = kvs[0];
  let samples = stored ? (JSON.parse(stored.value) as Sample[]) : [];
  const last = samples.at(-1);
  // Skip if another server just sampled. Half an interval allows for clock skew.
  if (last && elapsedSince(last[0], now) < sampleInterval / 2) return;
  samples = [...samples, [now.date, revision]];
  const recorded = await etcd.txn({
    compare: [{ target: 'modRevision', key, result: 'equal', value: stored?.modRevision ?? 0 }],
    success: [{ type: 'put', key, value: JSON.stringify(samples) }],
  });
  if (!recorded.succeeded) return;

  const expired = samples.filter(([time]) => elapsedSince(time, now) >= limits.age).length;
  /** The index of the oldest sample whose revision stays readable. */
  let oldest = Math.max(0, expired - 1);
  if (oldest > 0) await compact(etcd, samples[oldest] as Sample);
  let size = await etcd.sizeInUse();
  while (size > limits.bytes) {
    const next = samples[oldest + 1];
    if (!next || elapsedSince(next[0], now) < minRetention) break;
    await compact(etcd, next);
    oldest++;
    const sizeAfter = await etcd.sizeInUse();
    // A snapshot being read pins old revisions, so further compaction would free nothing yet.
    if (sizeAfter >= size) break;
    size = sizeAfter;
  }
  if (oldest > 0) await etcd.put(key, JSON.stringify(samples.slice(oldest)));
}

/** Ignores errors, because the revision may already be compacted. */
async function compact(etcd: EtcdClient, [, revision]: Sample): Promise<void> {
  await etcd.compact(revision).catch(() => {});
}
