import { afterEach, expect, test, vi } from 'vitest';

afterEach(() => vi.unstubAllGlobals());

test("only the page's own script is reported, not one that the host or an extension adds", async () => {
  const site = 'https://site.example/course/';
  class Script {
    src = '';
  }
  const [listen, replaceChildren] = [vi.fn(), vi.fn()];
  const fetch = vi.fn(async (_: string) => new Response('', { status: 404 }));
  vi.stubGlobal('fetch', fetch);
  vi.stubGlobal('HTMLScriptElement', Script);
  vi.stubGlobal('addEventListener', listen);
  vi.stubGlobal('document', {
    baseURI: site,
    querySelectorAll: () => [],
    querySelector: () => ({ replaceChildren }),
    createElement: () => ({}),
  });
  await import('./boot-error.ts');
  const entry = `${site}assets/index.js`;
  for (const src of ['https://analytics.example/beacon.js', 'chrome-extension://id/assets/hook.js', entry])
    listen.mock.calls[0]?.[1]({ target: Object.assign(new Script(), { src }) });
  await expect.poll(() => replaceChildren.mock.calls).toHaveLength(1);
  expect(replaceChildren.mock.calls[0]).toContainEqual({ role: 'alert', textContent: 'index.js: HTTP 404.' });
  expect(fetch.mock.calls.map(([url]) => url)).toEqual([entry]);
});
