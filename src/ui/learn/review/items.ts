// Reads the review's items from storage, and records their results.

import { lessonKey } from '../../../cluster/learner/progress.ts';
import { lessonProgress } from '../../../cluster/storage/index.ts';
import { nextResult, type ReviewItem, reviewItems, selectReview } from '../../../lessons/review/schedule.ts';
import { pageNow } from '../../state/page-time.ts';
import type { LessonSummary } from '../session/catalog.ts';
import { workOf } from '../session/progress.ts';

const keyOf = ({ id, source }: LessonSummary) => lessonKey(id, source);

/** The items to review now, and the day of the next review if there are none. It is '' if nothing is scheduled. */
export function planReview(lessons: readonly LessonSummary[]): { items: ReviewItem[]; nextDay: string } {
  const now = pageNow();
  const all = lessons.flatMap((lesson) =>
    reviewItems(lesson, workOf(lesson.id, lesson.source), lessonProgress.reviews(keyOf(lesson)), now),
  );
  const items = selectReview(all, now);
  if (items.length > 0 || all.length === 0) return { items, nextDay: '' };
  const next = new Date(Math.min(...all.map(({ due }) => due)));
  return { items, nextDay: next.toLocaleDateString('en', { weekday: 'long', month: 'long', day: 'numeric' }) };
}

export function recordResult(item: ReviewItem, isRecalled: boolean): void {
  const lesson = keyOf(item.lesson);
  const result = nextResult(item, lessonProgress.reviews(lesson)[item.key], isRecalled, pageNow());
  lessonProgress.addReviews(lesson, { [item.key]: result });
}
