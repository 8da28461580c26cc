// Separates the learner's data from the sandbox in a file of any release. Today's files hold only the imported lessons
// that their sandbox needs.

import { lessonStateKey, readLessonState } from '../../learner/lesson-state.ts';
import type { SandboxContent } from '../../sandbox/sandbox-file.ts';
import type { LearnerData } from '../learner/learner-data.ts';
import { convertProgress, giveState, parse, progressIn } from './progress.ts';
import { addProgress, convertSandboxSettings, learnerDataIn } from './settings.ts';

/** Stands for the file's sandbox in its progress. */
export const sandboxOfFile = 'file';

export function splitContent(saved: SandboxContent): { content: SandboxContent; learner: LearnerData } {
  const old = { ...saved.kept };
  const learner = learnerDataIn(old, ['lesson-path']);
  for (const entry of progressIn(saved.kept)) {
    if (entry.holdsState) giveState(old, entry);
    const { started } = readLessonState(parse(old[`drydock/${lessonStateKey(entry.lesson)}`]));
    addProgress(learner, entry.lesson, convertProgress(entry, started ? sandboxOfFile : ''));
  }
  return { content: { ...saved, kept: convertSandboxSettings(old, sandboxOfFile, learner) }, learner };
}
