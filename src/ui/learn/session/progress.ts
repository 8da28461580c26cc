// Reads a lesson's stored progress.

import { attemptOf, type Progress, recordOfWork } from '../../../cluster/learner/progress.ts';
import { lessonProgress } from '../../../cluster/storage/index.ts';
import { progressKey } from '../../../lessons/progress/record.ts';
import { answerKeys, requiredTasks } from '../../../lessons/progress/revisions.ts';
import type { LessonSummary } from './catalog.ts';

/** The current attempt. */
export const progressOf = (id: string, source?: string): Progress =>
  attemptOf(lessonProgress.get(progressKey(id, source)));

/** What all attempts have achieved. The functions below use this, unless they are given an attempt. */
export const workOf = (id: string, source?: string): Progress =>
  recordOfWork(lessonProgress.get(progressKey(id, source)));

export const tasksOf = (lesson: LessonSummary, progress = workOf(lesson.id, lesson.source)): string[] =>
  requiredTasks(lesson, progress);

export const passedOf = (lesson: LessonSummary, progress = workOf(lesson.id, lesson.source)): number =>
  tasksOf(lesson, progress).filter((task) => progress.passed.includes(task)).length;

export const isDone = (lesson: LessonSummary, progress = workOf(lesson.id, lesson.source)): boolean =>
  lesson.tasks.flat().length > 0 && passedOf(lesson, progress) === tasksOf(lesson, progress).length;

/** Whether it is still to be taken. A lesson without tasks cannot be completed, so opening it is enough. */
export const isPending = (lesson: LessonSummary, progress = workOf(lesson.id, lesson.source)): boolean =>
  lesson.tasks.flat().length > 0 ? !isDone(lesson, progress) : !progress.started;

/** Whether it is an introduction, and the learner has passed a task of a later lesson that is not imported. */
export function isOutgrown(lesson: LessonSummary, course: readonly LessonSummary[]): boolean {
  if (!lesson.isIntroduction) return false;
  const isImported = ({ id }: LessonSummary) => id.startsWith('~');
  const laterLessons = course.slice(course.indexOf(lesson) + 1);
  return laterLessons.some((later) => !isImported(later) && passedOf(later) > 0);
}

/** How many questions of the last step have no answer. */
export function openRecapQuestions({ id, source, tasks, questions = [] }: LessonSummary): number {
  const { answers } = workOf(id, source);
  return questions.filter((each) => each.step === tasks.length - 1 && answerKeys(answers, each).length === 0).length;
}
