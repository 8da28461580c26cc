// A tab that stays open while the site is deployed again. Each release is the same build with other hashes.

import { readdirSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { type Server, serve } from 'srvx';
import { staticMiddleware } from 'srvx/static';
import { patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { fullBrowser } from './options.ts';

const dist = process.env['E2E_DIST'] ?? 'dist';
let release: number;
let server: Server;

// A narrow window gets hollow nodes.
test.use({ ...fullBrowser, viewport: { width: 800, height: 900 } });

test.beforeEach(async ({ page }) => {
  release = 1;
  const files = staticMiddleware({ dir: dist, compress: false });
  const hashes = new Set(readdirSync(`${dist}/assets`).map((name) => name.slice(-12)));
  const notFound = () => new Response('Not found', { status: 404 });
  server = await serve({
    hostname: '127.0.0.1',
    port: 0,
    silent: true,
    gracefulShutdown: false,
    async fetch({ url }) {
      const suffix = `${release}.js`;
      if (/\/assets\/.*\.js$/.test(url) && !url.endsWith(suffix)) return notFound();
      const response = await files(new Request(url.replace(suffix, '.js')), notFound);
      if (!response.ok || !/(\/|\.js)$/.test(url)) return response;
      let text = await response.text();
      text = text.replace(/-[\w-]{8}\.js/g, (hash) => (hashes.has(hash) ? hash.replace('.js', suffix) : hash));
      if (url.endsWith('service-worker.js')) text = text.replace(/"name":"\w{16}"/, `"name":"release-${release}"`);
      return new Response(text, { headers: { 'content-type': response.headers.get('content-type') ?? '' } });
    },
  }).ready();
  await page.goto(server.url ?? '');
  await waitFor(page, 'get nodes', (stdout) => /\sReady\s/.test(stdout));
});
test.afterEach(() => server?.close(true));

const shell = (page: Page, line: string) => page.evaluate((text) => window.drydock.shell(text), line);
/** This takes chunks of both the controller manager's worker and a node's. */
const gatewayControllerRuns = (page: Page) => waitFor(page, 'get gatewayclass', (stdout) => /\sTrue\s/.test(stdout));

test.describe('with the offline cache', () => {
  test('an old tab enables an add-on two releases later', { tag: '@release' }, async ({ page }) => {
    await expect.poll(() => page.evaluate(() => !!navigator.serviceWorker.controller)).toBe(true);
    const cached = async () => (await page.evaluate(() => caches.keys())).join().match(/release-\d/g);
    while (release < 3) {
      release++;
      await page.evaluate(async () => {
        const changed = new Promise((resolve) => navigator.serviceWorker.addEventListener('controllerchange', resolve));
        await (await navigator.serviceWorker.ready).update();
        await changed;
      });
    }
    await expect.poll(cached).toEqual(['release-1', 'release-2', 'release-3']);
    expect(await shell(page, 'addons enable gateway-api')).toMatchObject({ exitCode: 0 });
    await gatewayControllerRuns(page);
  });
});

test.describe('without the offline cache', () => {
  test.use({ serviceWorkers: 'block' });

  test('an old tab asks for a reload, which loses nothing', async ({ page }) => {
    await ok(page, 'create configmap notes');
    await shell(page, 'echo draft > notes.txt; addons list');
    release++;
    expect((await shell(page, 'addons enable gateway-api')).stderr).toContain('Reload the page');
    expect((await shell(page, 'helm list')).stderr).toContain('Reload the page');
    await page.reload();
    await gatewayControllerRuns(page);
    await ok(page, 'get configmap notes');
    expect(await page.evaluate(() => window.drydock.files.read('notes.txt'))).toBe('draft\n');
  });
});
