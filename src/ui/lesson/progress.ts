// Reads a lesson's stored progress.

import { progressKey, readProgress } from '../../lessons/render/view.ts';
import { readStored } from '../state/local-storage.ts';
import type { LessonSummary } from './catalog.ts';

export const progressOf = (id: string) => readProgress(readStored(progressKey(id), undefined));

export function passedOf({ id, tasks }: LessonSummary): number {
  const { passed } = progressOf(id);
  return tasks.flat().filter((task) => passed.includes(task)).length;
}

export const isDone = (lesson: LessonSummary): boolean =>
  lesson.tasks.flat().length > 0 && passedOf(lesson) === lesson.tasks.flat().length;
