// Each lesson has its own sandbox. One learner moves between lessons, tabs and their own sandbox, and loses nothing.

import type { BrowserContext, Page } from '@playwright/test';
import { patiently as expect, ok, seeOnScreen, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { applySolution, enterLesson, goToHash, lessonIsReady, resetLesson } from './lessons.ts';
import { withoutLinux } from './options.ts';

test.describe.configure({ mode: 'serial', timeout: 300_000 });

const titles = {
  storage: 'Checkpoint: configure the shop and keep its carts',
  workloads: 'Checkpoint: update the shop and run its batch work',
  incident: 'A Service refuses connections',
};

let context: BrowserContext;
let page: Page;
let homeAtFirst: string;

test.beforeAll(async ({ browser }) => {
  context = await browser.newContext();
  await withoutLinux(context);
  page = await context.newPage();
});
test.afterAll(() => context.close());

const button = (tab: Page, name: string | RegExp) => tab.getByRole('button', { name, exact: true });
const openLesson = (id: string) => enterLesson(page, () => goToHash(page, `#lesson/${id}`));
const tasks = (tab: Page) => tab.getByRole('list', { name: 'Tasks' });
const isServing = (tab: Page) => waitFor(tab, 'get namespace default', (stdout) => stdout.includes('Active'));
const shell = async (tab: Page, script: string) =>
  (await tab.evaluate((text) => window.drydock.shell(text), script)).stdout;

async function type(line: string): Promise<void> {
  await page.locator('section.terminal:not(.hidden) .xterm').click();
  await page.keyboard.type(`${line}\r`);
}

/** The learner's edits in checkpoint-storage, as far as the open sandbox has them. */
async function edits(): Promise<{ deployment: boolean; file: boolean }> {
  const deployment = await ok(page, 'get deployment storefront -o yaml');
  const file = await shell(page, 'cat bookshop-5.yaml');
  return { deployment: deployment.includes('SEASON'), file: file.includes('# my notes') };
}

/** The identity and generation of the workloads, and the files. */
async function contents(tab: Page): Promise<string> {
  const columns = 'NAME:.metadata.name,UID:.metadata.uid,GENERATION:.metadata.generation';
  const objects = await ok(tab, `get deployments,services,configmaps -o custom-columns=${columns}`);
  return objects + (await shell(tab, 'ls; cat *.yaml'));
}

test("a lesson's link in a new browser loads the page once", async () => {
  let loads = 0;
  page.on('request', (request) => {
    if (request.isNavigationRequest() && request.frame() === page.mainFrame()) loads++;
  });
  await page.goto('/#lesson/checkpoint-storage');
  await lessonIsReady(page);
  await expect(page).toHaveURL('/?cluster=lesson#lesson/checkpoint-storage/an-editable-home-page');
  expect(loads).toBe(1);
});

test("the learner's own sandbox has nothing of the lesson, and its menu lists no lesson", async () => {
  await ok(page, 'set env deployment/storefront SEASON=summer');
  await shell(page, 'echo "# my notes" >> bookshop-5.yaml');
  await Promise.all([page.waitForEvent('load'), button(page, 'Back to my sandbox').click()]);
  await isServing(page);
  expect(await ok(page, 'get deployments')).toBe('');
  expect(await shell(page, 'ls')).not.toContain('bookshop-5.yaml');

  await button(page, /^Sandbox: /).click();
  await expect(page.getByRole('list', { name: 'Sandboxes' }).getByRole('listitem')).toHaveText([/^\s*My sandbox/]);
  await page.keyboard.press('Escape');

  // The lessons use the same names.
  await ok(page, 'create deployment storefront --image=nginx');
  await shell(page, 'echo "# not for a lesson" > bookshop-5.yaml');
  await waitFor(page, 'get configmaps', (stdout) => stdout.includes('kube-root-ca.crt'));
  homeAtFirst = await contents(page);
});

test('the history, a typed alias and ~/.bashrc follow the learner into a lesson', async () => {
  await type("alias typed='echo from the prompt'");
  await type("echo 'export EDITION=paperback' >> ~/.bashrc; echo saved-$?");
  await seeOnScreen(page, /^saved-0$/m);
  await openLesson('checkpoint-workloads');
  await type('typed; echo $EDITION');
  await seeOnScreen(page, /^from the prompt\npaperback\n.*\$$/m);
  await page.keyboard.press('ArrowUp');
  await page.keyboard.press('ArrowUp');
  await seeOnScreen(page, /echo saved-\$\?$/);
});

test('an edit in one checkpoint survives a look at another that has the same objects', async () => {
  expect(await edits()).toEqual({ deployment: false, file: false });
  await openLesson('checkpoint-storage');
  expect(await edits()).toEqual({ deployment: true, file: true });
  await ok(page, 'get deployments storefront catalog cart');
});

test('Reset starts in a new cluster, and the last attempt can be brought back', async () => {
  await applySolution(page);
  await expect(tasks(page)).toContainText('(passed)');
  await ok(page, 'set env deployment/storefront SEASON=autumn');
  await shell(page, 'echo "# my notes" >> bookshop-5.yaml');

  await resetLesson(page);
  await expect(tasks(page)).toContainText('(open)');
  expect(await edits()).toEqual({ deployment: false, file: false });
  const attempts = page.getByRole('list', { name: 'Other attempts' });
  await expect(attempts).toContainText('Last attempt: 1 of 5 tasks');

  await enterLesson(page, () => button(page, 'Bring it back').click());
  await expect(tasks(page)).toContainText('(passed)');
  expect(await edits()).toEqual({ deployment: true, file: true });
  await expect(attempts).toContainText('Last attempt: 0 of 5 tasks');
});

test('two lessons run in two tabs', async () => {
  const second = await context.newPage();
  await second.goto('/#lesson/connection-refused');
  await lessonIsReady(second);
  await ok(page, 'create configmap first-tab');
  await ok(second, `patch service checkout -p '{"spec":{"selector":{"version":"v2"}}}'`);
  await expect(tasks(second)).toContainText('(passed)');
  expect(await ok(second, 'get configmaps,deployments')).not.toMatch(/first-tab|storefront/);
  expect(await ok(page, 'get deployments')).not.toContain('checkout');
  await second.close();
});

test("a new tab has the learner's own sandbox, unchanged, and leads back to the last lesson", async () => {
  const tab = await context.newPage();
  await tab.goto('/');
  const banner = tab.getByRole('region', { name: 'Last lesson' });
  await expect(banner).toContainText(titles.incident);
  await isServing(tab);
  expect(await contents(tab)).toBe(homeAtFirst);

  await enterLesson(tab, () => button(tab, 'Continue the lesson').click());
  await expect(tasks(tab)).toContainText('(passed)');
  await expect(banner).toBeHidden();
  await tab.close();
});

test('Learn deletes the clusters of completed lessons, and keeps their progress', async () => {
  await button(page, 'Learn').click();
  await button(page, 'Storage used by lessons').click();
  const rows = page.getByRole('list', { name: 'Clusters of lessons' }).getByRole('listitem');
  await expect(page.getByText(/^\s*4 clusters, [\d.]+ \w+$/)).toBeVisible();
  await expect(rows).toContainText(['1 of 5 tasks', 'Completed', 'Earlier attempt', titles.workloads]);
  await button(page, /^Delete those of completed lessons/).click();
  await expect(page.getByText('Delete 1 cluster of completed lessons?')).toBeVisible();
  expect(await seriousProblems(page)).toEqual([]);

  await button(page, 'Delete').click();
  await expect(page.getByText('Deleted 1 cluster. Your progress is kept.')).toBeVisible();
  await expect(rows.locator('strong')).toHaveText([titles.storage, titles.storage, titles.workloads]);
  await expect(button(page, new RegExp(`^\\d+\\. ${titles.incident}`))).toContainText('completed');
});
