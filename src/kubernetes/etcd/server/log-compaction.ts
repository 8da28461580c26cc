// Bounds the Raft log that a member keeps in memory.

import type { Raft } from '../raft/raft.ts';

/** Entries kept in memory for followers that lag, and their bytes. */
const keepEntries = 5000;
const keepBytes = 8 << 20;
/** A shorter log is never compacted because of its bytes. */
const minEntriesToMeasure = 64;
const sampleSize = 32;

/** Drops the older half of a log that has grown too large, but no entry that is yet to be applied. */
export function compactLog({ log }: Raft): void {
  const count = log.entries.length;
  const isTooLarge = count > 2 * keepEntries || (count > minEntriesToMeasure && estimateBytes(log) > 2 * keepBytes);
  if (isTooLarge) log.compact(Math.min(log.offset + Math.floor(count / 2), log.applied));
}

/** A sample is enough, because the bound is soft. */
function estimateBytes({ entries }: Raft['log']): number {
  let sample = 0;
  const step = Math.max(1, Math.floor(entries.length / sampleSize));
  for (let i = 0; i < entries.length; i += step) sample += entries[i]?.data.length ?? 0;
  return sample * step;
}
