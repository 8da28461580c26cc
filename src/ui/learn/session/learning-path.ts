// The learning path that the learner is on.

import { learnerSettings } from '../../../cluster/storage/index.ts';
import type { PathName } from '../../../lessons/format/format.ts';
import { lessonsOn, paths } from '../../../lessons/paths.ts';
import type { LessonSummary } from './catalog.ts';
import { isDone, isOutgrown, passedOf } from './progress.ts';

type Lessons = readonly LessonSummary[];

/** The paths that have lessons in this course. */
export const pathsOf = (lessons: Lessons): PathName[] =>
  (Object.keys(paths) as PathName[]).filter((name) => lessonsOn(name, lessons).length > 0);

/** Undefined means the whole course. Until the learner chooses, or works on another lesson, it is the core path. */
export function currentPath(lessons: Lessons): PathName | undefined {
  const hasLeftCore = lessons.some((lesson) => !lesson.paths.includes('core') && passedOf(lesson) > 0);
  const chosen = learnerSettings.get('lesson-path') ?? (hasLeftCore ? '' : 'core');
  return pathsOf(lessons).find((name) => name === chosen);
}

export function storePath(path: PathName | undefined): void {
  learnerSettings.set('lesson-path', path ?? '');
}

/** Call when a lesson is completed, so that trying a linked lesson later does not take the learner off the core path. */
export function keepCorePath(lessons: Lessons): void {
  if (currentPath(lessons) === 'core') storePath('core');
}

/** What follows the completed lesson `id`: another lesson, the end of a short path, or nothing. */
export function whatFollows(id: string, lessons: Lessons): { next?: LessonSummary | undefined; endOf?: PathName } {
  const path = currentPath(lessons);
  const position = lessons.findIndex((lesson) => lesson.id === id);
  const unfinished = lessons.filter((lesson) => lesson.id !== id && !isDone(lesson) && !isOutgrown(lesson, lessons));
  const later = unfinished.filter((lesson) => lessons.indexOf(lesson) > position);
  const [nextOnPath] = lessonsOn(path, later);
  if (nextOnPath) return { next: nextOnPath };

  const isOnShortPath = path && paths[path].isShort && lessons[position]?.paths.includes(path);
  if (!isOnShortPath) return { next: later[0] };
  const [skipped] = lessonsOn(path, unfinished);
  return skipped ? { next: skipped } : { endOf: path };
}
