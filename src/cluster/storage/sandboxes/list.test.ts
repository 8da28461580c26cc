import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { stubBrowser } from '../testing/browser.ts';
import { presets } from './presets.ts';

beforeEach(() => {
  stubBrowser();
  vi.stubGlobal('addEventListener', () => {});
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.resetModules();
});

async function openTab(url: string) {
  vi.resetModules();
  sessionStorage.clear();
  vi.stubGlobal('location', new URL(url, 'https://drydock.test/'));
  await (await import('./enter.ts')).enterSandbox();
  return import('./list.ts');
}

const sandbox = (id: string) => ({ id, title: id, created: 1, opened: 1, slot: 'lesson', isolated: true });

test("a real cluster is never shown with the files of other people's content", async () => {
  const { writeEntry } = await openTab('');
  writeEntry({ id: 'sandbox-own', title: 'Own', created: 1, opened: 1 });
  writeEntry({ id: 'drydock', title: 'Link', created: 2, opened: 2, foreign: true });
  expect((await openTab('')).currentSandbox.id).toBe('drydock');
  expect((await openTab('?window')).currentSandbox.id).toBe('sandbox-own');
});

test.each(Object.entries(presets))('?cluster=%s creates its preset once', async (slot, { config }) => {
  const { currentSandbox, scopedKey } = await openTab(`?cluster=${slot}`);
  expect(localStorage.getItem(scopedKey('drydock/config'))).toBe(JSON.stringify(config()));
  expect((await openTab(`?cluster=${slot}`)).currentSandbox.id).toBe(currentSandbox.id);
});

test.each([
  ['sandbox-12', '', 'sandbox-12'],
  ['constructor', '', 'constructor'],
  ['lesson', '', 'lesson'],
  ['lesson', '#lesson/etcd-backup/2', ''],
  ['lesson', '#exam/cka/a', ''],
])('in a new browser, ?cluster=%s%s reports %j as missing', async (name, hash, missing) => {
  expect(await openTab(`?cluster=${name}${hash}`)).toMatchObject({
    missingSandbox: missing,
    currentSandbox: { id: 'drydock' },
  });
  expect(location.search + location.hash).toBe(hash);
});

test("a paper's URL opens no other paper's sandbox", async () => {
  const { writeEntry } = await openTab('');
  for (const id of ['a', 'b']) writeEntry({ ...sandbox(id), owner: `exam/cka/${id}` });
  for (const [hash, id] of Object.entries({
    'exam/cka/b': 'b',
    'exam/cka/a': 'a',
    'exam/cka/c': 'drydock',
    'lesson/x': 'drydock',
  }))
    expect((await openTab(`?cluster=lesson#${hash}`)).currentSandbox.id).toBe(id);
});

test('keeping or renaming clears the disposable mark, also in a tab that does not know it', async () => {
  const { writeEntry, keepSandbox, renameSandbox, listSandboxes } = await openTab('');
  for (const id of ['untouched', 'kept', 'renamed', 'old']) writeEntry({ ...sandbox(id), disposable: true });
  keepSandbox('kept');
  renameSandbox('renamed', 'renamed - KEEP');
  const key = 'drydock-clusters/old';
  localStorage.setItem(key, JSON.stringify({ ...JSON.parse(localStorage.getItem(key) ?? ''), title: 'Mine' }));
  expect(listSandboxes().filter(({ disposable }) => disposable)).toMatchObject([{ id: 'untouched' }]);
});
