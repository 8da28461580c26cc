// Resets a lesson by starting it in a new sandbox, and brings back the attempts that resets have replaced.
//
// Invariant: the learner's progress is replaced only after it has been stored in the sandbox that it was made in.

import { withSandboxFiles } from '../../cluster/storage/files/files.ts';
import { combineProgress } from '../../cluster/storage/learner/combine-progress.ts';
import {
  type Attempt,
  lessonStateKey,
  readProgress,
  reviewKey,
} from '../../cluster/storage/learner/progress-record.ts';
import { currentSandbox, findSandbox, listSandboxes, type Sandbox } from '../../cluster/storage/sandboxes/list.ts';
import { storageId } from '../progress/former-ids.ts';
import { progressKey } from '../render/view.ts';
import type { ClusterPlan } from '../runner/cluster-plan.ts';
import { copyLessonFiles } from './former-work.ts';
import { createLessonSandbox, holdsLesson, type Plan } from './placement.ts';
import { hostIn, type LessonName, recordIn } from './stored.ts';

/** A sandbox setting that names a lesson. That sandbox's file becomes the learner's current program for the lesson. */
export const programChosenKey = 'program-chosen';

export interface EarlierAttempt extends Attempt {
  sandbox: Sandbox;
}

/** The most recently opened first. */
export function earlierAttempts(lesson: LessonName, plan: Plan): EarlierAttempt[] {
  return listSandboxes().flatMap((sandbox) => {
    const attempt = holdsLesson(sandbox, lesson, plan) && recordIn(sandbox.id, lesson).earlierAttempt;
    return attempt ? [{ ...attempt, sandbox }] : [];
  });
}

/** Stores the learner's progress in a sandbox. */
function archiveAttempt(lesson: LessonName, sandbox: string): void {
  const { id, source } = lesson;
  const host = hostIn(sandbox, source);
  const { state, progress, earlierAttempt } = recordIn(sandbox, lesson);
  // another tab has done so, and the learner's progress is now that of a later attempt
  if (earlierAttempt) return;
  const attempt: Attempt = { progress, review: host.recall(reviewKey(id, source)) };
  host.keep(lessonStateKey(storageId(id), source), { ...state, attempt });
}

/** Makes an attempt the learner's progress, and `sandbox` the place where the lesson opens. */
function activateAttempt(lesson: LessonName, { progress, review }: Attempt, sandbox: string): void {
  const { id, source, assignment } = lesson;
  const host = hostIn(sandbox, source);
  host.keep(progressKey(id, source), { ...progress, sandbox });
  if (review || host.recall(reviewKey(id, source)))
    host.keep(reviewKey(id, source), review ?? { format: 1, items: {} });
  if (assignment) host.keep(programChosenKey, id);
}

/** Archives the attempt that the learner's progress belongs to. Returns false if its sandbox no longer exists. */
function archiveCurrentAttempt(lesson: LessonName): boolean {
  const sandbox = findSandbox(recordIn(currentSandbox.id, lesson).progress.sandbox);
  if (sandbox) archiveAttempt(lesson, sandbox.id);
  return sandbox !== undefined;
}

/** Replaces the attempt in the current sandbox with a new one. Returns the ID of its sandbox. */
export async function resetLesson(lesson: LessonName, plan: ClusterPlan, now: number): Promise<string> {
  const sandbox = await createLessonSandbox(lesson, plan);
  archiveCurrentAttempt(lesson);
  archiveAttempt(lesson, currentSandbox.id);
  activateAttempt(lesson, { progress: readProgress({ started: true, began: now }) }, sandbox);
  return sandbox;
}

/** Continues the attempt in a new sandbox, to which the lesson's files are copied. Returns its ID. */
export async function moveToOwnSandbox(lesson: LessonName, plan: ClusterPlan): Promise<string> {
  const sandbox = await createLessonSandbox(lesson, plan, currentSandbox);
  await withSandboxFiles({ id: sandbox }, (tree) => copyLessonFiles(lesson.id, currentSandbox, tree));
  archiveAttempt(lesson, currentSandbox.id);
  const { progress } = recordIn(sandbox, lesson);
  hostIn(sandbox).keep(progressKey(lesson.id, lesson.source), { ...progress, sandbox });
  return sandbox;
}

/** Exchanges the current attempt for the earlier one in `sandbox`. Throws if that sandbox has been deleted. */
export function bringBackAttempt(lesson: LessonName, sandbox: string): void {
  if (!findSandbox(sandbox)) throw new Error('the sandbox of that attempt has been deleted');
  const { progress: current, earlierAttempt: attempt } = recordIn(sandbox, lesson);
  if (!attempt) return;
  // progress that has no sandbox to be archived in is kept
  const progress = archiveCurrentAttempt(lesson) ? attempt.progress : combineProgress(attempt.progress, current);
  activateAttempt(lesson, { ...attempt, progress }, sandbox);
}
