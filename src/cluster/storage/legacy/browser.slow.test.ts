// Converts a profile with every kind of data that releases up to 0.7 stored. test/compatibility/upgrade/ does so with
// profiles that those releases write.

import { openDB } from 'idb';
import { afterEach, expect, test, vi } from 'vitest';
import { databaseNames } from '../../../base/env/indexeddb-connection.ts';
import { openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { attemptOf, recordOfWork } from '../../learner/progress.ts';
import { reportOf } from '../../learner/work-report.ts';
import { createBackup } from '../backup/create.ts';
import { openBackup } from '../backup/file.ts';
import { restoreBackup } from '../backup/restore.ts';
import { examResults } from '../learner/exam-results.ts';
import { selectLearner } from '../learner/identity.ts';
import { importedLessons } from '../learner/imported-lessons.ts';
import { addLearner, eraseLearner } from '../learner/learners.ts';
import { lessonProgress } from '../learner/progress.ts';
import { records } from '../learner/records.ts';
import { learnerSettings } from '../learner/settings.ts';
import { collectLeftovers, deleteSandbox } from '../sandboxes/delete.ts';
import { currentSandbox, listSandboxes } from '../sandboxes/list.ts';
import { readStored } from '../sandboxes/settings.ts';
import { storedKey } from '../site/server-keys.ts';
import { type Fault, stubBrowser } from '../testing/browser.ts';
import { closePage } from '../testing/close-page.ts';
import { openPage } from '../testing/page.ts';
import { markerOf, writeOldSandbox, writeSetAside } from '../testing/profile.ts';

afterEach(() => void vi.unstubAllGlobals());

const set = (key: string, value: unknown) => localStorage.setItem(key, JSON.stringify(value));

async function writeLearnerStore(store: string, keyPath: string, record: object): Promise<void> {
  const upgrade = (database: { createObjectStore(name: string, options: object): unknown }) =>
    database.createObjectStore(store, { keyPath });
  const database = await openDB(`drydock-learner/${store}`, 1, { upgrade });
  await database.put(store, record);
  database.close();
}

/** The lesson was finished with help in "sandbox-old", and then reset. */
async function writeOldProfile(): Promise<void> {
  await writeOldSandbox('main');
  await writeOldSandbox('slot', 'lesson');
  await writeSetAside('aside');
  const entry = { format: 2, created: 1, opened: 1, slot: 'lesson', owner: 'probes@course', isolated: true };
  set('drydock-clusters/sandbox-old', { ...entry, name: 'sandbox-old', title: 'Old', foreign: false });
  const finished = { format: 4, passed: ['a', 'b'], helped: ['b'], answers: { '1.0': 0 }, firstAnswers: { '1.0': 2 } };
  const attempt = { progress: { ...finished, began: 10, ended: 20 } };
  set('sandbox-old/drydock/lesson-state/probes', { format: 2, started: true, passed: ['a', 'b'], attempt });
  set('drydock/lesson/probes', { format: 4, started: true, began: 30, step: 1, answers: { '1.0': 0 } });
  localStorage.setItem('sandbox-old/drydock/rewind', '@');
  await openIndexedDbDisk('drydock-data/sandbox-old/settings').put('drydock/rewind', toBytes('{"large":true}'));

  const lost = { sandbox: { id: 'sandbox-lost', title: 'Lost' }, settings: { 'drydock/namespace': '"shop"' } };
  await openIndexedDbDisk('drydock-data/sandbox-lost/commit').put('record', toBytes(JSON.stringify(lost)));
  localStorage.setItem('drydock-clusters/sandbox-deleted', 'null');
  await openIndexedDbDisk('drydock/sandbox-deleted/etcd-0').put('member', toBytes('garbage'));

  set('drydock/lesson/01-from-yaml-to-process', { started: true, passed: ['apply'] });
  set('drydock/review/probes', { format: 1, items: { 'task/b': { reviews: 1, recalls: 1, time: 5 } } });
  set('drydock/exam-results/one', { format: 1, paper: 'exam/ckad/x' });
  set('drydock/class', { code: 'abc', key: 'secret', name: 'Ada' });
  set('drydock/student-name', 'Bob');
  set('drydock/student-id', 'k7');
  set('drydock/zoom', 2);
  set('drydock/history', ['kubectl get pods']);
  localStorage.setItem('drydock/bridge', 'key');
  const held = JSON.stringify({ format: 4, passed: ['held'] });
  await writeLearnerStore('overflow', 'name', { name: 'drydock/lesson/watches', value: held, replaces: null });
  await writeLearnerStore('lessons', 'id', { id: '~lab', source: 'lab.zip', root: '', texts: {}, position: 0 });
  const versions = [{ lesson: 'x', source: 'code', saved: 1, origin: '' }];
  await writeLearnerStore('programs', 'assignment', { format: 1, assignment: 'operator', versions, copies: {} });
}

const titled = (title: string) => listSandboxes().find((each) => each.title === title)!;

async function expectWhole({ withAside = true } = {}): Promise<void> {
  const titles = ['Lost', 'My sandbox', 'Old', ...(withAside ? ['Previous sandbox'] : []), 'lesson'];
  const listed = listSandboxes().map(({ title }) => title);
  expect(listed.filter((title) => withAside || title !== 'Previous sandbox').sort()).toEqual(titles);
  expect([await markerOf(titled('My sandbox')), await markerOf(titled('lesson'))]).toEqual(['main', 'slot']);
  if (withAside) expect(await markerOf(titled('Previous sandbox'))).toBe('aside');
  expect(readStored('rewind', null, titled('Old').id)).toEqual({ large: true });
  expect(readStored('namespace', null, titled('Lost').id)).toBe('shop');

  const probes = lessonProgress.get('probes');
  expect(reportOf(recordOfWork(probes))).toMatchObject({ passed: ['a', 'b'], helped: ['b'], answers: { '1.0': 2 } });
  expect(attemptOf(probes)).toMatchObject({ passed: [], bookmark: { value: { step: 1 } } });
  expect(recordOfWork(lessonProgress.get('01-from-yaml-to-process')).passed).toEqual(['apply']);
  expect(recordOfWork(lessonProgress.get('watches')).passed).toEqual(['held']);
  expect(lessonProgress.reviews('probes')).toHaveProperty('task/b');
  expect(examResults.all().map(([id]) => id)).toEqual(['one']);
  expect(importedLessons.list().map(({ id }) => id)).toEqual(['~lab']);
  expect(records.get('programs', 'operator')?.versions).toHaveLength(1);
  const settings = (['name', 'student-id', 'zoom', 'shell-history'] as const).map((name) => learnerSettings.get(name));
  expect(settings).toEqual(['Ada', 'k7', 2, ['kubectl get pods']]);
  expect(learnerSettings.get('class')).toMatchObject({ code: 'abc', key: 'secret' });
}

async function expectNoOldData(): Promise<void> {
  await collectLeftovers();
  expect(Object.keys(localStorage).filter((key) => key !== 'drydock-learner')).toEqual([]);
  const old = /^drydock-(learner\/|aside)|\/(commit|settings)$|disks-|deleted/;
  expect((await databaseNames()).filter((name) => old.test(name))).toEqual([]);
}

const askForLearner = async () => 'first';

test('everything becomes the first learner’s, and the old copies go', async () => {
  stubBrowser();
  await writeOldProfile();
  await openPage();
  expect([currentSandbox.id, storedKey('bridge').read()]).toEqual(['drydock', 'key']);
  await expectWhole();
  await expectNoOldData();
  await openPage();
  await expectWhole();
});

test.each<Fault>(['quota', 'full', 'crash'])(
  'a %s fault at any write loses nothing',
  async (fault) => {
    for (let at = 0, reached = true; reached; at++) {
      const faults = stubBrowser();
      await writeOldProfile();
      faults.inject({ fault, at });
      const opening = openPage();
      if (fault === 'crash') await opening.catch(() => {});
      else await opening;
      reached = faults.count > at;
      if (fault !== 'crash') await expectWhole({ withAside: false });
      closePage();
      faults.inject();
      await openPage({ askForLearner });
      await expectWhole();
      expect(storedKey('bridge').read(), `write ${at}`).toBe('key');
      await expectNoOldData();
    }
  },
  300_000,
);

test('on a full disk, a backup has the old data, and the conversion ends when there is room', async () => {
  const faults = stubBrowser();
  await writeOldProfile();
  faults.inject({ fault: 'full', at: 0 });
  await openPage();
  const onWarning = vi.fn();
  const { file } = await createBackup({ onWarning });
  expect(onWarning).toHaveBeenCalledWith(expect.stringContaining('set aside'));
  await deleteSandbox('sandbox-lost');
  faults.inject();
  await records.flush();
  await expect.poll(() => localStorage.getItem('drydock/class')).toBeNull();
  await openPage({ askForLearner });
  expect(titled('Lost')).toBeUndefined();

  stubBrowser();
  await openPage({ enters: false });
  await restoreBackup(await openBackup(file));
  await expectWhole({ withAside: false });
});

test.each(['a sandbox', 'the learner'])('%s stays deleted, although its conversion had no room', async (deleted) => {
  const faults = stubBrowser();
  await writeOldProfile();
  faults.inject({ fault: 'full', at: 0 });
  await openPage();
  await (deleted === 'a sandbox' ? deleteSandbox('separate-slot') : eraseLearner());
  closePage();
  faults.inject();
  await openPage({ askForLearner, enters: false });
  await expectNoOldData();
  expect(titled('lesson')).toBeUndefined();
  expect((await databaseNames()).filter((name) => name.includes('separate-slot'))).toEqual([]);
  expect([listSandboxes().length > 0, lessonProgress.all().length > 0]).toEqual(Array(2).fill(deleted === 'a sandbox'));
});

test('the objects of an interrupted move from an external etcd are kept', async () => {
  stubBrowser();
  await writeOldProfile();
  await openIndexedDbDisk('drydock-aside').put('returning', toBytes('objects'));
  await openPage();
  expect(await openIndexedDbDisk('drydock-data/drydock/etcd-backup').get('returning')).toEqual(toBytes('objects'));
});

test('what an old release stores later goes to the first learner, and replaces nothing', async () => {
  stubBrowser();
  await writeOldProfile();
  await openPage();
  selectLearner(await addLearner('Bob'));
  set('drydock/lesson/watches', { format: 4, passed: ['later'] });
  set('drydock/applied', ['default']);
  await openPage();
  expect(lessonProgress.all()).toEqual([]);
  selectLearner('first');
  await openPage();
  expect(recordOfWork(lessonProgress.get('watches')).passed).toEqual(['held', 'later']);
  expect(await markerOf(titled('My sandbox'))).toBe('main');
});

test('a course that an old release may still serve keeps its keys, and the shared ones', async () => {
  stubBrowser();
  await writeOldProfile();
  set('drydock-course/%2Fcloud/drydock/lesson/probes', { passed: ['other'] });
  await openPage();
  await expectWhole();
  const others = ['drydock-course/%2Fcloud/drydock/lesson/probes', 'drydock/bridge', 'drydock/zoom'];
  expect(Object.keys(localStorage).sort()).toEqual(['drydock-learner', ...others].sort());
});
