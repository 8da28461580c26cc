import { IDBFactory } from 'fake-indexeddb';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { exportEntries } from '../../../files/archive.ts';
import type { FileTree } from '../../../files/file-tree.ts';
import { nameOf, pathOf } from '../../../files/path.ts';
import { keysUnder } from '../sandboxes/list.ts';
import { stubBrowser } from '../testing/browser.ts';
import { withSandboxFiles } from './files.ts';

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
const read = (sandbox = first) => withSandboxFiles(sandbox, filesOf);
const quotaError = () => new DOMException('', 'QuotaExceededError');

async function loadPage() {
  vi.resetModules();
  return (await import('./files.ts')).openSandboxFiles();
}

function reset() {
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
  vi.unstubAllGlobals();
});

test('migrates each sandbox separately, also from two tabs at once', async () => {
  writeOld({ ...legacy, 'file-open': 'a.yaml' });
  writeOld({ 'file/a.yaml': 'preset', files: ['a.yaml'] }, 'separate-1/');
  expect(await Promise.all([read(), read(), read({ id: 'separate-1' })])).toEqual([
    original,
    original,
    { 'a.yaml': 'preset' },
  ]);
  expect(keysUnder('').sort()).toEqual(['drydock/file-open', 'separate-1/drydock/files']);
});

test('a script that was stored without a mode is executable', async () => {
  writeOld({ 'file/run': '#!/bin/sh', 'file/a.yaml': '' });
  const modes = await withSandboxFiles(first, (tree) =>
    ['run', 'a.yaml'].map((name) => tree.stat(`/home/you/${name}`)?.mode),
  );
  expect(modes).toEqual([0o755, 0o644]);
});

test('a sandbox whose files were all deleted is not new', async () => {
  expect((await loadPage()).isNew).toBe(true);
  writeOld({ files: [] });
  expect((await loadPage()).isNew).toBe(false);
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
    const { tree } = await loadPage();
    if (fault !== 'a crash') expect(filesOf(tree), `step ${step}`).toEqual(original);
    intercept = () => {};
    expect(await read(), `step ${step}`).toEqual(original);
    expect(keysUnder('').filter((key) => key !== 'drydock/files')).toEqual([]);
  }
});

test('keeps the old copy if the new one cannot be read back', async () => {
  writeOld(legacy);
  intercept = (operation) => operation === 'put' && vi.stubGlobal('indexedDB', new IDBFactory());
  expect(await read()).toEqual(original);
  expect(localStorage.length).toBe(4);
});

test('edits are kept while IndexedDB is full', async () => {
  writeOld(legacy);
  intercept = (operation) => {
    if (operation === 'put') throw quotaError();
  };
  const { tree, error } = await loadPage();
  expect(error).toMatchObject({ code: 'ENOSPC' });
  tree.writeFile(pathOf('a.yaml'), 'edited');
  tree.rename(pathOf('app'), pathOf('src'));
  await tree.sync();
  intercept = (operation) => {
    if (operation === 'setItem') throw quotaError();
  };
  tree.rename('/tmp/c', '/tmp/d');
  await expect(tree.sync()).rejects.toThrow('No space left on device');
  intercept = () => {};
  expect(await read()).toEqual({ 'a.yaml': 'edited', 'src/b': '\xff', '/tmp/c': '' });
});

test('keeps an edit that a tab without IndexedDB makes during the migration', async () => {
  writeOld(legacy);
  intercept = (operation) => operation === 'put' && writeOld({ 'file/a.yaml': 'typed' });
  await read();
  expect(await read()).toEqual({ ...original, 'a.recovered.yaml': 'typed' });
});

test('files that reach localStorage after the migration overwrite nothing', async () => {
  writeOld(legacy);
  const { tree } = await loadPage();
  tree.writeFile(pathOf('a.yaml'), 'new tab');
  await tree.sync();
  writeOld({ 'file/a.yaml': 'old tab', 'file/d': 'd', 'file//tmp/c': '' });
  await read();
  await expect
    .poll(() => filesOf(tree))
    .toEqual({ ...original, 'a.yaml': 'new tab', 'a.recovered.yaml': 'old tab', d: 'd' });
});
