// Resets a lesson by beginning another attempt in a new sandbox, and brings back earlier attempts. Neither takes anything
// from the learner's record of work.

import { noProgress, type Progress } from '../../cluster/learner/progress.ts';
import type { Sandbox } from '../../cluster/sandbox/kinds.ts';
import {
  currentSandbox,
  findSandbox,
  listSandboxes,
  withSandboxFiles,
  writeStored,
} from '../../cluster/storage/index.ts';
import type { ClusterPlan } from '../runner/cluster-plan.ts';
import { copyLessonFiles } from './former-work.ts';
import { createLessonSandbox, holdsLesson, type Plan } from './placement.ts';
import { type LessonName, recordIn } from './stored.ts';

/** A sandbox setting that names a lesson. That sandbox's file becomes the learner's current program for the lesson. */
export const programChosenKey = 'program-chosen';

export interface EarlierAttempt {
  sandbox: Sandbox;
  progress: Progress;
}

/** The most recently opened first. */
export function earlierAttempts(lesson: LessonName, plan: Plan): EarlierAttempt[] {
  return listSandboxes().flatMap((sandbox) => {
    const { isReplaced, progress } = recordIn(sandbox.id, lesson);
    return isReplaced && holdsLesson(sandbox, lesson, plan) ? [{ sandbox, progress }] : [];
  });
}

function chooseProgram({ id, assignment }: LessonName, sandbox: string): void {
  if (assignment) writeStored(programChosenKey, id, sandbox);
}

/** Begins another attempt. Returns the ID of its sandbox. */
export async function resetLesson(lesson: LessonName, plan: ClusterPlan): Promise<string> {
  const sandbox = await createLessonSandbox(lesson, plan);
  // If the lesson has not started here, this sandbox names no attempt yet, and would continue the new one.
  recordIn(currentSandbox.id, lesson).enter();
  recordIn(sandbox, lesson).beginAttempt({ ...noProgress, started: true });
  chooseProgram(lesson, sandbox);
  return sandbox;
}

/** Continues the lesson in a new sandbox, to which its files are copied. Returns its ID. */
export async function moveToOwnSandbox(lesson: LessonName, plan: ClusterPlan): Promise<string> {
  const sandbox = await createLessonSandbox(lesson, plan, currentSandbox);
  await withSandboxFiles({ id: sandbox }, (tree) => copyLessonFiles(lesson.id, currentSandbox, tree));
  recordIn(sandbox, lesson).beginAttempt(recordIn(currentSandbox.id, lesson).progress);
  return sandbox;
}

/** Makes the earlier attempt in `sandbox` the current one. Throws if that sandbox has been deleted. */
export function bringBackAttempt(lesson: LessonName, sandbox: string): void {
  if (!findSandbox(sandbox)) throw new Error('the sandbox of that attempt has been deleted');
  recordIn(sandbox, lesson).makeCurrent();
  chooseProgram(lesson, sandbox);
}
