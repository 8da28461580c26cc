import { expect, test } from 'vitest';
import { rawContentUrl, withRetryAfter } from './github.ts';

test.each([
  [429, { 'retry-after': '7' }, [7, 7, 7]],
  [403, { 'retry-after': '7' }, [7, 7, 7]],
  [429, {}, [5, 15, 60]],
  [429, { 'retry-after': '3600' }, []],
  [429, { 'x-ratelimit-remaining': '0' }, []],
  [403, {}, []],
])('requests that keep getting %i with %j wait together for %j seconds', async (status, headers, expected) => {
  const waits: number[] = [];
  const get = withRetryAfter(
    async () => new Response(null, { status, headers }),
    async (seconds) => void waits.push(seconds),
  );
  const responses = await Promise.all(['a', 'b'].map((file) => get(rawContentUrl('acme', 'shop', ['HEAD']) + file)));
  expect(responses).toMatchObject([{ status }, { status }]);
  expect(waits).toEqual(expected);
});
