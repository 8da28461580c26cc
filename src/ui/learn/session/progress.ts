// Reads a lesson's stored progress.

import { readReport, type Work } from '../../../cluster/storage/learner/work.ts';
import { answerKeys, requiredTasks } from '../../../lessons/progress/revisions.ts';
import { progressKey, readProgress } from '../../../lessons/render/view.ts';
import { readStored } from '../../state/local-storage.ts';
import type { LessonSummary } from './catalog.ts';

export const progressOf = (id: string, source?: string) => readProgress(readStored(progressKey(id, source), undefined));

export function workOf(id: string, source?: string): Work {
  const progress = progressOf(id, source);
  return readReport({ ...progress, answers: { ...progress.answers, ...progress.firstAnswers } });
}

export const tasksOf = (lesson: LessonSummary): string[] => requiredTasks(lesson, progressOf(lesson.id, lesson.source));

export function passedOf(lesson: LessonSummary): number {
  const { passed } = progressOf(lesson.id, lesson.source);
  return tasksOf(lesson).filter((task) => passed.includes(task)).length;
}

export const isDone = (lesson: LessonSummary): boolean =>
  lesson.tasks.flat().length > 0 && passedOf(lesson) === tasksOf(lesson).length;

/** Whether it is still to be taken. A lesson without tasks cannot be completed, so opening it is enough. */
export const isPending = (lesson: LessonSummary): boolean =>
  lesson.tasks.flat().length > 0 ? !isDone(lesson) : !progressOf(lesson.id, lesson.source).started;

/** Whether it is an introduction, and the learner has passed a task of a later lesson that is not imported. */
export function isOutgrown(lesson: LessonSummary, course: readonly LessonSummary[]): boolean {
  if (!lesson.isIntroduction) return false;
  const isImported = ({ id }: LessonSummary) => id.startsWith('~');
  const laterLessons = course.slice(course.indexOf(lesson) + 1);
  return laterLessons.some((later) => !isImported(later) && passedOf(later) > 0);
}

/** How many questions of the last step have no answer. */
export function openRecapQuestions({ id, source, tasks, questions = [] }: LessonSummary): number {
  const { answers } = progressOf(id, source);
  return questions.filter((each) => each.step === tasks.length - 1 && answerKeys(answers, each).length === 0).length;
}
