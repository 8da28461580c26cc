// The editor's files across reloads, closed tabs, second tabs and storage failures.

import { gzipSync } from 'node:zlib';
import { expect, type Page } from '@playwright/test';
import { packTar } from 'modern-tar';
import { choose, ok, openFile, patiently, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { drop } from './image-file.ts';
import { smallCluster } from './options.ts';

const read = (page: Page, name: string) => page.evaluate((file) => window.drydock.files.read(file), name);
const write = (page: Page, name: string, text: string) =>
  page.evaluate((args) => window.drydock.files.write(...args), [name, text] as const);

async function shell(page: Page, script: string): Promise<string> {
  const { stdout, stderr, exitCode } = await page.evaluate((text) => window.drydock.shell(text), script);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

async function typeAtEnd(page: Page, text: string) {
  await page.getByRole('textbox', { name: /^(Text|YAML) editor/ }).focus();
  await page.locator('.monaco-editor .view-lines').click();
  await page.keyboard.press('Control+End');
  await page.keyboard.type(text);
}

/** The open tabs are stored in the background, so a reload right after a change may show the earlier ones. */
async function reloadWithOpen(page: Page, name: string) {
  await page.reload();
  await page.evaluate(() => window.drydock.files.ready);
  await write(page, name, (await read(page, name))!);
}

/** Blocks every other transaction on the files until the page closes. */
const stallStorage = (page: Page) =>
  page.evaluate(async () => {
    const { name } = (await indexedDB.databases()).find((each) => each.name?.endsWith('/files'))!;
    const request = indexedDB.open(name!);
    await new Promise((resolve) => request.addEventListener('success', resolve));
    const store = request.result.transaction('meta', 'readwrite').objectStore('meta');
    const spin = () => store.count().addEventListener('success', spin);
    spin();
  });

test.describe('without a cluster', () => {
  test.beforeEach(async ({ page, context }) => {
    await context.route('**/page-cluster-*.js', (route) => route.abort());
    await page.goto('/');
  });

  test('a write just before a reload can be read in the load event', async ({ page }) => {
    await page.addInitScript(() =>
      addEventListener('load', () => (window.name = window.drydock?.files.read('a') ?? '')),
    );
    const loaded = page.waitForEvent('load');
    await page.evaluate(() => {
      window.drydock.files.write('a', 'kept');
      window.drydock.files.remove('web.yaml');
      location.reload();
    });
    await loaded;
    expect(await page.evaluate(() => [window.name, window.drydock.files.list()])).toEqual([
      'kept',
      ['client.yaml', 'a'],
    ]);
  });

  test('text typed just before the tab closes is kept, with its BOM and CRLF', async ({ page, context }) => {
    await write(page, 'notes.txt', '\ufeffone\r\n');
    await typeAtEnd(page, 'two\nthree');
    await page.close();
    const next = await context.newPage();
    await next.goto('/');
    expect(await read(next, 'notes.txt')).toBe('\ufeffone\r\ntwo\r\nthree');
  });

  test('typed text is kept if the tab gets time for neither a commit nor pagehide', async ({ page, context }) => {
    await page.addInitScript(() => {
      for (const type of ['pagehide', 'visibilitychange'])
        addEventListener(type, (event) => event.stopImmediatePropagation(), true);
    });
    await write(page, 'a.txt', 'old');
    await reloadWithOpen(page, 'a.txt');
    await typeAtEnd(page, 'e');
    await stallStorage(page);
    await page.keyboard.type('r');
    await page.close();
    const next = await context.newPage();
    await next.goto('/');
    expect(await read(next, 'a.txt')).toBe('older');
  });

  test('the page waits for slow storage, and queues a script’s writes', async ({ page, context }) => {
    await write(page, 'a', 'mine');
    await stallStorage(page);
    const next = await context.newPage();
    await next.clock.install();
    await next.goto('/', { waitUntil: 'domcontentloaded' });
    await write(next, 'early', 'queued');
    await expect(read(next, 'a')).rejects.toThrow('still loading');
    await next.clock.fastForward(20_000);
    await expect(next.getByRole('button', { name: 'Continue without my files' })).toBeVisible();
    await page.close();
    await next.evaluate(() => window.drydock.files.ready);
    expect([await read(next, 'a'), await read(next, 'early')]).toEqual(['mine', 'queued']);
  });

  test('a script can use one name for a file and a folder', async ({ page }) => {
    const names = ['a', 'a/b', 'c/d', 'c'];
    for (const name of names) await write(page, name, name);
    await page.reload();
    for (const name of names) expect(await read(page, name)).toBe(name);
    await expect(page.getByText('are not saved')).toBeHidden();
  });

  test('two tabs see each other’s changes and keep their own open file', async ({ page, context }) => {
    const other = await context.newPage();
    await other.goto('/');
    await Promise.all([write(page, 'a.txt', 'a'), write(other, 'b.yaml', 'b')]);
    await typeAtEnd(page, 'bc');
    await patiently.poll(() => read(other, 'a.txt')).toBe('abc');
    await write(other, 'a.txt', 'replaced');
    await patiently(page.locator('.view-lines')).toHaveText('replaced');
    expect(await read(page, 'b.yaml')).toBe('b');
  });

  test('text that storage refuses stays in the editor, also after a reload, and is retried', async ({ page }) => {
    await write(page, 'a.txt', 'old');
    await page.addInitScript(() => {
      const { put } = IDBObjectStore.prototype;
      IDBObjectStore.prototype.put = function (...args) {
        if (sessionStorage.getItem('e2e-full') && this.transaction.db.name.includes('files'))
          throw new DOMException('full', 'QuotaExceededError');
        return put.apply(this, args);
      };
    });
    await reloadWithOpen(page, 'a.txt');
    await page.evaluate(() => sessionStorage.setItem('e2e-full', 'yes'));
    await typeAtEnd(page, 'er');
    const banner = page.getByText('Your changes to a.txt are not saved: No space left on device');
    await patiently(banner).toBeVisible();
    await expect(page.locator('.view-lines')).toHaveText('older');
    await page.reload();
    await patiently(banner).toBeVisible();
    await page.evaluate(() => sessionStorage.removeItem('e2e-full'));
    await patiently(banner).toBeHidden();
    expect(await page.evaluate(() => Object.keys(localStorage).join())).not.toContain('unsaved');
    await page.reload();
    expect(await read(page, 'a.txt')).toBe('older');
  });

  test('with blocked storage the editor works in memory and leaves stored files alone', async ({ page }) => {
    await write(page, 'web.yaml', 'mine');
    await page.addInitScript(() => {
      if (location.search !== '?blocked') return;
      indexedDB.open = () => {
        throw new DOMException('Access denied', 'SecurityError');
      };
    });
    await page.goto('/?blocked');
    await expect(page.getByText('Your files may not be saved.')).toBeVisible();
    await write(page, 'web.yaml', 'in memory');
    expect(await read(page, 'web.yaml')).toBe('in memory');
    await page.goto('/');
    expect(await read(page, 'web.yaml')).toBe('mine');
  });

  test('each of 5,000 files can be opened', { tag: '@release' }, async ({ page }) => {
    await page.evaluate(() => {
      for (let i = 0; i < 5000; i++) window.drydock.files.write(`many/${i}.txt`, `file ${i}`);
    });
    await page.getByRole('button', { name: 'File tree' }).click();
    await openFile(page, 'many/3210.txt');
    await expect(page.getByRole('treeitem', { name: '3210.txt', selected: true })).toBeInViewport();
    await expect(page.getByRole('tab', { name: 'many/3210.txt', selected: true })).toBeInViewport();
    await expect(page.getByRole('tablist', { name: 'Files' }).getByRole('tab')).toHaveCount(12);
  });
});

test.describe('with the shell', () => {
  test.use(smallCluster);
  test.beforeEach(({ page }) => page.goto('/'));

  test('a 6 MB file, an empty folder, a mode and a symbolic link survive a reload', async ({ page }) => {
    await write(page, 'part', 'x'.repeat(2e6));
    await shell(page, 'cat part part part > big && mkdir empty && chmod 750 big && ln -s big link');
    await page.reload();
    expect(await page.evaluate(() => window.drydock.files.read('big')?.length)).toBe(6e6);
    expect(await shell(page, 'test -d empty && stat -c %a big && readlink link')).toBe('750\nbig\n');
    expect(await page.evaluate(() => JSON.stringify(localStorage).includes('xxxxxxxx'))).toBe(false);
    await openFile(page, 'big');
    await expect(page.getByText('This file (6.0 MB) is too large to edit')).toBeVisible();
  });

  test('a dropped chart can be installed', async ({ page }) => {
    const entries = Object.entries({
      'demo/Chart.yaml': 'apiVersion: v2\nname: demo\nversion: 1.0.0\n',
      'demo/templates/cm.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\n',
    }).map(([name, body]) => ({ header: { name, size: body.length }, body }));
    await waitFor(page, 'get namespace default', (stdout) => stdout.includes('Active'));
    await drop(page, 'demo-1.0.0.tgz', gzipSync(await packTar(entries)));
    await patiently(page.getByText('is not UTF-8 text')).toBeVisible();
    await shell(page, 'helm install shop ./demo-1.0.0.tgz');
    await ok(page, 'get configmap shop');
  });

  test('a deleted folder and an overwritten file are recovered after a reload', async ({ page }) => {
    await write(page, 'notes', 'first');
    await shell(page, 'echo second > notes; mkdir -p app/sub; echo a > app/a; echo b > app/sub/b; rm -r app');
    await page.reload();
    await choose(page, 'Files', 'Recover files…');
    const dialog = page.getByRole('dialog', { name: 'Recover files' });
    await dialog.getByRole('button', { name: 'Restore 2 files in app/' }).click();
    await dialog.getByRole('button', { name: /notes 5 B · overwritten/ }).click();
    await patiently(dialog.getByLabel('Preview')).toHaveValue('first');
    expect(await seriousProblems(page)).toEqual([]);
    await dialog.getByRole('button', { name: 'Restore file' }).click();
    await patiently(dialog.getByRole('status')).toHaveText('Restored as notes.restored.');
    expect(await shell(page, 'cat app/a app/sub/b notes notes.restored')).toBe('a\nb\nsecond\nfirst');
  });
});
