import { afterEach, expect, test, vi } from 'vitest';
import { otherSiteSetting } from '../../../cluster/browser/site.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';

afterEach(() => {
  vi.useRealTimers().unstubAllGlobals();
  vi.resetModules();
});

test.each([
  ["a server that rejects this site's membership ends it", '', 1, undefined],
  ["another site's work is not reported, so its membership stays", '/cloud/autumn', 0, 'code'],
])('%s', async (_, site, reports, member) => {
  vi.resetModules();
  stubBrowser();
  sessionStorage.setItem(otherSiteSetting, site);
  const fetch = vi.fn(async () => new Response('unknown class', { status: 403 }));
  vi.stubGlobal('fetch', fetch).stubGlobal('addEventListener', () => {});
  const { ClassLink } = await import('./class-link.svelte.ts');
  vi.useFakeTimers();
  const link = new ClassLink(async () => []);
  link.join('code');
  await vi.advanceTimersByTimeAsync(5000);
  expect([fetch.mock.calls.length, link.member?.code]).toEqual([reports, member]);
});

test('a server that never responds is reported, until a report arrives', async () => {
  stubBrowser();
  const fetch = vi.fn(async () => new Response(null, { status: 204 }));
  const hang = (_: string, { signal }: RequestInit) =>
    new Promise((_, reject) => signal?.addEventListener('abort', reject));
  vi.stubGlobal('fetch', hang).stubGlobal('addEventListener', () => {});
  const { ClassLink } = await import('./class-link.svelte.ts');
  vi.useFakeTimers();
  const link = new ClassLink(async () => []);
  link.join('code');
  await vi.advanceTimersByTimeAsync(16_000);
  expect(link.errorMessage).toContain('not responding');
  vi.stubGlobal('fetch', fetch);
  await vi.advanceTimersByTimeAsync(12_000);
  expect([fetch.mock.calls.length, link.errorMessage]).toEqual([1, '']);
});
