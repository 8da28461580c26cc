import { openDB } from 'idb';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { databaseNames } from '../../../base/env/indexeddb-connection.ts';
import { realClock } from '../../../base/env/scaled-clock.ts';
import { readLessonProgress } from '../../learner/read-progress.ts';
import { unsavedEdits } from '../files/unsaved-edits.ts';
import { diskOf } from '../names.ts';
import { importSandbox } from '../sandbox-file/import.ts';
import { currentSandbox, listSandboxes } from '../sandboxes/list.ts';
import { maintainStorage } from '../sandboxes/maintenance.ts';
import { writeLayout } from '../site/first-paint.ts';
import { stubBrowser } from '../testing/browser.ts';
import { openPage } from '../testing/page.ts';
import { fileWith, markerOf } from '../testing/profile.ts';
import { examResults } from './exam-results.ts';
import { databaseOfLearner, isGuest, learnerId, selectLearner } from './identity.ts';
import { addGuest, addLearner, eraseLearner, listLearners } from './learners.ts';
import { lessonProgress } from './progress.ts';
import { records } from './records.ts';
import { learnerSettings } from './settings.ts';

let faults: ReturnType<typeof stubBrowser>;

async function work(marker: string): Promise<void> {
  await importSandbox(await fileWith(marker), { title: marker });
  lessonProgress.add(marker, readLessonProgress({ attempts: { '': { passed: ['task'] } } }));
  examResults.set(marker, { paper: marker });
  learnerSettings.set('shell-history', [marker]);
  unsavedEdits.set('a.txt', { text: marker, time: 1 });
  await records.flush();
}

const seen = async () => ({
  sandboxes: await Promise.all(
    listSandboxes()
      .filter(({ foreign }) => foreign)
      .map(markerOf),
  ),
  lessons: lessonProgress.all().length,
  results: examResults.all().map(([id]) => id),
  history: learnerSettings.get('shell-history'),
});
const workOf = (marker: string) => ({ sandboxes: [marker], lessons: 1, results: [marker], history: [marker] });
const nothing = { sandboxes: [], lessons: 0, results: [], history: undefined };
const stored = async () => ({ databases: (await databaseNames()).sort(), local: { ...localStorage } });

async function become(id: string): Promise<void> {
  selectLearner(id);
  await openPage();
}

const askFor = (name: string) => async () => (await listLearners()).find((each) => each.name === name)!.id;

beforeEach(async () => {
  faults = stubBrowser();
  await openPage();
  learnerSettings.set('name', 'Ada');
  await work('ada');
});

afterEach(() => void vi.unstubAllGlobals());

test('each learner has their own work, and a new tab opens the last one chosen', async () => {
  const [ada, adasSandbox] = [learnerId, currentSandbox.id];
  await become(await addLearner('Bob'));
  expect(await seen()).toEqual(nothing);
  expect(currentSandbox.id).not.toBe(adasSandbox);
  await work('bob');
  sessionStorage.clear();
  await openPage();
  await maintainStorage();
  expect([learnerSettings.get('name'), await seen()]).toEqual(['Bob', workOf('bob')]);
  await become(ada);
  expect([currentSandbox.id, await seen()]).toEqual([adasSandbox, workOf('ada')]);
});

test("another learner's sandbox cannot be opened by its URL", async () => {
  const { id } = listSandboxes().find(({ title }) => title === 'ada')!;
  vi.stubGlobal('location', new URL(`https://drydock.test/?cluster=${id}`));
  await become(await addLearner('Bob'));
  expect(currentSandbox.id).not.toBe(id);
});

test('a guest outlasts a reload, and leaves nothing behind once their tab has closed', async () => {
  const before = await stored();
  await become(await addGuest(''));
  await work('guest');
  writeLayout({ theme: 'dark' });
  await openPage();
  expect([isGuest(), await seen()]).toEqual([true, workOf('guest')]);
  sessionStorage.clear();
  await openPage({ askForLearner: askFor('Ada') });
  expect([await stored(), await seen()]).toEqual([before, workOf('ada')]);
});

test.each(['with room', 'on a full disk'])('erasing %s removes one learner, and nothing else', async (disk) => {
  const before = await stored();
  await become(await addLearner('Bob'));
  await work('bob');
  if (disk === 'on a full disk') faults.inject({ fault: 'full', at: 0 });
  await eraseLearner();
  await openPage({ askForLearner: askFor('Ada') });
  faults.inject();
  await openPage({ askForLearner: askFor('Ada') });
  expect([await stored(), await seen()]).toEqual([before, workOf('ada')]);
});

test('a database whose deletion is blocked delays no other, and the page says so', async () => {
  const before = await stored();
  const bob = await addLearner('Bob');
  await become(bob);
  await work('bob');
  const blocked = diskOf(records.entries('claims')[0]![0], 'etcd-9');
  const holder = await openDB(blocked);
  await eraseLearner();
  await addGuest('A guest without a tab');
  vi.spyOn(realClock, 'after').mockImplementationOnce((_timeout, callback) => realClock.after(0, callback));
  const waitForErasing = vi.fn(async (erased: Promise<void>) => {
    const left = [...before.databases, blocked, databaseOfLearner(bob)].sort();
    await expect.poll(async () => (await stored()).databases).toEqual(left);
    holder.close();
    await erased;
  });
  await openPage({ askForLearner: askFor('Ada'), waitForErasing });
  expect(waitForErasing).toHaveBeenCalledOnce();
  expect(await stored()).toEqual(before);
});

test('after the only learner has erased their data, the page starts as on a first visit', async () => {
  writeLayout({ theme: 'dark' });
  await eraseLearner();
  learnerSettings.set('zoom', 2);
  await openPage({ enters: false });
  expect(await stored()).toEqual({ databases: [], local: { 'drydock-learner': 'first' } });
  expect(learnerSettings.get('name')).toBeUndefined();
});

test('erasing is refused while another tab shows the learner', async () => {
  void navigator.locks.request(databaseOfLearner(learnerId), { mode: 'shared' }, () => new Promise(() => {}));
  await expect(eraseLearner()).rejects.toThrow('open in another tab');
  expect(await seen()).toEqual(workOf('ada'));
});

test('a learner without a name is opened unasked, even if localStorage was cleared', async () => {
  learnerSettings.set('name', undefined);
  localStorage.clear();
  sessionStorage.clear();
  await openPage();
  expect(await seen()).toEqual(workOf('ada'));
});
