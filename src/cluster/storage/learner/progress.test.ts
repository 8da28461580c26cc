import { afterEach, beforeEach, expect, test } from 'vitest';
import { attemptOf } from '../../learner/progress.ts';
import { convertBackupData } from '../legacy/backup.ts';
import { splitContent } from '../legacy/sandbox-file.ts';
import { firstId } from '../names.ts';
import { addFileData, countNew, learnerDataOf } from '../sandbox-file/file-data.ts';
import { readStored, type Settings } from '../sandboxes/settings.ts';
import { stubBrowser, unstubBrowser } from '../testing/browser.ts';
import { closePage } from '../testing/close-page.ts';
import { addOldEntry } from '../testing/entries.ts';
import { openPage } from '../testing/page.ts';
import { listImportedLessons } from './imported-lessons.ts';
import { addLearnerData, exportLearnerData, noLearnerData, readLearnerData } from './learner-data.ts';
import { lessonProgress } from './progress.ts';
import { learnerSettings } from './settings.ts';

let faults: ReturnType<typeof stubBrowser>;

beforeEach(() => {
  faults = stubBrowser();
});
afterEach(unstubBrowser);

const settings = (values: object) =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [`drydock/${key}`, JSON.stringify(value)]));
const passed = (...tasks: string[]) => ({ started: true, passed: tasks });
const collection = (name: string, text = name) => ({ name, address: '', texts: { 'a/lesson.md': `title: ${text}` } });
const stateOf = (lesson: string, id: string) => readStored<{ passed?: string[] }>(`lesson-state/${lesson}`, {}, id);
const stateIn = (kept: Settings, lesson: string) =>
  JSON.parse(splitContent({ now: 0, kept }).content.kept[`drydock/lesson-state/${lesson}`] ?? '{}');
const openFile = (kept: Settings) => addFileData(learnerDataOf(kept), 'new');
const backUp = () => readLearnerData(JSON.parse(JSON.stringify(exportLearnerData([]))));

/** The current attempt, and where it continues. */
function progressOf(lesson: string) {
  const attempt = attemptOf(lessonProgress.get(lesson));
  return { ...attempt, ...attempt.bookmark.value };
}

/** Writes settings as an earlier release did. */
function store(values: object) {
  for (const [key, value] of Object.entries(settings(values))) localStorage.setItem(key, value);
}

function upgradeFrom(values: object): Promise<void> {
  store(values);
  return openPage();
}

test('formats 1 and 2 are split between the learner and the sandbox that ran the lesson', async () => {
  addOldEntry(firstId);
  addOldEntry('separate-own', { owner: 'etcd-backup@digest' });
  const state = { ...passed('x'), since: 7, setUp: { started: 2, ended: 1 } };
  await upgradeFrom({
    'lesson/06-the-majority': { ...passed('x'), step: 2 },
    'lesson/etcd-backup': { ...state, format: 2 },
  });
  expect(progressOf('06-the-majority')).toMatchObject({ passed: ['x'], step: 2, sandbox: firstId });
  // Its objects have been renamed since format 1, so it must be set up again.
  expect(stateOf('06-the-majority', firstId)).toMatchObject({ started: false, passed: ['x'] });
  expect(stateOf('etcd-backup', 'separate-own')).toMatchObject(state);
  expect(stateOf('etcd-backup', firstId)).toEqual({});
});

test('an old record belongs to the lesson slot of its release, not to a fork or a newer sandbox', async () => {
  const slots = { 'separate-1': 'lesson', 'separate-2': 'fork', 'sandbox-3': 'lesson' };
  for (const [opened, [id, slot]] of Object.entries(slots).entries())
    addOldEntry(id, { slot, owner: 'a@digest', opened });
  await upgradeFrom({ 'lesson/a': passed('x') });
  expect(progressOf('a').sandbox).toBe('separate-1');
  expect(Object.keys(slots).map((id) => stateOf('a', id).passed)).toEqual([['x'], ['x'], undefined]);
});

test('a merge adds tasks, and each sandbox keeps its own state', async () => {
  addOldEntry(firstId);
  await upgradeFrom({ 'lesson/a': { ...passed('x', 'y'), format: 2, answers: { q: 1 }, began: 10, ended: 30 } });
  const file = settings({
    'lesson/a': { ...passed('y', 'z'), helped: ['y', 'z'], answers: { q: 0 }, began: 20 },
    'lesson/b': passed('x'),
  });
  await openFile(file);
  expect(progressOf('a')).toMatchObject({
    passed: ['x', 'y', 'z'],
    helped: ['z'],
    answers: { q: [{ value: 1 }, { value: 0 }] },
    sandbox: firstId,
  });
  expect(progressOf('b').sandbox).toBe('new');
  expect(stateOf('a', firstId)).toMatchObject(passed('x', 'y'));
  expect(stateIn(file, 'a')).toMatchObject(passed('y', 'z'));
});

test.each(['', 'null', '[]', '{"started":false,"passed":"x","step":-1,"answers":[1],"tries":{"__proto__":{}}}'])(
  'the record %j changes nothing',
  async (text) => {
    await upgradeFrom({ 'lesson/a': passed('x'), class: { code: 'mine', key: 'k' } });
    const before = backUp();
    await openFile({ 'drydock/lesson/a': text, 'drydock/lessons-brought': text, 'drydock/class': text });
    expect(backUp()).toEqual(before);
    expect([Object.keys(before.lessons), learnerSettings.get('class')?.code]).toEqual([['a'], 'mine']);
  },
);

test.each([
  ['an empty browser', {}, 1],
  ['other passes', { passed: ['y'], answers: { q: 0 } }, 1],
  ['the same passes, but another answer', { passed: ['x'], answers: { q: 1 } }, 1],
  ['all of it', { passed: ['x', 'y'], answers: { q: 1 }, firstAnswers: { q: 0 } }, 0],
])('the lessons to ask about, given %s', async (_, own, count) => {
  await upgradeFrom({ 'lesson/a': { started: true, ...own } });
  expect(countNew(learnerDataOf(settings({ 'lesson/a': { ...passed('x'), answers: { q: 0 } } }))).lessons).toBe(count);
});

/** Each imported lesson's source, text and passed tasks. */
const imported = () =>
  listImportedLessons().map(({ source, texts }) => [source, texts['a/lesson.md'], progressOf(`~a/${source}`).passed]);

const released = {
  'lessons-brought': collection('open'),
  'lesson/~a': passed('x'),
  'lessons-stored/host/b.zip': collection('host/b.zip', 'B'),
  'lessons-aside/host/b.zip': { '~a': { ...passed('y'), format: 4 } },
  'lessons-stored/open': collection('open', 'older'),
  'lessons-aside/lost': { '~a': passed('z'), '~b': passed('w') },
};

function expectReleased() {
  expect(imported()).toEqual([
    ['open', 'title: open', ['x']],
    ['host/b.zip', 'title: B', ['y']],
    ['open (version 2)', 'title: older', []],
  ]);
  expect(listImportedLessons()[0]?.id).toBe('~a');
  expect([progressOf('~a/lost').passed, progressOf('~b/lost').passed]).toEqual([['z'], ['w']]);
}

test.each(['quota', 'full', 'crash'] as const)(
  'collections migrate despite a fault at any write: %s',
  async (fault) => {
    for (let at = 0; at < 16; at++) {
      faults = stubBrowser();
      store(released);
      faults.inject({ fault, at });
      await openPage();
      const meanwhile = backUp();
      closePage();
      faults.inject();
      await openPage();
      expectReleased();
      expect(Object.keys(localStorage).filter((key) => key.startsWith('drydock/lesson'))).toEqual([]);
      // the backup that was made meanwhile is complete
      stubBrowser();
      await addLearnerData(meanwhile, String);
      expectReleased();
    }
  },
);

test("a file's lessons arrive without its progress", async () => {
  const file = settings({ ...released, 'lesson/b': passed('x'), 'lesson-path': 'x' });
  await addFileData({ importedLessons: learnerDataOf(file).importedLessons }, 'new');
  expect(listImportedLessons()).toHaveLength(3);
  expect([lessonProgress.all(), learnerSettings.get('lesson-path')]).toEqual([[], undefined]);
  expect(stateIn(file, 'b').passed).toEqual(['x']);
});

test('progress in the old format adds to the migrated progress', async () => {
  await upgradeFrom(released);
  await upgradeFrom({ 'lessons-brought': collection('open'), 'lesson/~a': passed('later') });
  expect(progressOf('~a/open').passed).toEqual(['later', 'x']);
});

test.each([0, 1])('an old sandbox file opens whole, even after a quota error at write %i', async (at) => {
  await openPage({ enters: false });
  faults.inject({ fault: 'full', at });
  await expect(openFile(settings(released))).rejects.toThrow();
  expect(backUp()).toEqual(noLearnerData);
  faults.inject();
  await openFile(settings(released));
  await openPage();
  expectReleased();
});

test.each([
  ['version', 'Pods\nrevised', ['x', 'y'], []],
  ['lesson', 'Jobs', ['x'], ['y']],
])('a backup adds a different %s of the same source and ID, once', async (_, text, own, added) => {
  await upgradeFrom({
    'lessons-brought': collection('a.zip', text),
    'lesson/~a': passed('y'),
    'lesson/b': passed('x'),
  });
  const backup = backUp();
  stubBrowser();
  await upgradeFrom({ 'lessons-brought': collection('a.zip', 'Pods'), 'lesson/~a': passed('x') });
  const ids = (id: string) => `restored-${id}`;
  for (const kinds of [['importedLessons', 'lessons'], []]) expect(await addLearnerData(backup, ids)).toEqual(kinds);
  expect(imported()).toEqual([
    ['a.zip', 'title: Pods', own],
    ['a.zip (version 2)', `title: ${text}`, added],
  ]);
  expect(progressOf('b').sandbox).toBe(ids(firstId));
});

test.each([null, 'x', { settings: { 'drydock/class': '{}' } }, { id: 'probes', source: '', root: '', texts: {} }])(
  'restoring %j adds nothing',
  async (offered) => {
    const old = convertBackupData({ progress: offered, importedLessons: offered });
    for (const data of [old, readLearnerData(offered), readLearnerData({ importedLessons: offered })])
      expect(await addLearnerData(data, String)).toEqual([]);
    expect(backUp()).toEqual(noLearnerData);
  },
);
