// A likely mistake in a course that still works. Only `drydock check --strict` fails on it.

import { LessonError } from './lesson-error.ts';

export class LessonWarning extends LessonError {}

export const textWarning = (line: number, problem: string): LessonWarning =>
  new LessonWarning('lesson.md', line, problem);
