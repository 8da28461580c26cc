import { expect, test } from 'vitest';
import { Partitions } from './partitions.ts';

function list(...processes: string[]) {
  const changes: string[] = [];
  const cuts = new Partitions(processes, (a, b, cut) => changes.push(`${cut ? 'cut' : 'heal'} ${a} ${b}`));
  const take = () => changes.splice(0).sort();
  return { cuts, take };
}

test('a pair is partitioned and healed in either order', () => {
  const { cuts, take } = list('a', 'b', 'c');
  cuts.set('b', 'a', true);
  cuts.set('a', 'b', true);
  expect(take()).toEqual(['cut a b']);
  expect(cuts.cuts).toEqual([{ a: 'b', b: 'a' }]);
  cuts.set('a', 'b', false);
  cuts.set('a', 'b', false);
  expect(take()).toEqual(['heal a b']);
  expect(cuts.cuts).toEqual([]);
});

test('* is every other process', () => {
  const { cuts, take } = list('a', 'b', 'c');
  cuts.set('b', '*', true);
  expect(take()).toEqual(['cut a b', 'cut b c']);
  cuts.set('b', '*', false);
  expect(take()).toEqual(['heal a b', 'heal b c']);
});

test('* includes processes added later', () => {
  const { cuts, take } = list('a', 'b');
  cuts.set('a', '*', true);
  take();
  cuts.join('c');
  cuts.join('c');
  expect(take()).toEqual(['cut a c']);
  cuts.set('a', '*', false);
  expect(take()).toEqual(['heal a b', 'heal a c']);
});

test('a pair stays cut as long as one cut covers it', () => {
  const { cuts, take } = list('a', 'b', 'c');
  cuts.set('a', '*', true);
  cuts.set('b', '*', true);
  expect(take()).toEqual(['cut a b', 'cut a c', 'cut b c']);
  cuts.set('a', '*', false);
  expect(take()).toEqual(['heal a c']);
  cuts.set('b', 'c', true);
  cuts.set('b', '*', false);
  expect(take()).toEqual(['heal a b']);
});

test('a withdrawn process is cut off without a listed cut, and returns without healing other cuts', () => {
  const changes: string[] = [];
  const partitions = new Partitions(['a', 'b', 'c'], (a, b, cut) => changes.push(`${a}${b} ${cut}`));
  partitions.set('a', 'b', true);
  partitions.withdraw(['a']);
  expect(partitions.cuts).toHaveLength(1);
  partitions.withdraw([]);
  expect(changes).toEqual(['ab true', 'ac true', 'ac false']);
});
