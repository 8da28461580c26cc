import { afterEach, beforeEach, expect, test } from 'vitest';
import { lessonStash } from '../../base/files/path.ts';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { attemptOf, recordOfWork } from '../../cluster/learner/progress.ts';
import { isLessonSandbox, type Sandbox } from '../../cluster/sandbox/kinds.ts';
import { withSandboxFiles } from '../../cluster/storage/files/files.ts';
import { lessonProgress } from '../../cluster/storage/learner/progress.ts';
import { exportSandbox } from '../../cluster/storage/sandbox-file/export.ts';
import { duplicateSandbox, importSandbox } from '../../cluster/storage/sandbox-file/import.ts';
import { deleteSandbox } from '../../cluster/storage/sandboxes/delete.ts';
import { currentSandbox, listSandboxes, requireSandbox } from '../../cluster/storage/sandboxes/list.ts';
import { homeSandbox, redirectTo } from '../../cluster/storage/sandboxes/navigation.ts';
import { mayUseLocalServer } from '../../cluster/storage/sandboxes/trust.ts';
import { stubBrowser, unstubBrowser } from '../../cluster/storage/testing/browser.ts';
import { addEntry } from '../../cluster/storage/testing/entries.ts';
import { openPage } from '../../cluster/storage/testing/page.ts';
import { LessonRecord, progressKey } from '../progress/record.ts';
import { findFormerWork } from './former-work.ts';
import { chooseCopy, ensureLessonSandbox, formerSandboxOf, otherCopies, placeLesson } from './placement.ts';
import { bringBackAttempt, earlierAttempts, moveToOwnSandbox, resetLesson } from './reset.ts';
import { hostIn, isSharedByLessons, recordIn } from './stored.ts';

const lesson = { id: 'probes', title: 'Probes', tasks: [['a', 'b', 'c']] };
const plan = { title: 'Probes', summary: '', owner: 'probes@course' };
const key = progressKey(lesson.id);
const work = () => recordOfWork(lessonProgress.get(key));

/** The current attempt, and where it continues. */
function progress() {
  const { bookmark, ...attempt } = attemptOf(lessonProgress.get(key));
  return { ...attempt, ...bookmark.value };
}

/** Sets the lesson up in a sandbox and passes tasks there. */
function take(sandbox: string, ...tasks: string[]) {
  redirectTo(sandbox);
  const record = recordIn(sandbox, lesson);
  record.enter();
  record.setState({ started: true });
  if (tasks.length > 0) record.pass(tasks);
  return record;
}

let faults: ReturnType<typeof stubBrowser>;
beforeEach(async () => {
  faults = stubBrowser();
  await openPage();
});
afterEach(unstubBrowser);

test.each([
  ['probes', false],
  ['course.lab', false],
  ['~lab', true],
])('only the sandbox of an imported lesson is foreign: %s', async (id, foreign) => {
  const sandbox = await ensureLessonSandbox({ ...lesson, id }, { ...plan, owner: `${id}@course` });
  expect(requireSandbox(sandbox).foreign).toBe(foreign);
});

test('a lesson gets one sandbox, even if two tabs open it at once', async () => {
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'create' });
  const [id, again] = await Promise.all([ensureLessonSandbox(lesson, plan), ensureLessonSandbox(lesson, plan)]);
  expect(again).toBe(id);
  expect(listSandboxes().filter(isLessonSandbox)).toMatchObject([{ id, title: 'Probes' }]);
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id });
  redirectTo(id);
  expect(placeLesson(lesson, plan)).toMatchObject({ kind: 'here' });
  expect(homeSandbox()?.id).toBe('drydock');
});

test("only a lesson with the course's cluster may use the local server", async () => {
  const mayUse = async (owner: string) =>
    mayUseLocalServer(requireSandbox(await ensureLessonSandbox(lesson, { ...plan, owner })));
  expect([await mayUse('probes@course'), await mayUse('probes@sha256:0')]).toEqual([true, false]);
});

test('lessons with one folder name and cluster get a sandbox per source', async () => {
  const lab = (id: string, source: string) => ({ ...lesson, id, source });
  const labPlan = { ...plan, owner: '~lab@course' };
  const id = await ensureLessonSandbox(lab('~lab', 'a.zip'), labPlan);
  expect(placeLesson(lab('~lab~tag', 'a.zip'), labPlan)).toEqual({ kind: 'switch', id });
  expect(placeLesson(lab('~lab', 'b.zip'), labPlan)).toEqual({ kind: 'create' });
});

test('a lesson that was begun in a shared sandbox continues there', () => {
  take('drydock', 'a');
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'here', hasPassedHere: true, isCopy: false });
  addEntry('sandbox-2');
  redirectTo('sandbox-2');
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: 'drydock' });
});

test.each([
  ['deleted its objects', { started: true, format: 2, cleared: true, keeps: false }],
  ['left it before a task had passed', { started: false, format: 2 }],
  ['gave its objects other names', { started: true, format: 1 }],
])('a lesson leaves the shared sandbox if an earlier release %s', async (_, state) => {
  localStorage.setItem('drydock/lesson/17-are-you-well', JSON.stringify({ format: 4, sandbox: 'drydock' }));
  localStorage.setItem('drydock/lesson-state/17-are-you-well', JSON.stringify(state));
  await openPage();
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'create' });
  expect(formerSandboxOf(lesson, plan)?.id).toBe('drydock');
});

test('a sandbox that lacks the results of passed tasks is not changed unasked', async () => {
  const original = await ensureLessonSandbox(lesson, plan);
  take(original, 'a');
  addEntry('sandbox-fork', { owner: plan.owner, isolated: true });
  take('sandbox-fork', 'a', 'b');
  redirectTo(original);
  expect(placeLesson(lesson, plan)).toMatchObject({ kind: 'ask', resumption: { sandbox: { id: 'sandbox-fork' } } });
});

test.each(['its own', 'a shared'])(
  'an attempt in %s sandbox comes back after a reset, and so does the next',
  async (kind) => {
    const first = kind === 'a shared' ? 'drydock' : await ensureLessonSandbox(lesson, plan);
    take(first, 'a', 'b').answer('1.0', 1);
    const reviews = { 'task/a': { reviews: 1, recalls: 1, time: 1 } };
    lessonProgress.addReviews(key, reviews);
    const before = progress();

    const second = await resetLesson(lesson, plan);
    expect(progress()).toMatchObject({ passed: [], sandbox: second });
    expect(progress().answers).toEqual({});
    expect(lessonProgress.reviews(key)).toEqual(reviews);
    expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: second });
    take(second, 'c');
    expect(earlierAttempts(lesson, plan)).toMatchObject([
      { sandbox: { id: first }, progress: { passed: before.passed, answers: before.answers } },
    ]);

    bringBackAttempt(lesson, first);
    expect(progress()).toEqual(before);
    expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: first });
    take(first);
    bringBackAttempt(lesson, second);
    expect(progress()).toMatchObject({ passed: ['c'], sandbox: second });
  },
);

test('what passes in a tab that missed a reset belongs to the earlier attempt', async () => {
  const stale = take(await ensureLessonSandbox(lesson, plan), 'a');
  const second = await resetLesson(lesson, plan);
  stale.pass(['b']);
  expect(progress()).toMatchObject({ passed: [], sandbox: second });
  expect(earlierAttempts(lesson, plan)[0]?.progress.passed).toEqual(['a', 'b']);
});

test('bringing back an attempt keeps progress whose sandbox was deleted', async () => {
  const first = await ensureLessonSandbox(lesson, plan);
  take(first, 'a');
  const second = await resetLesson(lesson, plan);
  take(second, 'b');
  redirectTo('drydock');
  await deleteSandbox(second);
  bringBackAttempt(lesson, first);
  expect(progress()).toMatchObject({ passed: ['a'], sandbox: first });
  expect(work().passed).toEqual(['a', 'b']);
});

test('a reset that finds no space changes nothing', async () => {
  const first = await ensureLessonSandbox(lesson, plan);
  take(first, 'a');
  const before = progress();
  faults.inject({ fault: 'full', at: 0 });
  await expect(resetLesson(lesson, plan)).rejects.toThrow('no space left');
  expect([progress(), earlierAttempts(lesson, plan)]).toEqual([before, []]);
});

test('a look at a copy does not move the lesson there, but passing a task does', async () => {
  const original = await ensureLessonSandbox(lesson, plan);
  take(original, 'a');
  const { id } = await duplicateSandbox(original);
  redirectTo(id);
  expect(placeLesson(lesson, plan)).toMatchObject({ kind: 'here', isCopy: true });
  expect(otherCopies(lesson, plan)).toMatchObject([{ id: original }]);
  redirectTo(original);
  expect(otherCopies(lesson, plan)).toMatchObject([{ id }]);
  const record = new LessonRecord(lesson.id, { ...hostIn(id), isCopy: true });
  record.enter();
  expect(progress().sandbox).toBe(original);
  record.pass(['b']);
  expect(progress().sandbox).toBe(id);
});

test('a lesson with its own cluster continues in the file that it was saved to', async () => {
  const own = { ...plan, owner: 'probes@sha256:0', config: defaultClusterConfig };
  const original = await ensureLessonSandbox(lesson, own);
  take(original, 'a');
  const file = await exportSandbox(original);
  redirectTo('drydock');
  await deleteSandbox(original);
  redirectTo((await importSandbox(file, { title: 'Saved' })).id);
  expect(placeLesson(lesson, own)).toMatchObject({ kind: 'here' });
  expect(placeLesson(lesson, { ...own, owner: 'probes@sha256:1' })).toEqual({ kind: 'create' });
});

test("the earlier attempt in someone else's file cannot be brought back", async () => {
  const first = await ensureLessonSandbox(lesson, plan);
  take(first, 'a');
  await resetLesson(lesson, plan);
  await importSandbox(await exportSandbox(first), { title: 'Theirs', isOthersWork: true });
  expect(earlierAttempts(lesson, plan)).toMatchObject([{ sandbox: { id: first } }]);
});

test('the sandbox of a removed lesson is kept, and no lesson with that name is set up in it', async () => {
  const lab = { ...lesson, id: '~lab', source: 'a.zip' };
  const labPlan = { ...plan, owner: '~lab@course' };
  const id = await ensureLessonSandbox(lab, labPlan);
  lessonProgress.remove(lab);
  expect(isLessonSandbox(requireSandbox(id))).toBe(true);
  for (const source of ['a.zip', 'b.zip']) expect(placeLesson({ ...lab, source }, labPlan)).toEqual({ kind: 'create' });
});

test('a lesson in a shared sandbox is found from anywhere if the one that it was last in is gone', async () => {
  take('drydock', 'a');
  chooseCopy(lesson, 'sandbox-deleted');
  redirectTo(await ensureLessonSandbox({ ...lesson, id: 'rbac' }, { ...plan, owner: 'rbac@course' }));
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: 'drydock' });
});

test.each([false, true])('a sandbox that gets the files of another also gets its mark: %s', async (foreign) => {
  addEntry('sandbox-file', { foreign });
  const record = take('sandbox-file', 'a');
  record.setState({ started: false });
  redirectTo('drydock');
  expect((await findFormerWork(lesson, plan))?.takesFiles).toBe(!foreign);
  redirectTo(await ensureLessonSandbox(lesson, plan));
  expect([currentSandbox.foreign, (await findFormerWork(lesson, plan))?.takesFiles]).toEqual([foreign, true]);

  redirectTo('sandbox-file');
  expect(requireSandbox(await moveToOwnSandbox(lesson, plan)).foreign).toBe(foreign);
  expect(requireSandbox(await resetLesson(lesson, plan)).foreign).toBe(false);
});

test('a lesson moves out of a shared sandbox with its progress and files, and can return', async () => {
  take('drydock', 'a');
  expect(isSharedByLessons()).toBe(false);
  hostIn('drydock').keep('lesson-state/rbac', { started: true });
  expect(isSharedByLessons()).toBe(true);
  const file = `${lessonStash}/17-are-you-well/web.yaml`;
  await withSandboxFiles({ id: 'drydock' }, (tree) => tree.writeFile(file, 'edited', { parents: true }));
  const id = await moveToOwnSandbox(lesson, plan);
  expect(progress()).toMatchObject({ passed: ['a'], sandbox: id });
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id });
  expect(await withSandboxFiles({ id }, (tree) => tree.stat(file)?.size)).toBe('edited'.length);
  expect(earlierAttempts(lesson, plan)).toMatchObject([{ sandbox: { id: 'drydock' } }]);
});

test('the time that a lesson takes does not include an earlier look at it', () => {
  const at = (time: number) => new LessonRecord(lesson.id, { ...hostIn('drydock'), now: () => time });
  at(1).enter();
  at(5).enter();
  at(6).pass(['a']);
  at(9).enter();
  expect(progress().began).toBe(5);
});

test("a lesson opens in someone else's sandbox only if the learner chooses it", async () => {
  addEntry('sandbox-theirs', { owner: plan.owner, slot: 'lesson', isolated: true });
  hostIn('sandbox-theirs').keep('foreign', true);
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'create' });
  chooseCopy(lesson, 'sandbox-theirs');
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: 'sandbox-theirs' });
});

test("a scenario does not continue in an ordinary sandbox, whatever that sandbox's state says", () => {
  const scenario = { owner: 'probes@sha256:0', config: defaultClusterConfig, scenario: {} as never };
  take('drydock').setState({ owner: scenario.owner });
  expect(placeLesson(lesson, scenario)).toEqual({ kind: 'create' });
});

test.each([
  ["a lesson's", false],
  ['an ordinary', true],
])('%s sandbox file, once opened, becomes the sandbox of new tabs: %s', async (_, isHome) => {
  const original = isHome ? 'drydock' : await ensureLessonSandbox(lesson, plan);
  take(original, 'a');
  const { id } = await importSandbox(await exportSandbox(original), { title: 'Saved' });
  redirectTo(id);
  await openPage();
  expect(currentSandbox.id, 'after a reload').toBe(id);

  sessionStorage.clear();
  history.replaceState(null, '', 'https://drydock.test/');
  await openPage();
  expect(currentSandbox.id).toBe(isHome ? id : 'drydock');
});

test.each<[string, (id: string) => Promise<Sandbox>]>([
  ['a duplicate', (id) => duplicateSandbox(id)],
  ['a file', async (id) => importSandbox(await exportSandbox(id), { title: 'Mine' })],
  ['a disowned file', async (id) => importSandbox(await exportSandbox(id), { title: 'Theirs', isOthersWork: true })],
])('tasks that Show me solved stay helped if the lesson is reset and continues in %s', async (_, copyOf) => {
  const tasks = lesson.tasks.flat();
  const first = await ensureLessonSandbox(lesson, plan);
  const record = take(first);
  record.markShown(tasks);
  record.pass(tasks);
  const copy = await copyOf(first);
  take(await resetLesson(lesson, plan));

  chooseCopy(lesson, copy.id);
  // The copy has the solution's objects, so its checks pass at once.
  take(copy.id, ...tasks);
  expect(placeLesson(lesson, plan)).toMatchObject({ kind: 'here' });
  expect([progress().helped, work().helped]).toEqual([tasks, tasks]);

  take(await resetLesson(lesson, plan), 'a');
  expect(work().helped, 'after solving one unaided').toEqual(['b', 'c']);
});
