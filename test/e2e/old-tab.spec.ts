// A tab that stays open while the site is deployed again. Each release is the same build with other hashes.

import type { Page } from '@playwright/test';
import { type Fault, type StaticHost, startStaticHost } from '../support/static-host.ts';
import { asRelease, dist } from './as-release.ts';
import { patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { fullBrowser } from './options.ts';
import { axeProblems } from './wcag-checks.ts';

let host: StaticHost;

// A narrow window gets hollow nodes.
test.use({ ...fullBrowser, viewport: { width: 800, height: 900 } });

test.beforeEach(async ({ page }) => {
  host = await startStaticHost(dist, [asRelease(1)]);
  await page.goto(host.url);
  await waitFor(page, 'get nodes', (stdout) => /\sReady\s/.test(stdout));
});
test.afterEach(() => host?.stop());

const shell = (page: Page, line: string) => page.evaluate((text) => window.drydock.shell(text), line);
/** This takes chunks of both the controller manager's worker and a node's. */
const gatewayControllerRuns = (page: Page) => waitFor(page, 'get gatewayclass', (stdout) => /\sTrue\s/.test(stdout));

/** Runs in the page. Marks the root element when the page changes storage that other tabs share. */
function recordStorageUse(): void {
  const spyOn = (target: object, method: string) => {
    const apply: ProxyHandler<() => unknown>['apply'] = (original, self, args) => {
      if (self !== sessionStorage) document.documentElement.dataset['storageUse'] = `${method} ${args[0]}`;
      return Reflect.apply(original, self, args);
    };
    Reflect.set(target, method, new Proxy(Reflect.get(target, method), { apply }));
  };
  spyOn(Storage.prototype, 'setItem');
  spyOn(Storage.prototype, 'removeItem');
  spyOn(IDBFactory.prototype, 'deleteDatabase');
  spyOn(IDBDatabase.prototype, 'createObjectStore');
  for (const method of ['add', 'put', 'delete', 'clear']) spyOn(IDBObjectStore.prototype, method);
}

test.describe('with the offline cache', () => {
  test('an old tab enables an add-on two releases later', { tag: '@release' }, async ({ page }) => {
    await expect.poll(() => page.evaluate(() => !!navigator.serviceWorker.controller)).toBe(true);
    const cached = async () => (await page.evaluate(() => caches.keys())).join().match(/release-\d/g);
    for (const release of [2, 3]) {
      host.faults = [asRelease(release)];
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

  test('a new tab waits until the old one is gone, and has its last work', async ({ page, context }) => {
    host.faults = [asRelease(2)];
    const newTab = await context.newPage();
    await newTab.addInitScript(recordStorageUse);
    await newTab.goto(`${host.url}#lessons`);
    const prompt = newTab.getByRole('heading', { name: 'Close the other Drydock tab' });
    await expect(prompt).toBeFocused();
    expect(await newTab.evaluate(() => document.documentElement.dataset['storageUse'])).toBeUndefined();
    expect(await axeProblems(newTab)).toEqual([]);

    await page.evaluate(() => window.drydock.files.write('notes.txt', 'late'));
    await page.goto('about:blank');
    await expect(newTab.getByRole('dialog')).toContainText('Controllers and reconciliation');
    expect(await newTab.evaluate(() => window.drydock.files.read('notes.txt'))).toBe('late');
    // Tabs of one release do not wait for each other.
    await page.goto(host.url);
    await expect(page.getByText('This tab is read-only.')).toBeVisible();
  });

  test('an older tab that starts beside a newer one offers a reload, even without its prompt', async ({ context }) => {
    const withoutPrompt: Fault = async (request, next) => {
      const response = await next(request);
      const isPrompt = (await response.clone().text()).includes('Close the other Drydock tab');
      return isPrompt ? new Response('Not found', { status: 404 }) : response;
    };
    host.faults = [withoutPrompt, asRelease(2)];
    const oldTab = await context.newPage();
    await oldTab.goto(host.url);
    const reload = oldTab.getByRole('button', { name: 'Reload' });
    await expect(reload).toBeInViewport();
    host.faults = [asRelease(1)];
    await reload.click();
    await expect(oldTab.getByText('This tab is read-only.')).toBeVisible();
  });

  test('an old tab asks for a reload, which loses nothing', async ({ page }) => {
    await ok(page, 'create configmap notes');
    await shell(page, 'echo draft > notes.txt; addons list');
    host.faults = [asRelease(2)];
    expect((await shell(page, 'addons enable gateway-api')).stderr).toContain('Reload the page');
    expect((await shell(page, 'helm list')).stderr).toContain('Reload the page');
    await page.reload();
    await gatewayControllerRuns(page);
    await ok(page, 'get configmap notes');
    expect(await page.evaluate(() => window.drydock.files.read('notes.txt'))).toBe('draft\n');
  });
});
