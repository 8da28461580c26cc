import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { withSandboxFiles } from '../../cluster/storage/files/files.ts';
import { duplicateSandbox, exportSandbox, importSandbox } from '../../cluster/storage/index.ts';
import { removeProgress } from '../../cluster/storage/learner/progress.ts';
import { isLessonSandbox } from '../../cluster/storage/sandboxes/kinds.ts';
import {
  currentSandbox,
  findSandbox,
  homeSandbox,
  listSandboxes,
  redirectTo,
  requireSandbox,
  type Sandbox,
  unlist,
  writeEntry,
} from '../../cluster/storage/sandboxes/list.ts';
import { mayUseLocalServer } from '../../cluster/storage/sandboxes/trust.ts';
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import { returnHome } from '../../cluster/storage/testing/return-home.ts';
import { lessonStash } from '../../files/path.ts';
import { LessonRecord } from '../progress/record.ts';
import { findFormerWork } from './former-work.ts';
import { chooseCopy, ensureLessonSandbox, formerSandboxOf, otherCopies, placeLesson } from './placement.ts';
import { bringBackAttempt, earlierAttempts, moveToOwnSandbox, resetLesson } from './reset.ts';
import { hostIn, isSharedByLessons, recordIn } from './stored.ts';

const lesson = { id: 'probes', title: 'Probes', tasks: [['a', 'b', 'c']] };
const plan = { title: 'Probes', summary: '', owner: 'probes@course' };
const progress = () => recordIn(currentSandbox.id, lesson).progress;
const list = (id: string, fields: Partial<Sandbox> = {}) =>
  writeEntry({ id, title: id, created: 0, opened: 0, ...fields });

/** Sets the lesson up in a sandbox and passes tasks there. */
function take(sandbox: string, ...tasks: string[]) {
  redirectTo(sandbox);
  const record = recordIn(sandbox, lesson);
  record.enter(1);
  record.setState({ started: true, format: 2 });
  record.pass(tasks, 2);
  return record;
}

beforeEach(() => {
  stubBrowser();
  list('drydock');
  redirectTo('drydock');
});
afterEach(returnHome);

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
  list('sandbox-2');
  redirectTo('sandbox-2');
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: 'drydock' });
});

test.each([
  ['deleted its objects', { started: true, format: 2, cleared: true, keeps: false }],
  ['left it before a task had passed', { started: false, format: 2 }],
  ['gave its objects other names', { started: true, format: 1 }],
])('a lesson leaves the shared sandbox if an earlier release %s', (_, state) => {
  localStorage.setItem('drydock/lesson/17-are-you-well', JSON.stringify({ format: 4, sandbox: 'drydock' }));
  localStorage.setItem('drydock/lesson-state/17-are-you-well', JSON.stringify(state));
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'create' });
  expect(formerSandboxOf(lesson, plan)?.id).toBe('drydock');
});

test('a sandbox that lacks the results of passed tasks is not changed unasked', async () => {
  const original = await ensureLessonSandbox(lesson, plan);
  take(original, 'a');
  list('sandbox-fork', { owner: plan.owner, isolated: true });
  take('sandbox-fork', 'a', 'b');
  redirectTo(original);
  expect(placeLesson(lesson, plan)).toMatchObject({ kind: 'ask', resumption: { sandbox: { id: 'sandbox-fork' } } });
});

test.each(['its own', 'a shared'])(
  'an attempt in %s sandbox comes back after a reset, and so does the next',
  async (kind) => {
    const first = kind === 'a shared' ? 'drydock' : await ensureLessonSandbox(lesson, plan);
    take(first, 'a', 'b').answer('1.0', 1);
    hostIn(first).keep('review/probes', { format: 1, items: { 'task/a': { reviews: 1 } } });
    const before = progress();

    const second = await resetLesson(lesson, plan, 10);
    expect(progress()).toMatchObject({ passed: [], answers: {}, began: 10, sandbox: second });
    expect(hostIn(second).recall('review/probes')).toEqual({ format: 1, items: {} });
    expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: second });
    take(second, 'c');
    expect(earlierAttempts(lesson, plan)).toMatchObject([{ sandbox: { id: first }, progress: before }]);

    bringBackAttempt(lesson, first);
    expect(progress()).toEqual(before);
    expect(hostIn(first).recall('review/probes')).toMatchObject({ items: { 'task/a': { reviews: 1 } } });
    expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: first });
    take(first);
    bringBackAttempt(lesson, second);
    expect(progress()).toMatchObject({ passed: ['c'], sandbox: second });
  },
);

test('what passes in a tab that missed a reset belongs to the earlier attempt', async () => {
  const stale = take(await ensureLessonSandbox(lesson, plan), 'a');
  const second = await resetLesson(lesson, plan, 10);
  stale.pass(['b'], 11);
  expect(progress()).toMatchObject({ passed: [], sandbox: second });
  expect(earlierAttempts(lesson, plan)[0]?.progress.passed).toEqual(['a', 'b']);
});

test('bringing back an attempt keeps progress whose sandbox was deleted', async () => {
  const first = await ensureLessonSandbox(lesson, plan);
  take(first, 'a');
  const second = await resetLesson(lesson, plan, 10);
  take(second, 'b');
  redirectTo('drydock');
  unlist(second);
  expect(findSandbox(second)).toBeUndefined();
  bringBackAttempt(lesson, first);
  expect(progress()).toMatchObject({ passed: ['a', 'b'], sandbox: first });
});

test('a reset that finds no space changes nothing', async () => {
  const first = await ensureLessonSandbox(lesson, plan);
  take(first, 'a');
  const before = progress();
  vi.spyOn(localStorage, 'setItem').mockImplementation(() => {
    throw new DOMException('full', 'QuotaExceededError');
  });
  await expect(resetLesson(lesson, plan, 10)).rejects.toThrow('is full');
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
  record.enter(5);
  expect(progress().sandbox).toBe(original);
  record.pass(['b'], 6);
  expect(progress().sandbox).toBe(id);
});

test('a lesson with its own cluster continues in the file that it was saved to', async () => {
  const own = { ...plan, owner: 'probes@sha256:0', config: defaultClusterConfig };
  const original = await ensureLessonSandbox(lesson, own);
  take(original, 'a');
  const file = await exportSandbox(original);
  redirectTo('drydock');
  unlist(original);
  redirectTo((await importSandbox(file, { title: 'Saved' })).id);
  expect(placeLesson(lesson, own)).toMatchObject({ kind: 'here' });
  expect(placeLesson(lesson, { ...own, owner: 'probes@sha256:1' })).toEqual({ kind: 'create' });
});

test("the earlier attempt in someone else's file cannot be brought back", async () => {
  const first = await ensureLessonSandbox(lesson, plan);
  take(first, 'a');
  await resetLesson(lesson, plan, 10);
  await importSandbox(await exportSandbox(first), { title: 'Theirs', isOthersWork: true });
  expect(earlierAttempts(lesson, plan)).toMatchObject([{ sandbox: { id: first } }]);
});

test('the sandbox of a removed lesson is kept, and no lesson with that name is set up in it', async () => {
  const lab = { ...lesson, id: '~lab', source: 'a.zip' };
  const labPlan = { ...plan, owner: '~lab@course' };
  const id = await ensureLessonSandbox(lab, labPlan);
  removeProgress(lab);
  expect(isLessonSandbox(requireSandbox(id))).toBe(true);
  for (const source of ['a.zip', 'b.zip']) expect(placeLesson({ ...lab, source }, labPlan)).toEqual({ kind: 'create' });
});

test('a lesson in a shared sandbox is found from anywhere if the one that it was last in is gone', async () => {
  take('drydock', 'a').update(() => ({ sandbox: 'sandbox-deleted' }));
  redirectTo(await ensureLessonSandbox({ ...lesson, id: 'rbac' }, { ...plan, owner: 'rbac@course' }));
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'switch', id: 'drydock' });
});

test.each([false, true])('a sandbox that gets the files of another also gets its mark: %s', async (foreign) => {
  list('sandbox-file', { foreign });
  const record = take('sandbox-file', 'a');
  record.setState({ cleared: true });
  redirectTo('drydock');
  expect((await findFormerWork(lesson, plan))?.takesFiles).toBe(!foreign);
  redirectTo(await ensureLessonSandbox(lesson, plan));
  expect([currentSandbox.foreign, (await findFormerWork(lesson, plan))?.takesFiles]).toEqual([foreign, true]);

  redirectTo('sandbox-file');
  expect(requireSandbox(await moveToOwnSandbox(lesson, plan)).foreign).toBe(foreign);
  expect(requireSandbox(await resetLesson(lesson, plan, 10)).foreign).toBe(false);
});

test('a lesson moves out of a shared sandbox with its progress and files, and can return', async () => {
  take('drydock', 'a');
  expect(isSharedByLessons()).toBe(false);
  hostIn('drydock').keep('lesson-state/rbac', { started: true, format: 2 });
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
  recordIn('drydock', lesson).enter(1);
  const record = recordIn('drydock', lesson);
  record.enter(5);
  record.pass(['a'], 6);
  recordIn('drydock', lesson).enter(9);
  expect(progress().began).toBe(5);
});

test("a lesson opens in someone else's sandbox only if the learner chooses it", async () => {
  list('sandbox-theirs', { owner: plan.owner, slot: 'lesson', isolated: true });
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
