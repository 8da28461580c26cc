import { afterEach, expect, test, vi } from 'vitest';
import { NoEgressError, outboundFetchVia } from './outbound-fetch.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const staticHost = async () => new Response('', { status: 404 });

test('on a static site, a host that never responds is given up, but a slow body is not', async () => {
  vi.useFakeTimers();
  const signals: AbortSignal[] = [];
  vi.stubGlobal('fetch', (url: string, { signal }: { signal: AbortSignal }) => {
    signals.push(signal);
    if (url.endsWith('/slow')) return Promise.resolve(new Response(new ReadableStream()));
    return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  });
  const fetchOutside = outboundFetchVia('http://site.test/', false, staticHost);

  await fetchOutside('https://registry.test/slow');
  const outcome = fetchOutside('https://registry.test/silent').catch((error) => error);
  await vi.advanceTimersByTimeAsync(61_000);
  expect(await outcome).toEqual(new NoEgressError('registry.test did not respond'));
  expect(signals.map(({ aborted }) => aborted)).toEqual([false, true]);
});

test.each(['registry-1.docker.io', 'mirror.invalid'])('on a static site, %s gets no request', async (host) => {
  const fetch = vi.fn();
  vi.stubGlobal('fetch', fetch);
  const fetchOutside = outboundFetchVia('http://site.test/', false, staticHost);

  const error = await fetchOutside(`https://${host}/v2/library/ngnix/manifests/latest`).catch((error) => error);
  expect(error).toBeInstanceOf(NoEgressError);
  expect(error.message).toContain(`${host} blocks cross-origin requests (CORS) or is unreachable`);
  expect(fetch).not.toHaveBeenCalled();
});
