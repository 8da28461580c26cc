// Which sandboxes get the foreign mark, and what they inherit.

import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { createBackup } from '../backup/create.ts';
import { openBackup } from '../backup/file.ts';
import { originOfBackup } from '../backup/origin.ts';
import { restoreBackup } from '../backup/restore.ts';
import { readSandbox } from '../sandbox-file/export.ts';
import { createSandbox, duplicateSandbox, importSandbox } from '../sandbox-file/import.ts';
import { stubBrowser, unstubBrowser } from '../testing/browser.ts';
import { addOldEntry } from '../testing/entries.ts';
import { openPage } from '../testing/page.ts';
import { fileWith, linkWith, writeOldSandbox, writeSetAside } from '../testing/profile.ts';
import { adoptAsOwn, listSandboxes, requireSandbox } from './list.ts';
import { removeStored, settingsOf, storeSettings } from './settings.ts';
import { getsLearnerProfile, isForeign, mayRunDotfiles } from './trust.ts';

beforeEach(() => void stubBrowser());
afterEach(unstubBrowser);

/** The learner's sandbox, which has a built image and a CA. */
async function enterOwn(): Promise<Sandbox> {
  await writeOldSandbox('mine');
  await openPage();
  await storeSettings('drydock', { 'drydock/pki/drydock/ca': '"private key"' });
  return requireSandbox('drydock');
}

async function inheritanceOf(sandbox: Sandbox) {
  const { data } = await readSandbox(sandbox, {});
  return {
    foreign: isForeign(requireSandbox(sandbox.id)),
    hasImage: (await data.bytes.text()).includes('image of mine'),
    hasCa: Object.values(settingsOf(sandbox.id)).includes('"private key"'),
  };
}

test('a link or file is foreign and inherits nothing, and so do its copies', async () => {
  await enterOwn();
  const link = await importSandbox(await linkWith(''), { title: 'Link' });
  const copies = [
    link,
    await importSandbox(await fileWith('theirs'), { title: 'File', isOthersWork: true }),
    await importSandbox(await fileWith('theirs'), { title: 'File with my progress' }),
    await importSandbox(await linkWith(''), { title: 'Fork', forkOf: link }),
    await duplicateSandbox(link.id),
  ];
  for (const copy of copies)
    expect(await inheritanceOf(copy), copy.title).toEqual({ foreign: true, hasImage: false, hasCa: false });
});

test("a fork or duplicate of the learner's sandbox is theirs, and inherits its images and CA", async () => {
  const own = await enterOwn();
  const fork = await importSandbox(await linkWith(''), { title: 'Fork', forkOf: own });
  for (const copy of [fork, await duplicateSandbox(own.id)])
    expect(await inheritanceOf(copy), copy.title).toEqual({ foreign: false, hasImage: true, hasCa: true });
});

test("the learner's backup keeps its marks, and all sandboxes of someone else's are foreign", async () => {
  await enterOwn();
  await importSandbox(await linkWith(''), { title: 'Link' });
  const backup = await openBackup((await createBackup()).file);
  expect(originOfBackup(backup).isKnownAsOwn).toBe(true);
  async function restoreElsewhere(isOthersWork: boolean) {
    stubBrowser();
    expect(originOfBackup(backup).isKnownAsOwn).toBe(false);
    const { added } = await restoreBackup(backup, { isOthersWork });
    return Object.fromEntries(added.map(({ id, title }) => [title, isForeign(requireSandbox(id))]));
  }
  expect(await restoreElsewhere(true)).toEqual({ 'My sandbox': true, Link: true });
  expect(originOfBackup(backup).isKnownAsOwn).toBe(false);
  expect(await restoreElsewhere(false)).toEqual({ 'My sandbox': false, Link: true });
  for (const { entry } of backup.sandboxes) delete entry.foreign; // as earlier releases wrote it
  expect(await restoreElsewhere(false)).toEqual({ 'My sandbox': false, Link: true });
});

test("someone else's backup cannot take the place of the learner's Docker cluster", async () => {
  const slot = 'docker-0123456789ab';
  await enterOwn();
  const backup = await openBackup((await createBackup()).file);
  for (const { entry } of backup.sandboxes) entry.slot = slot;
  for (const isOthersWork of [true, false]) {
    stubBrowser();
    const { added } = await restoreBackup(backup, { isOthersWork });
    expect(added.map((each) => each.slot)).toEqual([isOthersWork ? undefined : slot]);
  }
});

test.each<[string, boolean, object, string?]>([
  ['an ordinary sandbox', false, {}],
  ['a preset', false, { slot: 'kubeadm', isolated: true }],
  ['a bundled lesson', false, { slot: 'lesson', owner: 'probes@course' }, 'lesson-state/probes'],
  ['a bundled paper', false, { slot: 'lesson', owner: 'exam/ckad/a' }],
  ['a set-aside sandbox', false, { source: 'sha256:0a' }],
  ['a link', true, { source: '0a1b' }],
  ['a file', true, { previous: 'drydock' }],
  ["someone else's backup", true, {}, 'foreign'],
  ['an imported lesson', true, { slot: 'lesson', owner: '~lab@course' }],
  ['a paper with imported tasks', true, { slot: 'lesson', owner: 'exam/ckad/a/~~a.b' }],
  ['a sandbox in which an imported lesson was begun', true, {}, 'lesson-state/~lab/labs.zip'],
])('what an earlier release stored for %s gets a lasting mark', async (_, expected, fields, setting) => {
  addOldEntry('sandbox-a', fields);
  if (setting) localStorage.setItem(`sandbox-a/drydock/${setting}`, 'true');
  await openPage();
  expect(isForeign(requireSandbox('sandbox-a'))).toBe(expected);
  if (setting) removeStored(setting, 'sandbox-a');
  await openPage();
  expect(requireSandbox('sandbox-a')).toMatchObject({ ...fields, foreign: expected });
});

test('a file that storage format 1 opened in the first sandbox makes that foreign', async () => {
  await writeOldSandbox('theirs');
  localStorage.setItem('drydock/volumes', '1a2b3c4d');
  await openPage();
  expect(isForeign(requireSandbox('drydock'))).toBe(true);
});

test('a file that storage format 1 opened and then set aside is foreign', async () => {
  await writeSetAside('theirs');
  await openPage({ enters: false });
  expect(listSandboxes()).toMatchObject([{ title: 'Previous sandbox', foreign: true }]);
});

test("a foreign sandbox gets the learner's profile and runs dotfiles only once the learner has adopted it", async () => {
  const { id } = await importSandbox(await linkWith(''), { title: 'Link' });
  const rights = () => [getsLearnerProfile, mayRunDotfiles].map((has) => has(requireSandbox(id)));
  expect(rights()).toEqual([false, false]);
  adoptAsOwn(id);
  expect(rights()).toEqual([true, true]);
});

test("a scenario's dotfiles run only where the learner has agreed to its scripts", async () => {
  const scenario = { title: 'Scenario', loginNode: 'controlplane', foreign: true };
  const agreed = await createSandbox(scenario);
  const restored = await createSandbox({ ...scenario, settings: { foreign: true } });
  expect([agreed, restored].map((each) => mayRunDotfiles(each))).toEqual([true, false]);
});
