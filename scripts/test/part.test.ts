import { expect, test } from 'vitest';
import { coreFiles } from './core.ts';
import { costOf, type Durations } from './durations.ts';
import { choosePart, shardsOf } from './part.ts';
import { budgets } from './shards.ts';

/** The core, and `count` other files that take from 1 to 100 s. */
function suiteOf(count: number) {
  const rest = Array.from({ length: count }, (_, i) => `file-${i}`);
  const files = Object.fromEntries([...coreFiles, ...rest].map((file, i) => [file, 1 + ((i * 37) % 100)]));
  const durations: Durations = { files, steps: {} };
  return { rest, all: [...coreFiles, ...rest], durations };
}

test.each([0, 10, 100, 1000])('shards hold each of %i files once, and stay near their budget', (count) => {
  const { rest, all, durations } = suiteOf(count);
  const shards = shardsOf(all, durations);
  expect(shards.flat().sort()).toEqual(rest.toSorted());
  for (const shard of shards) expect(costOf(durations, shard)).toBeLessThan(budgets.shard + 100);
  expect(shardsOf(all.toReversed(), durations)).toEqual(shards);
});

test('a file without a recorded duration joins a shard, and adds to their number', () => {
  const { all, durations } = suiteOf(10);
  const added = Array.from({ length: 30 }, (_, i) => `new-${i}`);
  const shards = shardsOf([...all, ...added], durations);
  expect(shards.flat()).toEqual(expect.arrayContaining(added));
  expect(shards.length).toBeGreaterThan(shardsOf(all, durations).length);
});

test('a new file leaves most others in their shard', () => {
  const { rest, all, durations } = suiteOf(100);
  const [before, after] = [all, [...all, 'new']].map((files) => shardsOf(files, durations, 5));
  const moved = rest.filter((file) => before?.some((shard, i) => shard.includes(file) && !after?.[i]?.includes(file)));
  expect(moved.length).toBeLessThan(10);
});

test('consecutive commits run every shard, and the printed command repeats each', () => {
  const { rest, all, durations } = suiteOf(100);
  const parts = shardsOf(all, durations).map((_, i) => choosePart(all, durations, { shard: 4711 + i }));
  expect(parts.flatMap(({ files }) => [...files]).sort()).toEqual(rest.toSorted());
  for (const { files, notes } of parts) {
    const shard = notes[0]?.split('--shard=')[1];
    expect(choosePart(all, durations, { shard }).files).toEqual(files);
  }
});

test('changed test files are added, the latest first, and those over the budget are named', () => {
  const files = { a: budgets.changed - 10, b: 20, c: 10, unchanged: 1 };
  const changed = ['README.md', coreFiles[0] as string, 'a', 'b', 'c'];
  const part = choosePart([...coreFiles, ...Object.keys(files)], { files, steps: {} }, { core: true, changed });
  expect([...part.files]).toEqual([...coreFiles, 'a', 'c']);
  expect(part.notes[1]).toMatch(/^recently changed: 2 files.*left to their shards: b$/);
});
