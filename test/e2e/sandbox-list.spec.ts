// The list of sandboxes, and how links, files and presets add to it.

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import { packSandbox } from '../../src/cluster/sandbox/sandbox-file.ts';
import type { SandboxRecipe } from '../../src/cluster/sandbox/sandbox-recipe.ts';
import { linkTo } from '../../src/ui/share/link.ts';
import { choose, patiently as expect, openSandbox, seriousProblems, shareLink, waitFor } from './drydock.ts';
import { addLearnerData } from './earlier-file.ts';
import { test } from './fixtures.ts';
import { leavePage, readProgress, writeProgress, writeSetting } from './learner-database.ts';

test.setTimeout(300_000);
// Without the image the nodes are hollow, and start faster.
test.beforeEach(({ context }) => context.route('**/node/manifest.json', (route) => route.fulfill({ status: 404 })));

const button = (page: Page, name: string | RegExp) =>
  (name === 'Delete' ? page.getByRole('dialog') : page).getByRole('button', { name, exact: true });
const navigate = (page: Page, name: string) => Promise.all([page.waitForEvent('load'), button(page, name).click()]);
const showList = (page: Page) => button(page, /^Sandbox: /).click();
const titles = (page: Page) => page.getByRole('list', { name: 'Sandboxes' }).locator('strong');
const prints = (page: Page, line: string, text: string) => waitFor(page, line, (stdout) => stdout.includes(text));

async function linkWith(fields: Partial<SandboxRecipe>, base = '/'): Promise<string> {
  const recipe = { note: 'Week 3', config: defaultClusterConfig, files: {}, manifests: '' };
  return linkTo(await packSandbox({ ...recipe, faults: { killed: [], cuts: [] }, ...fields }), base);
}

test('sandboxes are renamed, duplicated, created and deleted, and a second tab follows', async ({ page, context }) => {
  await page.goto('/');
  await prints(page, 'create configmap mine', 'created');
  await page.evaluate(() => window.drydock.files.write('notes.txt', 'mine'));
  const second = await context.newPage();
  await second.goto('/');
  await page.bringToFront();
  await showList(page);
  await button(page, 'Rename: My sandbox').press('Enter');
  await page.keyboard.press('Escape');
  await expect(button(page, 'Rename: My sandbox')).toBeFocused();
  await page.keyboard.press('Enter');
  await page.keyboard.type('<b>Lab\n');
  await expect(button(second, 'Sandbox: <b>Lab')).toBeVisible();
  await button(page, 'Duplicate: <b>Lab').click();
  await expect(titles(page)).toHaveCount(2);
  const copy = (await titles(page).last().textContent()) ?? '';
  await expect(page.getByRole('dialog').getByRole('listitem').last()).toContainText(/[\d.]+ [kM]B/);
  expect(await seriousProblems(page)).toEqual([]);

  await button(page, 'New sandbox').click();
  await page.keyboard.type('Empty');
  await navigate(page, 'Create and open');
  expect(await prints(page, 'get configmaps', 'root-ca')).not.toContain('mine');
  await showList(page);
  await button(page, 'Delete: <b>Lab').click();
  await expect(button(page, 'Cancel')).toBeFocused();
  await button(page, 'Delete').click();
  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('tab');
  await second.close();
  await button(page, 'Delete: <b>Lab').click();
  await button(page, 'Delete').click();
  await expect(titles(page)).toHaveText(['Empty', copy]);

  await button(page, 'Delete: Empty').click();
  await navigate(page, 'Delete');
  await prints(page, 'get configmaps', 'mine');
  expect(await page.evaluate(() => window.drydock.files.read('notes.txt'))).toBe('mine');
});

test('a link survives reloads before and during its replay, and makes one sandbox', { tag: '@release' }, async ({
  page,
}) => {
  const apply = '{apiVersion: v1, kind: ConfigMap, metadata: {name: last}}';
  const waits = Array.from({ length: 3 }, () => ({ after: 2000, ready: 0 }));
  const faults = { killed: ['etcd-3'], cuts: [] };
  const link = await linkWith({ actions: [{ after: 0, ready: 0, faults }, ...waits, { after: 0, ready: 0, apply }] });
  await page.goto(link);
  await expect(button(page, 'Open cluster')).toBeVisible();
  await page.reload();
  await navigate(page, 'Open cluster');
  await expect(page.getByText(/step [2-4] of 5/)).toBeVisible();
  await page.reload();
  await prints(page, 'get configmaps', 'last');
  await expect(page.getByRole('banner')).toContainText('etcd-3 is down');

  await openSandbox(page, 'My sandbox');
  await page.goto(link);
  await navigate(page, 'Continue');
  await showList(page);
  await expect(titles(page)).toHaveText(['Week 3', 'My sandbox']);
});

test('a link carries binary files, folders, modes and symbolic links', async ({ page }) => {
  const shell = (line: string) => page.evaluate(async (text) => (await window.drydock.shell(text)).stdout, line);
  await page.goto('/');
  await prints(page, 'get configmaps', 'root-ca');
  await shell('echo AP+A | base64 -d > data; chmod 750 data; ln -s data alias; mkdir empty');
  const link = await shareLink(page);
  await page.goto(link);
  await navigate(page, 'Open cluster');
  await prints(page, 'get configmaps', 'root-ca');
  expect(await shell('base64 data; stat -c %a data; readlink alias; ls -d empty')).toBe('AP+A\n750\ndata\nempty\n');
});

test('an embedded link returns to its sandbox, and leaves the default alone', { tag: '@release' }, async ({ page }) => {
  const body = `<iframe src="${await linkWith({}, '/?show=bar,terminal')}" width="1000" height="700"></iframe>`;
  await page.route('**/course.html', (route) => route.fulfill({ contentType: 'text/html', body }));
  const frame = page.frameLocator('iframe');
  for (const name of ['Open cluster', 'Continue']) {
    await page.goto('/course.html');
    await frame.getByRole('button', { name }).click();
    await expect(frame.getByRole('button', { name: 'Sandbox: Week 3' })).toBeVisible();
  }
  await page.goto('/');
  await showList(page);
  await expect(titles(page)).toHaveText(['My sandbox', 'Week 3']);
});

test('a file asks about its progress and, when space is short, what to delete', async ({ page }, info) => {
  const lesson = 'reconciliation';
  const pass = (task: string) => writeProgress(page, lesson, { passed: [task] });
  await page.goto('/');
  await prints(page, 'get configmaps', 'root-ca');
  await pass('theirs');
  await showList(page);
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, /^Back up to a file/).click()]);
  const file = info.outputPath('homework.sandbox');
  await download.saveAs(file);
  await addLearnerData(page, file);
  await pass('mine');
  await button(page, /^Duplicate/).click();
  await expect(titles(page)).toHaveCount(2);

  await page.getByLabel('Sandbox to open').setInputFiles(file);
  const consent = page.getByLabel('Add its lesson progress to mine');
  await expect(consent).not.toBeChecked();
  await consent.check();
  await page.evaluate(() => {
    const { put } = IDBObjectStore.prototype;
    // The first write of the new sandbox fails.
    IDBObjectStore.prototype.put = function (...args) {
      if (this.name !== 'claims') return put.apply(this, args);
      IDBObjectStore.prototype.put = put;
      throw new DOMException('full', 'QuotaExceededError');
    };
  });
  await button(page, 'Open cluster').click();
  await expect(page.getByRole('dialog', { name: 'Not enough space' })).toBeVisible();
  await button(page, /^Delete: /).click();
  await button(page, 'Delete').click();
  await expect(titles(page)).toHaveText(['My sandbox']);
  await navigate(page, 'Try again');
  await showList(page);
  await expect(titles(page)).toHaveText(['homework', 'My sandbox']);
  expect((await readProgress(page, lesson))?.passed).toEqual(['mine', 'theirs']);
});

test('an idle sandbox is saved on full storage', async ({ page }, info) => {
  await page.goto(await linkWith({}));
  await navigate(page, 'Open cluster');
  await prints(page, 'create configmap homework', 'created');
  await openSandbox(page, 'My sandbox');
  await showList(page);
  await expect(titles(page)).toHaveText(['My sandbox', 'Week 3']);

  const session = await page.context().newCDPSession(page);
  await session.send('Storage.overrideQuotaForOrigin', { origin: new URL(page.url()).origin, quotaSize: 1 });
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button(page, 'Back up to a file: Week 3').click(),
  ]);
  const file = info.outputPath('saved.sandbox');
  await download.saveAs(file);
  expect(gunzipSync(readFileSync(file)).toString()).toContain('configmaps/default/homework');
});

test('a slow copy shows progress, and Escape cancels it', async ({ page }) => {
  await page.goto('/');
  await prints(page, 'get configmaps', 'root-ca');
  await showList(page);
  await page.evaluate(() => {
    navigator.storage.estimate = () => new Promise(() => {});
  });
  await button(page, /^Duplicate/).click();
  await expect(page.getByRole('progressbar', { name: /^Duplicating/ })).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toContainText('Cancelled.');
  await expect(button(page, 'New sandbox')).toBeEnabled();
});

test('a preset returns to its sandbox, and starting over keeps it', async ({ page }) => {
  await page.goto('/');
  for (const startOver of [false, false, true]) {
    await choose(page, 'Menu', 'kubeadm cluster');
    if (startOver) await page.getByLabel('Start over').check();
    await navigate(page, 'Open cluster');
    await navigate(page, 'Back to my sandbox');
  }
  await showList(page);
  await expect(titles(page)).toHaveText(['My sandbox', /^kubeadm.*2/, /^kubeadm.*node$/]);
});

test('the list leads out of a sandbox whose cluster cannot start', async ({ page }) => {
  await leavePage(page);
  await writeSetting(page, 'drydock/docker', '{damaged');
  await page.goto('/?show=terminal');
  await button(page, 'Sandboxes').click();
  await button(page, 'New sandbox').click();
  await navigate(page, 'Create and open');
  await prints(page, 'get configmaps', 'root-ca');
});
