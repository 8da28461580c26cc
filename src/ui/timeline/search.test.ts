import { expect, test } from 'vitest';
import type { TraceEvent } from '../../base/trace/event.ts';
import { Search } from './search.ts';

const event = (seq: number): TraceEvent => ({
  seq,
  time: seq,
  gate: 'reconcile',
  component: seq % 10 === 0 ? 'node-1' : 'node-2',
  traceId: 't',
  spanId: `s${seq}`,
});
const seqs = (search: Search) => search.newest(1000).map(({ seq }) => seq);

test('searches newest first, stops early and resumes on demand', () => {
  let examined = 0;
  const events = Array.from({ length: 1000 }, (_, i) => event(i + 1));
  const search = new Search(events, ({ component }) => {
    examined++;
    return component === 'node-1';
  });
  expect(search.look(15, 3)).toBe(false);
  expect(seqs(search)).toEqual([990, 1000]);
  search.add([event(1001), event(1010)]);
  expect(search.look(100, 3)).toBe(true);
  expect(seqs(search)).toEqual([990, 1000, 1010]);
  expect(examined).toBe(17);
  expect(search.look(100, 4)).toBe(true);
  expect(seqs(search)).toEqual([980, 990, 1000, 1010]);
  expect(search.look(2000, 2000)).toBe(true);
  expect(search.newest(2000).length).toBe(101);
  expect(search.newest(3).map(({ seq }) => seq)).toEqual([990, 1000, 1010]);
});

test('a long-running search keeps only the newest matches, and none before the gap', () => {
  const search = new Search([event(1)], () => true);
  search.look(10, 10);
  for (let batch = 0; batch < 100; batch++)
    search.add(Array.from({ length: 1000 }, (_, i) => event(batch * 1000 + i + 2)));
  const all = search.newest(1_000_000).map(({ seq }) => seq);
  expect(all.length).toBeLessThanOrEqual(12_000);
  expect(all.at(-1)).toBe(100_001);
  expect(all.at(-1)! - all[0]!).toBe(all.length - 1);
});
