// The cluster and the browser: multiple tabs, hidden tabs, cleared storage and plain HTTP.

import type { BrowserContext, Page } from '@playwright/test';
import { apply, patiently as expect, kubectl, ok, openPage, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

test.describe.configure({ mode: 'serial' });
test.setTimeout(600_000);

// a narrow window has hollow nodes: this is about the page, not about Linux
const small = { viewport: { width: 800, height: 900 } };
const kept = 'get configmap kept -o jsonpath={.data.a}';
let context: BrowserContext;
let first: Page;
let second: Page;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  context = await browser.newContext(small);
  first = await context.newPage();
  await openPage(first);
  await ok(first, 'create configmap kept --from-literal=a=1');
});
test.afterAll(() => context.close());

/** Tabs are always visible under test, so visibility is faked. */
const setHidden = (page: Page, hidden: boolean) =>
  page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, hidden);
const isPaused = (page: Page) => page.evaluate(() => window.drydock.cluster?.clock.paused);

test('the second tab follows read-only, and the cluster runs while either is visible', async () => {
  second = await context.newPage();
  await second.setViewportSize({ width: 1280, height: 900 });
  await second.goto('/');
  await expect(second.getByText('This tab is read-only.')).toBeVisible();
  await waitFor(second, kept, (stdout) => stdout === '1');
  await setHidden(first, true);
  await expect(second.getByText('2 nodes ready', { exact: true })).toBeVisible();
  expect([await isPaused(first), await isPaused(second)]).toEqual([false, false]);

  // it shows what happens in the first
  await ok(first, 'create deployment seen --image=busybox:1.36 --replicas=1 -- sleep 3600');
  await expect(second.getByRole('button', { name: /^Pod seen \w+ Running 1\/1/ })).toBeVisible();
  // and changes nothing
  expect((await kubectl(second, 'delete configmap kept')).stderr).toContain('this tab is read-only');
  for (const name of [/^Apply/, /^Delete/, 'Pause the cluster'])
    await expect(second.getByRole('button', { name }).first()).toBeDisabled();
  const clock = second.getByRole('button', { name: 'Cluster clock' });
  await clock.click();
  await expect(second.getByRole('menuitem', { name: '+1 min' })).toBeDisabled();
  await clock.click();
  expect(await seriousProblems(second)).toEqual([]);

  await setHidden(second, true);
  await expect.poll(() => isPaused(first)).toBe(true);
  await setHidden(second, false);
  await expect.poll(() => isPaused(first)).toBe(false);
  await first.evaluate(() => window.drydock.cluster?.conductor.pause());
  await expect(second.getByText('The cluster is paused in another tab')).toBeVisible();
  await first.evaluate(() => window.drydock.cluster?.conductor.resume());
});

test('tabs swap roles by a button, and when one is closed', async () => {
  await second.getByRole('button', { name: 'Use this tab' }).click();
  await expect(second.getByText('This tab is read-only')).toBeHidden();
  await expect(first.getByText('This tab is read-only')).toBeVisible();
  await waitFor(second, kept, (stdout) => stdout === '1', 240_000);
  await ok(second, 'create configmap mine --from-literal=a=1');
  await expect(second.getByRole('button', { name: 'Pause the cluster' })).toBeEnabled();
  await waitFor(first, 'get configmap mine -o name', (stdout) => stdout.includes('mine'));

  await setHidden(first, false);
  await second.close();
  await expect(first.getByText('This tab is read-only')).toBeHidden();
  await waitFor(first, 'get configmap mine -o name', (stdout) => stdout.includes('mine'), 240_000);
});

test('storage that is cleared under the running cluster is written again', async () => {
  const devtools = await context.newCDPSession(first);
  const origin = new URL(first.url()).origin;
  await devtools.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' });
  // While the members rewrite their data, a write may time out with an unknown outcome.
  await expect
    .poll(async () => (await apply(first, '{apiVersion: v1, kind: ConfigMap, metadata: {name: after}}')).exitCode, {
      timeout: 60_000,
    })
    .toBe(0);
  await first.reload();
  await waitFor(first, 'get configmaps -o name', (stdout) => /after.*kept.*mine/s.test(stdout), 240_000);
});

test('over plain HTTP from another machine the page says what is wrong and what to do', async ({
  browser,
  baseURL,
}) => {
  const page = await browser.newPage(small);
  await page.route('http://elsewhere.test/**', async (route) => {
    const { pathname } = new URL(route.request().url());
    const response = await fetch(new URL(pathname, baseURL));
    await route.fulfill({
      status: response.status,
      headers: Object.fromEntries(response.headers),
      body: Buffer.from(await response.arrayBuffer()),
    });
  });
  await page.goto('http://elsewhere.test/');
  await expect(page.getByRole('alert')).toContainText('was loaded over plain HTTP from elsewhere.test');
  await expect(page.getByRole('alert')).toContainText('http://localhost:80');
  await page.close();
});
