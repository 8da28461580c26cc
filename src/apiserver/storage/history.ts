// Compacts etcd history that is older than `age`, or earlier if etcd exceeds `bytes`.
//
// Revisions have no timestamps, so every `beat` one API server, chosen by compare-and-swap, records the time and
// revision in etcd. These samples survive restarts, and their key is outside /registry/ to avoid watch events.
//
// Invariant: the last `least` ms are retained regardless of size, so that interrupted watches can resume.

import { type Clock, sleep } from '../../env/clock.ts';
import type { EtcdClient } from '../../etcd/client/types.ts';
import { elapsedSince, type Instant, instantOf } from '../../lib/async/date-steps.ts';

export interface HistoryLimits {
  /** How long revisions stay readable, in ms. */
  age: number;
  /** The etcd size, including live objects, above which history is compacted early. */
  bytes: number;
}

/** A sample of the current revision. */
type Note = [time: number, revision: number];

const key = 'history_notes';
const beat = 30_000;
const least = 60_000;

/** Enforces the limits until stopped. Failures are retried in the next interval. */
export function keepHistory(etcd: EtcdClient, clock: Clock, limits: HistoryLimits): { stop(): void } {
  const stopped = new AbortController();
  void (async () => {
    for (;;) {
      await sleep(clock, beat, stopped.signal).catch(() => {});
      if (stopped.signal.aborted) return;
      await keepOnce(etcd, instantOf(clock), limits).catch(() => {});
    }
  })();
  return { stop: () => stopped.abort() };
}

/** Records a sample and compacts as needed. */
async function keepOnce(etcd: EtcdClient, now: Instant, limits: HistoryLimits): Promise<void> {
  const { kvs, revision } = await etcd.range({ key });
  const before = kvs[0];
  let notes = before ? (JSON.parse(before.value) as Note[]) : [];
  const last = notes.at(-1);
  // Skip if another server just sampled. Half an interval allows for clock skew.
  if (last && elapsedSince(last[0], now) < beat / 2) return;
  notes = [...notes, [now.date, revision]];
  const recorded = await etcd.txn({
    compare: [{ target: 'modRevision', key, result: 'equal', value: before?.modRevision ?? 0 }],
    success: [{ type: 'put', key, value: JSON.stringify(notes) }],
  });
  if (!recorded.succeeded) return;

  const expired = notes.filter(([time]) => elapsedSince(time, now) >= limits.age).length;
  let gone = Math.max(0, expired - 1);
  if (gone > 0) await compact(etcd, notes[gone] as Note);
  for (let size = await etcd.sizeInUse(); size > limits.bytes; ) {
    const next = notes[gone + 1];
    if (!next || elapsedSince(next[0], now) < least) break;
    await compact(etcd, next);
    gone++;
    const left = await etcd.sizeInUse();
    // A snapshot being read pins old revisions, so further compaction would free nothing yet.
    if (left >= size) break;
    size = left;
  }
  if (gone > 0) await etcd.put(key, JSON.stringify(notes.slice(gone)));
}

/** Ignores errors, because the revision may already be compacted. */
async function compact(etcd: EtcdClient, [, revision]: Note): Promise<void> {
  await etcd.compact(revision).catch(() => {});
}
