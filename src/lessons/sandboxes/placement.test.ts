import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { isLessonSandbox, mayUseLocalServer } from '../../cluster/storage/sandboxes/kinds.ts';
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
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import { ensureLessonSandbox, formerSandboxOf, placeLesson } from './placement.ts';
import { bringBackAttempt, earlierAttempts, resetLesson } from './reset.ts';
import { hostIn, recordIn } from './stored.ts';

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
afterEach(() => void vi.unstubAllGlobals());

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
  expect(placeLesson(lesson, plan)).toEqual({ kind: 'here', hasPassedHere: true });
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
    expect(earlierAttempts(lesson)).toMatchObject([{ sandbox: { id: first }, progress: before }]);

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
  expect(earlierAttempts(lesson)[0]?.progress.passed).toEqual(['a', 'b']);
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
  expect([progress(), earlierAttempts(lesson)]).toEqual([before, []]);
});
