import { expect, test } from 'vitest';
import { seededRandom } from '../../../base/env/random.ts';
import { Throttler } from './throttler.ts';

const { signal } = new AbortController();
const acquire = (throttler: Throttler, length: number) =>
  Promise.all(Array.from({ length }, () => throttler.acquire(signal)));

test('holds requests until a pod has capacity, in order of arrival', async () => {
  const throttler = new Throttler(seededRandom(1), 2);
  const assigned = acquire(throttler, 5);
  throttler.setPods(['a']);
  throttler.setPods(['a', 'b']);
  throttler.release('b');
  expect(await assigned).toEqual(['a', 'a', 'b', 'b', 'b']);
});

test('prefers the less loaded pod without a limit', async () => {
  const throttler = new Throttler(seededRandom(1));
  throttler.setPods(['a']);
  await acquire(throttler, 3);
  throttler.setPods(['a', 'b']);
  expect(await acquire(throttler, 3)).toEqual(['b', 'b', 'b']);
});

test('shares pods with other activators', async () => {
  const throttler = new Throttler(seededRandom(1), 10);
  throttler.setPods(['a', 'b', 'c', 'd'], 1, 2);
  expect(await acquire(throttler, 3)).toEqual(['b', 'd', 'b']);
  throttler.setPods(['a'], 1, 2);
  expect(await acquire(throttler, 1)).toEqual(['a']);
});

test('queues at most 10,000 requests, and drops those whose client has left', async () => {
  const throttler = new Throttler(seededRandom(1));
  const clients = new AbortController();
  const queued = Promise.allSettled(Array.from({ length: 10_000 }, () => throttler.acquire(clients.signal)));
  await expect(throttler.acquire(signal)).rejects.toMatchObject({ status: 503 });
  clients.abort('left');
  expect((await queued).at(-1)).toEqual({ status: 'rejected', reason: 'left' });
  expect(throttler.idle).toBe(true);
});
