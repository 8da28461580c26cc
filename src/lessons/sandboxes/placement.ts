// Decides in which sandbox a lesson opens, and creates one if it has none.
//
// Invariant: a lesson is set up only in a sandbox that was created for it. It opens in any other only if it was begun
// there: earlier releases shared the learner's sandbox between lessons, and a sandbox file opens as an ordinary sandbox.

import { isImportedId } from '../../cluster/learner/imported-id.ts';
import { lessonStateKey, readLessonState } from '../../cluster/learner/lesson-state.ts';
import { isLessonSandbox, lessonSlot, othersWorkKey, type Sandbox } from '../../cluster/sandbox/kinds.ts';
import {
  currentSandbox,
  exclusively,
  homeSandbox,
  isForeign,
  listSandboxes,
  readStored,
} from '../../cluster/storage/index.ts';
import { currentId } from '../progress/former-ids.ts';
import { progressKey } from '../progress/record.ts';
import { requiredTasks } from '../progress/revisions.ts';
import type { LessonSummary } from '../render/view.ts';
import type { ClusterPlan } from '../runner/cluster-plan.ts';
import { type LessonName, ownerOf, recordIn, wasCreatedFor } from './stored.ts';

export type PlacedLesson = LessonName & Pick<LessonSummary, 'title' | 'tasks' | 'added'>;

/** A half-finished lesson whose results are not all in this sandbox. */
export interface Resumption {
  title: string;
  passed: number;
  tasks: number;
  /** Where they are, if that sandbox exists. */
  sandbox: Sandbox | undefined;
}

export type Placement =
  /** `isCopy`: the lesson's sandbox is another one, such as the one that this was forked from. */
  | { kind: 'here'; hasPassedHere: boolean; isCopy: boolean }
  | { kind: 'switch'; id: string }
  | { kind: 'create' }
  | { kind: 'ask'; resumption: Resumption };

export type Plan = Pick<ClusterPlan, 'owner' | 'config' | 'scenario'>;

/** Whether a sandbox has the lesson and the cluster that it needs. */
export function holdsLesson(sandbox: Sandbox, lesson: LessonName, plan: Plan): boolean {
  if (sandbox.isolated && ownerOf(sandbox) !== plan.owner) return false;
  const { state, progress } = recordIn(sandbox.id, lesson);
  if (sandbox.isolated) return sandbox.id === progress.bookmark.value.sandbox || wasCreatedFor(sandbox, lesson);
  // The state may come from anyone's file, and the learner has not agreed to run a scenario's scripts there.
  return !plan.scenario && state.started && (!plan.config || state.owner === plan.owner);
}

const canContinueIn = (sandbox: Sandbox, lesson: LessonName, plan: Plan): boolean =>
  holdsLesson(sandbox, lesson, plan) && !recordIn(sandbox.id, lesson).isReplaced;

/** Further sandboxes in which the lesson can go on, such as a fork, an opened file or one from a backup. */
export const otherCopies = (lesson: LessonName, plan: Plan): Sandbox[] =>
  listSandboxes().filter((each) => each.id !== currentSandbox.id && canContinueIn(each, lesson, plan));

/** Where the lesson was last taken, if it cannot go on there. */
export function formerSandboxOf(lesson: LessonName, plan: Plan): Sandbox | undefined {
  const id = recordIn(currentSandbox.id, lesson).lastSandbox;
  const sandbox = listSandboxes().find((each) => each.id === id);
  if (!sandbox || canContinueIn(sandbox, lesson, plan)) return undefined;
  return !sandbox.isolated || wasCreatedFor(sandbox, lesson) ? sandbox : undefined;
}

export function placeLesson(lesson: PlacedLesson, plan: Plan): Placement {
  const record = recordIn(currentSandbox.id, lesson);
  const fits = (sandbox: Sandbox) => canContinueIn(sandbox, lesson, plan);
  const lastUsed = listSandboxes().find(
    (each) => each.id === record.lastSandbox && each.id !== currentSandbox.id && fits(each),
  );
  // A fork or an opened file shows the lesson if it was open in the original.
  const openId = readStored<unknown>('lesson-open', '');
  const isOpenHere = typeof openId === 'string' && currentId(openId) === lesson.id;
  // Someone else's solved tasks would pass as the learner's, so their sandbox must be chosen explicitly.
  const isLearners = ({ id }: Sandbox) => id === record.lastSandbox || !readStored(othersWorkKey, false, id);
  const isOwnHere = isLearners(currentSandbox) && (!lastUsed || isLessonSandbox(currentSandbox));
  const staysHere = fits(currentSandbox) && (isOpenHere || isOwnHere);
  if (!staysHere) {
    const own = otherCopies(lesson, plan).filter(isLessonSandbox);
    const target = [lastUsed, ...own, homeSandbox()].find((each) => each && isLearners(each) && fits(each));
    return target ? { kind: 'switch', id: target.id } : { kind: 'create' };
  }
  const tasks = requiredTasks(lesson, record.progress);
  const passed = tasks.filter((task) => record.progress.passed.includes(task)).length;
  const isHalfFinished = passed > 0 && passed < tasks.length;
  // a replay must not change the learner's work unasked
  if (isHalfFinished && record.state.started && record.missing.length > 0)
    return { kind: 'ask', resumption: { title: lesson.title, passed, tasks: tasks.length, sandbox: lastUsed } };
  const isCopy = lastUsed !== undefined && !isLessonSandbox(currentSandbox);
  return { kind: 'here', hasPassedHere: record.state.passed.length > 0, isCopy };
}

/** Creates a sandbox for a lesson, and returns its ID. It is foreign if the sandbox whose files it will get is. */
export async function createLessonSandbox(
  { id, source }: LessonName,
  { title, config, owner, scenario }: ClusterPlan,
  filesFrom?: Sandbox,
): Promise<string> {
  const { createSandbox } = await import('../../cluster/storage/operations.ts');
  // without an owner, an opened file says that the lesson does not continue in it
  const state = readLessonState(scenario ? {} : { owner });
  const settings = { 'lesson-open': id, 'lesson-shown': true, [lessonStateKey(progressKey(id, source))]: state };
  const loginNode = scenario?.loginNode;
  const foreign = isImportedId(id) || (filesFrom !== undefined && isForeign(filesFrom));
  return (await createSandbox({ title, config, owner, slot: lessonSlot, loginNode, foreign, settings })).id;
}

/** Returns the ID of the lesson's sandbox, which it creates unless another tab has just done so. */
export async function ensureLessonSandbox(lesson: PlacedLesson, plan: ClusterPlan): Promise<string> {
  return exclusively(async () => {
    const place = placeLesson(lesson, plan);
    if (place.kind === 'create') return createLessonSandbox(lesson, plan, formerSandboxOf(lesson, plan));
    return place.kind === 'switch' ? place.id : currentSandbox.id;
  });
}

/** Makes a copy the sandbox in which the lesson opens. */
export function chooseCopy(lesson: LessonName, sandbox: string): void {
  recordIn(sandbox, lesson).makeCurrent();
}
