import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { presets } from '../../sandbox/presets.ts';
import { stubBrowser, unstubBrowser } from '../testing/browser.ts';
import { addEntry, addOldEntry } from '../testing/entries.ts';
import { openPage } from '../testing/page.ts';
import { currentSandbox, keepSandbox, listSandboxes, renameSandbox } from './list.ts';
import { missingSandbox } from './navigation.ts';
import { readSetting } from './settings.ts';

beforeEach(() => void stubBrowser());
afterEach(unstubBrowser);

/** Resolves with the ID of the sandbox that it shows. */
async function openTab(url: string): Promise<string> {
  sessionStorage.clear();
  vi.stubGlobal('location', new URL(url, 'https://drydock.test/'));
  await openPage();
  return currentSandbox.id;
}

const inSlot = { slot: 'lesson', isolated: true };

test("a real cluster is never shown with the files of other people's content", async () => {
  await openTab('');
  addEntry('sandbox-own', { title: 'Own', created: 1, opened: 1 });
  addEntry('drydock', { title: 'Link', created: 2, opened: 2, foreign: true });
  expect(await openTab('')).toBe('drydock');
  expect(await openTab('?window')).toBe('sandbox-own');
});

test.each(Object.entries(presets))('?cluster=%s creates its preset once', async (slot, { config }) => {
  const id = await openTab(`?cluster=${slot}`);
  expect(readSetting('drydock/config')).toBe(JSON.stringify(config()));
  expect(await openTab(`?cluster=${slot}`)).toBe(id);
});

test.each([
  ['sandbox-12', '', 'sandbox-12'],
  ['constructor', '', 'constructor'],
  ['lesson', '', 'lesson'],
  ['lesson', '#lesson/etcd-backup/2', ''],
  ['lesson', '#exam/cka/a', ''],
])('in a new browser, ?cluster=%s%s reports %j as missing', async (name, hash, missing) => {
  expect([await openTab(`?cluster=${name}${hash}`), missingSandbox]).toEqual(['drydock', missing]);
  expect(location.search + location.hash).toBe(hash);
});

test("a paper's URL opens no other paper's sandbox", async () => {
  await openTab('');
  for (const id of ['a', 'b']) addEntry(id, { ...inSlot, owner: `exam/cka/${id}` });
  for (const [hash, id] of Object.entries({
    'exam/cka/b': 'b',
    'exam/cka/a': 'a',
    'exam/cka/c': 'drydock',
    'lesson/x': 'drydock',
  }))
    expect(await openTab(`?cluster=lesson#${hash}`)).toBe(id);
});

test('keeping or renaming clears the disposable mark, also if an earlier release did it', async () => {
  await openTab('');
  for (const id of ['untouched', 'kept', 'renamed']) addEntry(id, { ...inSlot, disposable: true });
  keepSandbox('kept');
  renameSandbox('renamed', 'renamed - KEEP');
  addOldEntry('sandbox-old', { ...inSlot, title: 'Task', disposableAs: 'Task' });
  addOldEntry('sandbox-renamed', { ...inSlot, title: 'Mine', disposableAs: 'Task' });
  await openTab('');
  const disposable = listSandboxes().filter((each) => each.disposable);
  expect(disposable.map(({ id }) => id).sort()).toEqual(['sandbox-old', 'untouched']);
});
