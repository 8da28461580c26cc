// Stores the learner's progress and review results, by `lessonKey`. Writing merges, so no tab undoes another's work.

import type { ImportedLesson } from '../../learner/imported-lesson.ts';
import { lessonStateKey } from '../../learner/lesson-state.ts';
import { type LessonProgress, lessonKey, mergeLesson, notStarted } from '../../learner/progress.ts';
import { mergeReviews, type ReviewResults } from '../../learner/reviews.ts';
import { removedLessonOwner } from '../../sandbox/kinds.ts';
import { listSandboxes, updateSandbox } from '../sandboxes/list.ts';
import { readStored, removeStored } from '../sandboxes/settings.ts';
import { type Change, put, records, update } from './records.ts';

export const addingProgress = (lesson: string, progress: LessonProgress): Change =>
  update('lessons', lesson, (own = notStarted) => mergeLesson(own, progress));

export const addingReviews = (lesson: string, results: ReviewResults): Change =>
  update('reviews', lesson, (own = {}) => mergeReviews(own, results));

type Imported = Pick<ImportedLesson, 'id' | 'source'>;

export const lessonProgress = {
  get: (lesson: string): LessonProgress => records.get('lessons', lesson) ?? notStarted,
  add: (lesson: string, progress: LessonProgress): void => records.write(addingProgress(lesson, progress)),
  /** Of every lesson that has been opened. */
  all: (): LessonProgress[] => records.entries('lessons').map(([, progress]) => progress),

  reviews: (lesson: string): ReviewResults => records.get('reviews', lesson) ?? {},
  addReviews: (lesson: string, results: ReviewResults): void => records.write(addingReviews(lesson, results)),

  /** Gives a newly imported lesson the progress of its ID that has no source, because its import was lost. */
  adopt({ id, source }: Imported): void {
    const progress = records.get('lessons', lessonKey(id));
    if (source && progress)
      records.write(addingProgress(lessonKey(id, source), progress), put('lessons', lessonKey(id), undefined));
  },

  /** Removes an imported lesson's progress, review results and states. Its sandboxes stay, without a lesson. */
  remove({ id, source }: Imported): void {
    const lesson = lessonKey(id, source);
    records.write(put('lessons', lesson, undefined), put('reviews', lesson, undefined));
    for (const sandbox of listSandboxes()) {
      if (readStored(lessonStateKey(lesson), undefined, sandbox.id) === undefined) continue;
      removeStored(lessonStateKey(lesson), sandbox.id);
      // With the old owner, a lesson with the same folder name would be set up over this one's work.
      if (sandbox.owner) updateSandbox(sandbox.id, { owner: removedLessonOwner });
    }
  },
};
