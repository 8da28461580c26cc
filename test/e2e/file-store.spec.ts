// src/base/files against a real browser's unloading, quota and storage clearing, in an otherwise empty page.

import { test as base, chromium, expect, type Page } from '@playwright/test';
import { buildSync } from 'esbuild';
import type { FileTree } from '../../src/base/files/file-tree.ts';

declare const tree: FileTree;

const [bundle] = buildSync({
  stdin: {
    contents: `import { openFileTree } from './indexeddb.ts'; window.tree = await openFileTree('test');`,
    resolveDir: 'src/base/files',
  },
  bundle: true,
  format: 'esm',
  write: false,
}).outputFiles;

// A profile on disk, because an incognito context has another storage backend.
const test = base.extend({
  context: async ({ launchOptions, baseURL }, use) => {
    const context = await chromium.launchPersistentContext('', { ...launchOptions, baseURL });
    const body = `<script type="module">${bundle!.text}</script>`;
    await context.route('**/*', (route) => route.fulfill({ contentType: 'text/html', body }));
    await use(context);
    await context.close();
  },
});

async function load(page: Page): Promise<Page> {
  await page.goto('/');
  await page.waitForFunction(() => 'tree' in window);
  return page;
}

const sizes = (page: Page) =>
  page.evaluate(() => Object.fromEntries(tree.walk('/').map(([path, { size }]) => [path, size])));

test('a write just before a reload survives', async ({ page }) => {
  await load(page);
  for (const size of [1, 2, 3, 100_000, 3e6]) {
    const reloaded = page.waitForEvent('load');
    await page.evaluate((size) => {
      tree.writeFile('/f', 'x'.repeat(size));
      location.reload();
    }, size);
    await reloaded;
    await page.waitForFunction(() => 'tree' in window);
    expect(await sizes(page)).toEqual({ '/f': size });
  }
  expect(await page.evaluate(() => localStorage.length)).toBe(0);
});

test('a write while the tab closes survives', async ({ page, context }) => {
  await load(page);
  await page.evaluate(() => addEventListener('pagehide', () => tree.writeFile('/f', 'typed')));
  await page.close({ runBeforeUnload: true });
  const next = await context.newPage();
  await expect.poll(async () => sizes(await load(next))).toEqual({ '/f': 5 });
});

test('two tabs that write at once see all files', async ({ page, context }) => {
  const tabs = [await load(page), await load(await context.newPage())];
  const write = async (tab: number) => {
    for (let file = 0; file < 30; file++) {
      tree.writeFile(`/shared/${tab}-${file}`, 'x', { parents: true });
      await tree.sync();
    }
  };
  await Promise.all(tabs.map((tab, index) => tab.evaluate(write, index)));
  for (const tab of tabs) await expect.poll(() => tab.evaluate(() => tree.readdir('/shared').length)).toBe(60);
});

test('at the quota the trash yields, a large write fails alone, and deleting works', async ({
  page,
  context,
  baseURL,
}) => {
  const devtools = await context.newCDPSession(page);
  const setQuota = (quotaSize: number) =>
    devtools.send('Storage.overrideQuotaForOrigin', { origin: baseURL!, quotaSize });
  /** Writes incompressible files, or deletes those of size 0. */
  const change = (files: Record<string, number>) =>
    page.evaluate((files) => {
      for (const [path, size] of Object.entries(files)) {
        if (size > 0)
          tree.writeFile(
            path,
            new Uint8Array(size).map(() => Math.random() * 256),
          );
        else tree.remove(path);
      }
      return tree.sync().then(
        () => 'stored',
        (error) => `${error.code} ${error.path}`,
      );
    }, files);

  await setQuota(10e6);
  await load(page);
  expect(await change({ '/a': 4e6 })).toBe('stored');
  expect(await change({ '/a': 0 })).toBe('stored');
  expect(await change({ '/large': 20e6, '/small': 10 })).toBe('ENOSPC /large');
  expect(await page.evaluate(() => tree.trash.list().length)).toBe(1);
  expect(await change({ '/b': 7e6 })).toBe('stored');
  await setQuota(1);
  expect(await change({ '/large': 20e6 })).toBe('ENOSPC /large');
  expect(await change({ '/b': 0 })).toBe('stored');
  expect(await sizes(await load(page))).toEqual({ '/small': 10 });
});

test('storage that the browser clears is written again', async ({ page, context, baseURL }) => {
  const write = (path: string) => {
    tree.writeFile(path, 'x');
    return tree.sync();
  };
  await (await load(page)).evaluate(write, '/a');
  const devtools = await context.newCDPSession(page);
  await devtools.send('Storage.clearDataForOrigin', { origin: baseURL!, storageTypes: 'indexeddb' });
  await page.evaluate(write, '/b');
  expect(await sizes(await load(page))).toEqual({ '/a': 1, '/b': 1 });
});
