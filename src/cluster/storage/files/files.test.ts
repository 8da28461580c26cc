import { IDBFactory } from 'fake-indexeddb';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { exportEntries } from '../../../base/files/archive.ts';
import type { FileTree } from '../../../base/files/file-tree.ts';
import { nameOf, pathOf } from '../../../base/files/path.ts';
import { convertBrowser } from '../legacy/browser.ts';
import { readStored } from '../sandboxes/settings.ts';
import { stubBrowser, unstubBrowser } from '../testing/browser.ts';
import { closePage } from '../testing/close-page.ts';
import { openPage } from '../testing/page.ts';
import { openSandboxFiles, withSandboxFiles } from './files.ts';

const legacy = { 'file/a.yaml': 'a', 'file/app/b': '\ufffd', 'file-binary/app/b': '/w==', 'file//tmp/c': '' };
const original = { 'a.yaml': 'a', 'app/b': '\xff', '/tmp/c': '' };
/** Called before each storage operation, which fails if it throws. */
let intercept: (operation: string) => void;

function writeOld(settings: Record<string, unknown>, scope = '') {
  for (const [key, value] of Object.entries(settings))
    localStorage.setItem(`${scope}drydock/${key}`, JSON.stringify(value));
}

const filesOf = (tree: FileTree) =>
  Object.fromEntries(
    exportEntries(tree).flatMap(({ path, content }) =>
      content ? [[nameOf(path), Buffer.from(content).toString('latin1')]] : [],
    ),
  );
const first = { id: 'drydock' };
const quotaError = () => new DOMException('', 'QuotaExceededError');
const oldKeys = () => Object.keys(localStorage).filter((key) => key.includes('drydock/file'));

/** Loads the page, and reads a sandbox's files. */
async function read(sandbox = first) {
  await openPage();
  return withSandboxFiles(sandbox, filesOf);
}

/** Loads the page, and opens the files as the editor does. */
const openTab = () => openPage().then(openSandboxFiles);

function reset() {
  closePage();
  intercept = () => {};
  localStorage.clear();
  vi.stubGlobal('indexedDB', new IDBFactory());
}

function intercepted<Name extends string>(target: Record<Name, (...args: never[]) => unknown>, name: Name) {
  const real = target[name];
  vi.spyOn(target as Record<string, typeof real>, name as never).mockImplementation(function (
    this: unknown,
    ...args: never[]
  ) {
    intercept(name);
    return real.apply(this, args);
  } as never);
}

beforeEach(() => {
  stubBrowser();
  reset();
  intercepted(localStorage, 'setItem');
  intercepted(localStorage, 'removeItem');
  intercepted(IDBFactory.prototype, 'open');
  intercepted(IDBObjectStore.prototype, 'put');
});

afterEach(() => {
  vi.restoreAllMocks();
  unstubBrowser();
});

test('migrates each sandbox separately', async () => {
  writeOld({ ...legacy, 'file-open': 'a.yaml' });
  writeOld({ 'file/a.yaml': 'preset', files: ['a.yaml'] }, 'separate-1/');
  const tab = await openTab();
  expect([filesOf(tab.tree), await read({ id: 'separate-1' })]).toEqual([original, { 'a.yaml': 'preset' }]);
  expect([readStored('file-open', ''), readStored('files', [], 'separate-1')]).toEqual(['a.yaml', ['a.yaml']]);
  expect(oldKeys()).toEqual([]);
});

test('two conversions that start at once migrate each file once', async () => {
  await openPage();
  writeOld(legacy);
  await Promise.all([convertBrowser(first.id), convertBrowser(first.id)]);
  expect([await read(), oldKeys()]).toEqual([original, []]);
});

test('a script that was stored without a mode is executable', async () => {
  writeOld({ 'file/run': '#!/bin/sh', 'file/a.yaml': '' });
  await openPage();
  const modes = await withSandboxFiles(first, (tree) =>
    ['run', 'a.yaml'].map((name) => tree.stat(`/home/you/${name}`)?.mode),
  );
  expect(modes).toEqual([0o755, 0o644]);
});

test('a sandbox whose files were all deleted is not new', async () => {
  expect((await openTab()).isNew).toBe(true);
  writeOld({ files: [] });
  expect((await openTab()).isNew).toBe(false);
});

test.each(['one error', 'full storage', 'a crash'])('survives %s at every storage operation', async (fault) => {
  for (let step = 0, count = 1; step < count; step++) {
    reset();
    writeOld(legacy);
    count = 0;
    intercept = (operation) => {
      const since = count++ - step;
      const isWrite = operation === 'put' || operation === 'setItem';
      if (fault === 'one error' ? since === 0 : since >= 0 && (isWrite || fault === 'a crash')) throw quotaError();
    };
    const shown = await read().catch(String);
    if (fault !== 'a crash') expect(shown, `step ${step}`).toEqual(original);
    closePage();
    intercept = () => {};
    expect(await read(), `step ${step}`).toEqual(original);
    expect(oldKeys()).toEqual([]);
  }
});

test('keeps the old copy if the new one cannot be read back', async () => {
  writeOld(legacy);
  intercept = (operation) => operation === 'put' && vi.stubGlobal('indexedDB', new IDBFactory());
  expect(await read()).toEqual(original);
  expect(oldKeys()).toHaveLength(4);
});

test('while IndexedDB is full, the files are shown from memory and their old copy stays', async () => {
  writeOld(legacy);
  intercept = (operation) => {
    if (operation === 'put') throw quotaError();
  };
  const { tree, error } = await openTab();
  expect(error).toMatchObject({ code: 'ENOSPC' });
  expect([filesOf(tree), oldKeys().length]).toEqual([original, 4]);
  intercept = () => {};
  expect([await read(), oldKeys()]).toEqual([original, []]);
});

test('keeps an edit that a tab of an earlier release makes during the migration', async () => {
  writeOld(legacy);
  intercept = (operation) => operation === 'put' && writeOld({ 'file/a.yaml': 'typed' });
  await read();
  expect(await read()).toEqual({ ...original, 'a.recovered.yaml': 'typed' });
});

test('files that reach localStorage after the migration overwrite nothing', async () => {
  writeOld(legacy);
  const { tree } = await openTab();
  tree.writeFile(pathOf('a.yaml'), 'new tab');
  await tree.sync();
  writeOld({ 'file/a.yaml': 'old tab', 'file/d': 'd', 'file//tmp/c': '' });
  await convertBrowser(first.id);
  await expect
    .poll(() => filesOf(tree))
    .toEqual({ ...original, 'a.yaml': 'new tab', 'a.recovered.yaml': 'old tab', d: 'd' });
});
