// Decides in which sandbox a lesson opens, and creates one if it has none.
//
// Invariant: a lesson is set up only in a sandbox that was created for it. It opens in any other only if it was begun
// there: earlier releases shared the learner's sandbox between lessons, and a sandbox file opens as an ordinary sandbox.

import { upgradeProgress } from '../../cluster/storage/learner/progress.ts';
import { lessonStateKey } from '../../cluster/storage/learner/progress-record.ts';
import { isLessonSandbox, lessonSlot } from '../../cluster/storage/sandboxes/kinds.ts';
import { currentSandbox, listSandboxes, type Sandbox } from '../../cluster/storage/sandboxes/list.ts';
import { sitePrefix } from '../../cluster/storage/site/course.ts';
import { currentId, storageId } from '../progress/former-ids.ts';
import { requiredTasks } from '../progress/revisions.ts';
import type { LessonSummary } from '../render/view.ts';
import type { ClusterPlan } from '../runner/cluster-plan.ts';
import { hostIn, type LessonName, ownerOf, recordIn, wasCreatedFor } from './stored.ts';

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
  | { kind: 'here'; hasPassedHere: boolean }
  | { kind: 'switch'; id: string }
  | { kind: 'create' }
  | { kind: 'ask'; resumption: Resumption };

type Plan = Pick<ClusterPlan, 'owner' | 'config'>;

const progressOf = (lesson: LessonName) => recordIn(currentSandbox.id, lesson).progress;

/** Whether the lesson can go on in a sandbox. */
function canContinueIn(sandbox: Sandbox, lesson: LessonName, plan: Plan): boolean {
  if (sandbox.isolated && ownerOf(sandbox) !== plan.owner) return false;
  const record = recordIn(sandbox.id, lesson);
  if (record.earlierAttempt) return false;
  if (!sandbox.isolated) return !plan.config && record.isSetUp;
  return sandbox.id === record.progress.sandbox || wasCreatedFor(sandbox, lesson);
}

/** Where the lesson was last taken, if it cannot go on there. */
export function formerSandboxOf(lesson: LessonName, plan: Plan): Sandbox | undefined {
  const { sandbox: id } = progressOf(lesson);
  const sandbox = listSandboxes().find((each) => each.id === id);
  if (!sandbox || canContinueIn(sandbox, lesson, plan)) return undefined;
  return !sandbox.isolated || wasCreatedFor(sandbox, lesson) ? sandbox : undefined;
}

export function placeLesson(lesson: PlacedLesson, plan: Plan): Placement {
  upgradeProgress();
  const record = recordIn(currentSandbox.id, lesson);
  const fits = (sandbox: Sandbox) => canContinueIn(sandbox, lesson, plan);
  const others = listSandboxes().filter(({ id }) => id !== currentSandbox.id);
  const lastUsed = others.find((each) => each.id === record.progress.sandbox && fits(each));
  // such as a fork, or a sandbox that the learner has opened by name
  const isOpenHere = currentId(String(hostIn(currentSandbox.id).recall('lesson-open'))) === lesson.id;
  if (!fits(currentSandbox) || (lastUsed && !isOpenHere)) {
    const own = lastUsed ?? others.find((each) => isLessonSandbox(each) && fits(each));
    return own ? { kind: 'switch', id: own.id } : { kind: 'create' };
  }
  const tasks = requiredTasks(lesson, record.progress);
  const passed = tasks.filter((task) => record.progress.passed.includes(task)).length;
  const isHalfFinished = passed > 0 && passed < tasks.length;
  // a replay must not change the learner's work unasked
  if (isHalfFinished && record.isSetUp && record.missing.length > 0)
    return { kind: 'ask', resumption: { title: lesson.title, passed, tasks: tasks.length, sandbox: lastUsed } };
  return { kind: 'here', hasPassedHere: record.state.passed.length > 0 };
}

/** Whether the learner must first see what the lesson would run. */
export const needsConsent = ({ scenario, config }: ClusterPlan): boolean => Boolean(scenario || config?.imageMap);

/** Creates a sandbox for a lesson, and returns its ID. */
export async function createLessonSandbox(
  { id, source }: LessonName,
  { title, config, owner, scenario }: ClusterPlan,
): Promise<string> {
  const { createSandbox } = await import('../../cluster/storage/index.ts');
  const settings = { 'lesson-open': id, 'lesson-shown': true, [lessonStateKey(storageId(id), source)]: {} };
  const loginNode = scenario?.loginNode;
  return (await createSandbox({ title, config, owner, slot: lessonSlot, loginNode, settings })).id;
}

/** Returns the ID of the lesson's sandbox, which it creates unless another tab has just done so. */
export async function ensureLessonSandbox(lesson: PlacedLesson, plan: ClusterPlan): Promise<string> {
  return navigator.locks.request(`${sitePrefix}drydock-lesson/${plan.owner}`, async () => {
    const place = placeLesson(lesson, plan);
    if (place.kind === 'create') return createLessonSandbox(lesson, plan);
    return place.kind === 'switch' ? place.id : currentSandbox.id;
  });
}
