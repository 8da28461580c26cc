import { expect, test } from 'vitest';
import { Turns } from './turns.ts';

test('no more than so many at once; what was begun goes first; a failure gives its turn back', async () => {
  const turns = new Turns(2);
  const order: string[] = [];
  const ends = new Map<string, () => void>();
  const work = (name: string, what: 'begun' | 'fresh') =>
    turns.take(what, () => {
      order.push(name);
      return new Promise<void>((resolve) => ends.set(name, resolve));
    });
  const failing = turns.take('fresh', () => Promise.reject(new Error('no')));
  const all = [work('a', 'fresh'), work('b', 'fresh'), work('c', 'fresh'), work('d', 'begun')];
  await expect(failing).rejects.toThrow('no');
  await expect.poll(() => order).toEqual(['a', 'd']);
  ends.get('a')?.();
  await expect.poll(() => order).toEqual(['a', 'd', 'b']);
  ends.get('d')?.();
  await expect.poll(() => order).toEqual(['a', 'd', 'b', 'c']);
  ends.get('b')?.();
  ends.get('c')?.();
  await Promise.all(all);
});
