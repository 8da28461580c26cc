import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Features } from './features.ts';
import { ServiceLoad } from './load.svelte.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function pageWith(respond: () => Promise<Response>) {
  const signals: AbortSignal[] = [];
  const page = {
    connection: {
      cluster: {
        fetch(_: string, { signal }: { signal: AbortSignal }) {
          signals.push(signal);
          return respond();
        },
      },
    },
    clock: { stopped: false },
    lists: { services: { state: 'live', now: new Map([['default/shop', {}]]) } },
    serviceLoad: { current: undefined },
  };
  return { page, signals, load: new ServiceLoad(page as unknown as Features, 'default', 'shop', '80') };
}

test('pending requests stop with the load, and the load stops with its Service', async () => {
  const { page, signals, load } = pageWith(() => new Promise(() => {}));
  load.set(5);
  await vi.advanceTimersByTimeAsync(900);
  expect(signals.map(({ aborted }) => aborted)).toEqual([false, false, false, false]);
  page.lists.services.now = new Map();
  await vi.advanceTimersByTimeAsync(3000);
  expect(page.serviceLoad.current).toBe(undefined);
  expect(signals.length).toBeLessThanOrEqual(5);
  expect(signals.every(({ aborted }) => aborted)).toBe(true);
});

test("reports the API server's error for a Service without backends", async () => {
  const message = 'no endpoints available for service "shop"';
  const { load } = pageWith(async () => Response.json({ kind: 'Status', message }, { status: 503 }));
  load.set(1);
  await vi.advanceTimersByTimeAsync(1500);
  expect(load).toMatchObject({ answered: 0, errorMessage: message });
  load.set(0);
});
