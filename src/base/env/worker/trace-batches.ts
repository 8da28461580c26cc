// Batches a worker's trace records, in order, because each message wakes the page.

import { memoize } from '../../lib/memoize.ts';
import type { StampedRecord } from '../process-trace.ts';

/** Batching delays in real ms. */
const batchDelays = { default: 30, progress: 3000 };
const largestBatch = 500;

/** An etcd member's applied index, which is recorded after every write and is never a cause. */
const isProgress = ({ gate, intents }: StampedRecord) => gate === 'raft' && !intents;

export function batchTrace(send: (records: StampedRecord[]) => void) {
  let pending: StampedRecord[] = [];
  let scheduled: { wait: number; timer: ReturnType<typeof setTimeout> } | undefined;

  function flush(): void {
    clearTimeout(scheduled?.timer);
    scheduled = undefined;
    const records = pending;
    pending = [];
    if (records.length > 0) send(records);
  }

  function append(record: StampedRecord): void {
    const wait = isProgress(record) ? batchDelays.progress : batchDelays.default;
    pending.push(record);
    if (pending.length >= largestBatch) flush();
    else if (!scheduled || wait < scheduled.wait) {
      clearTimeout(scheduled?.timer);
      scheduled = { wait, timer: setTimeout(flush, wait) };
    }
  }

  return { append, flush };
}

const intern = memoize((text) => text);

/** Deduplicates the strings of a received batch in place, because the page keeps tens of thousands of records. */
export function internStrings(received: object, depth = 5): void {
  const parts = received as Record<string, unknown>;
  for (const key in parts) {
    const part = parts[key];
    if (typeof part === 'string') parts[key] = intern(part);
    else if (typeof part === 'object' && part && depth > 1) internStrings(part, depth - 1);
  }
}
