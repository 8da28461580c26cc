import { expect, test, vi } from 'vitest';
import { attachValues } from '../../../base/lib/http/json-lines.ts';
import { pieceOf } from '../endpoints/audience.ts';
import type { ByteSink } from '../request/push.ts';
import { type WatchFault, withWatchFaults } from './watch-faults.ts';

function open() {
  let sink!: ByteSink;
  let next: WatchFault | undefined;
  const start = (given: ByteSink) => {
    sink = given;
  };
  const events = { start, resume: vi.fn(), cancel: vi.fn() };
  const received: string[] = [];
  const source = withWatchFaults(events, () => next);
  source.start({
    write: (piece) => received.push(new TextDecoder().decode(piece)) > 0,
    end: (error) => received.push(error?.message ?? 'end'),
  });
  function write(text: string, fault?: WatchFault): boolean {
    next = fault;
    const piece = pieceOf([text]);
    attachValues(piece, () => [...text]);
    return sink.write(piece);
  }
  return { events, source, received, write, end: () => sink.end() };
}

function stall() {
  let release!: () => void;
  const until = new Promise<void>((resolve) => {
    release = resolve;
  });
  return { until, release };
}

const nextTask = () => new Promise((resolve) => setTimeout(resolve));

test('a stall holds later events and the end, whichever stall ends first', async () => {
  const { received, write, end } = open();
  const { until, release } = stall();
  write('a');
  expect(received).toEqual(['a']);
  write('b', { fault: 'stalledWatch', until });
  write('c', { fault: 'stalledWatch', until: Promise.resolve() });
  write('d');
  end();
  await nextTask();
  expect(received).toEqual(['a']);
  release();
  await nextTask();
  expect(received).toEqual(['a', 'b', 'c', 'd', 'end']);
});

test('a long stall pauses the source, and resumes it afterwards', async () => {
  const { events, received, write } = open();
  const { until, release } = stall();
  let written = 1;
  while (write('a', { fault: 'stalledWatch', until })) written++;
  release();
  await nextTask();
  expect([written, received.length, events.resume.mock.calls.length]).toEqual([10_000, 10_000, 1]);
});

test('a client that leaves gets none of the held events', async () => {
  const { source, received, write } = open();
  write('a', { fault: 'stalledWatch' });
  source.cancel();
  await nextTask();
  expect(received).toEqual([]);
});

test.each<[WatchFault['fault'], string, unknown[]]>([
  ['repeatedEvent', 'b', ['a', 'b', 'b', 'z']],
  ['repeatedEvent', 'bc', ['a', 'bc', 'z']],
  ['brokenWatch', 'b', ['a', 'fetch failed: connection lost']],
  ['expiredWatch', 'b', ['a', expect.stringMatching(/"ERROR".*"reason":"Expired","code":410/), 'end']],
])('%s at the events "%s"', async (fault, chunk, expected) => {
  const { received, write } = open();
  write('a');
  write(chunk, { fault });
  write('z');
  await nextTask();
  expect(received).toEqual(expected);
});
