import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { firstId } from '../names.ts';
import { keysUnder, writeEntry } from '../sandboxes/list.ts';
import { stubBrowser } from '../testing/browser.ts';
import { importedLessonsData, listImportedLessons } from './imported-lessons.ts';
import { countNewProgress, mergeProgress, progressData, progressSettings, upgradeProgress } from './progress.ts';

let faults: ReturnType<typeof stubBrowser>;
const list = (id: string, owner?: string) => writeEntry({ id, owner, title: id, created: 0, opened: 0 });

beforeEach(() => {
  faults = stubBrowser();
  list(firstId);
});
afterEach(() => vi.unstubAllGlobals());

const settings = (values: object) =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [`drydock/${key}`, JSON.stringify(value)]));
const read = (key: string, scope = '') => JSON.parse(localStorage.getItem(`${scope}drydock/${key}`) ?? 'null');
const passed = (...tasks: string[]) => ({ started: true, passed: tasks });
const collection = (name: string, text = name) => ({ name, address: '', texts: { 'a/lesson.md': `title: ${text}` } });
function store(values: object) {
  for (const [key, value] of Object.entries(settings(values))) localStorage.setItem(key, value);
}

test('formats 1 and 2 are split between the learner and the sandbox that ran the lesson', () => {
  list('own', 'etcd-backup@digest');
  const state = { ...passed('x'), format: 2, since: 7, setUp: { started: 2, ended: 1 } };
  store({ 'lesson/06-the-majority': { ...passed('x'), step: 2 }, 'lesson/etcd-backup': state });
  upgradeProgress();
  expect(read('lesson/06-the-majority')).toMatchObject({ format: 4, passed: ['x'], step: 2, sandbox: firstId });
  expect(read('lesson-state/06-the-majority')).toMatchObject({ ...passed('x'), format: 1 });
  expect(read('lesson-state/etcd-backup', 'own/')).toMatchObject(state);
  expect(read('lesson-state/etcd-backup')).toBeNull();
});

test('an old record belongs to the lesson slot of its release, not to a fork or a newer sandbox', () => {
  const slots = { 'separate-1': 'lesson', 'separate-2': 'fork', 'sandbox-3': 'lesson' };
  for (const [opened, [id, slot]] of Object.entries(slots).entries())
    writeEntry({ id, slot, owner: 'a@digest', title: id, created: 0, opened });
  store({ 'lesson/a': passed('x') });
  upgradeProgress();
  expect(read('lesson/a').sandbox).toBe('separate-1');
  expect(Object.keys(slots).map((id) => read('lesson-state/a', `${id}/`)?.passed)).toEqual([['x'], ['x'], undefined]);
});

test('a merge adds tasks, and each sandbox keeps its own state', async () => {
  store({ 'lesson/a': { ...passed('x', 'y'), format: 2, answers: { q: 1 } } });
  await mergeProgress(
    settings({ 'lesson/a': { ...passed('y', 'z'), helped: ['y', 'z'], answers: { q: 0 } }, 'lesson/b': passed('x') }),
    'new',
  );
  expect(read('lesson/a')).toMatchObject({
    passed: ['x', 'y', 'z'],
    helped: ['z'],
    answers: { q: 1 },
    sandbox: firstId,
  });
  expect(read('lesson/b').sandbox).toBe('new');
  expect(read('lesson-state/a')).toMatchObject({ passed: ['x', 'y'], format: 2 });
  expect(read('lesson-state/a', 'new/')).toMatchObject({ passed: ['y', 'z'], format: 1 });
});

test.each(['', 'null', '[]', '{"started":false,"passed":"x","step":-1,"answers":[1],"tries":{"__proto__":{}}}'])(
  'the record %j changes nothing',
  async (text) => {
    store({ 'lesson/a': passed('x'), class: 'mine' });
    const before = await progressSettings();
    await mergeProgress({ 'drydock/lesson/a': text, 'drydock/lessons-brought': text, 'drydock/class': text }, 'new');
    expect([await progressSettings(), read('class')]).toEqual([before, 'mine']);
    expect(Object.keys(before)).toEqual(['drydock/lesson/a']);
  },
);

test.each([
  ['an empty browser', {}, 1],
  ['other passes', { passed: ['y'], answers: { q: 0 } }, 1],
  ['the same passes, but another answer', { passed: ['x'], answers: { q: 1 } }, 1],
  ['all of it', { passed: ['x', 'y'], answers: { q: 1 }, firstAnswers: { q: 0 } }, 0],
])('the lessons to ask about, given %s', (_, own, count) => {
  store({ 'lesson/a': { started: true, ...own } });
  expect(countNewProgress(settings({ 'lesson/a': { ...passed('x'), answers: { q: 0 } } }))).toBe(count);
});

/** Each imported lesson's source, text and passed tasks. */
const imported = async () =>
  (await listImportedLessons()).map(({ source, texts }) => [
    source,
    texts['a/lesson.md'],
    read(`lesson/~a/${source}`)?.passed,
  ]);

const released = {
  'lessons-brought': collection('open'),
  'lesson/~a': passed('x'),
  'lessons-stored/host/b.zip': collection('host/b.zip', 'B'),
  'lessons-aside/host/b.zip': { '~a': { ...passed('y'), format: 4 } },
  'lessons-stored/open': collection('open', 'older'),
  'lessons-aside/lost': { '~a': passed('z'), '~b': passed('w') },
};

async function expectReleased() {
  expect(await imported()).toEqual([
    ['open', 'title: open', ['x']],
    ['host/b.zip', 'title: B', ['y']],
    ['open (version 2)', 'title: older', undefined],
  ]);
  expect((await listImportedLessons())[0]?.id).toBe('~a');
  expect([read('lesson/~a/lost').passed, read('lesson/~b/lost').passed]).toEqual([['z'], ['w']]);
}

test.each(['quota', 'full', 'crash'] as const)(
  'collections migrate despite a fault at any write: %s',
  async (fault) => {
    for (let at = 0; at < 16; at++) {
      faults = stubBrowser();
      store(released);
      faults.inject({ fault, at });
      const file = await progressSettings();
      faults.inject();
      upgradeProgress();
      await expectReleased();
      expect(keysUnder('drydock/lessons-').map((key) => read(key.slice(8)).texts)).toEqual([{}]);
      // the file that was saved meanwhile is complete
      stubBrowser();
      await mergeProgress(file, 'new');
      await expectReleased();
    }
  },
);

test("a file's lessons arrive without its progress", async () => {
  await mergeProgress(settings({ ...released, 'lesson/b': passed('x'), 'lesson-path': 'x' }), 'new', {
    lessonsOnly: true,
  });
  expect(await listImportedLessons()).toHaveLength(3);
  expect([keysUnder('drydock/lesson/'), read('lesson-path')]).toEqual([[], null]);
  expect(read('lesson-state/b', 'new/').passed).toEqual(['x']);
});

test('progress in the old format adds to the migrated progress', async () => {
  store(released);
  await progressSettings();
  store({ 'lesson/~a': passed('later') });
  upgradeProgress();
  expect(read('lesson/~a/open').passed).toEqual(['x', 'later']);
});

test.each([0, 1, 2, 3, 4])('an old sandbox file opens whole, even after a quota error at write %i', async (at) => {
  faults.inject({ fault: 'full', at });
  await expect(mergeProgress(settings(released), 'new')).rejects.toThrow();
  faults.inject();
  await mergeProgress(settings(released), 'new');
  await expectReleased();
});

test.each([
  ['version', 'Pods\nrevised', ['x', 'y'], undefined],
  ['lesson', 'Jobs', ['x'], ['y']],
])('a backup adds a different %s of the same source and ID, once', async (_, text, own, added) => {
  store({ 'lessons-brought': collection('a.zip', text), 'lesson/~a': passed('y'), 'lesson/b': passed('x') });
  const [lessons, progress] = JSON.parse(
    JSON.stringify([await importedLessonsData.export(), await progressData.export()]),
  );
  stubBrowser();
  store({ 'lessons-brought': collection('a.zip', 'Pods'), 'lesson/~a': passed('x') });
  const ids = (id: string) => `restored-${id}`;
  for (const counts of [
    [1, 2],
    [0, 0],
  ])
    expect([await importedLessonsData.merge(lessons, ids), await progressData.merge(progress, ids)]).toEqual(counts);
  expect(await imported()).toEqual([
    ['a.zip', 'title: Pods', own],
    ['a.zip (version 2)', `title: ${text}`, added],
  ]);
  expect(read('lesson/b').sandbox).toBe(ids(firstId));
});

test.each([null, 'x', { settings: { 'drydock/class': '{}' } }, { id: 'probes', source: '', root: '', texts: {} }])(
  'restoring %j adds nothing',
  async (offered) => {
    for (const data of [importedLessonsData, progressData]) expect(await data.merge(offered, String)).toBe(0);
    expect(keysUnder('drydock/')).toEqual([]);
  },
);
