// Lets lessons and exam tasks be inspected alike.

import { attempt } from '../../base/lib/errors.ts';
import { variationsOf } from '../../lessons/exams/task.ts';
import { type Action, parseActions } from '../../lessons/format/actions.ts';
import type { Lesson, LessonFile } from '../../lessons/format/format.ts';
import type { Own } from './job.ts';

export interface Contents {
  lesson: Lesson;
  files: ReadonlyMap<string, string>;
}

/** A lesson, or each variation of an exam task. */
export const contentsOf = (own: Own): Contents[] => ('lesson' in own ? [own] : variationsOf(own.template));

/** The steps of the start state and the solution, alternative solutions (ways/) and typical mistakes (wrong/). */
const scriptPath = /^((start|solution)\/steps|(ways|wrong)\/.+)\.txt$/;

export const scriptsIn = ({ files }: Contents): LessonFile[] =>
  [...files].filter(([name]) => scriptPath.test(name)).map(([name, text]) => ({ name, text }));

/** Leaves out the scripts that cannot be parsed. */
export const actionsIn = (contents: Contents): Action[] =>
  scriptsIn(contents).flatMap((script) => attempt(() => parseActions(script)) ?? []);
