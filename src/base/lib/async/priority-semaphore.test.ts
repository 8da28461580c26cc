import { expect, test } from 'vitest';
import { PrioritySemaphore } from './priority-semaphore.ts';

test('limits concurrency, serves existing pods first and releases the permit on failure', async () => {
  const semaphore = new PrioritySemaphore(2);
  const order: string[] = [];
  const ends = new Map<string, () => void>();
  const work = (name: string, priority: 'high' | 'low') =>
    semaphore.run(priority, () => {
      order.push(name);
      return new Promise<void>((resolve) => ends.set(name, resolve));
    });
  const failing = semaphore.run('low', () => Promise.reject(new Error('no')));
  const all = [work('a', 'low'), work('b', 'low'), work('c', 'low'), work('d', 'high')];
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
