import { afterEach, expect, test, vi } from 'vitest';
import type { StampedRecord } from '../process-trace.ts';
import { batchTrace } from './trace-batches.ts';

const progress: StampedRecord = { gate: 'raft', time: 0, component: 'etcd-1', traceId: 't', spanId: 's' };
const election: StampedRecord = { ...progress, intents: [{ type: 'changeRole', role: 'leader', term: 2 }] };

afterEach(() => vi.useRealTimers());

test("an etcd member's progress is buffered for seconds, unless another record flushes it", () => {
  vi.useFakeTimers();
  const sent: StampedRecord[][] = [];
  const { append } = batchTrace((records) => sent.push(records));
  append(progress);
  vi.advanceTimersByTime(2000);
  expect(sent).toEqual([]);
  append(election);
  append(progress);
  vi.advanceTimersByTime(30);
  expect(sent.splice(0)).toEqual([[progress, election, progress]]);
  append(progress);
  vi.advanceTimersByTime(3000);
  expect(sent).toEqual([[progress]]);
});
