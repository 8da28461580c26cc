// Stores how the learner did in reviews, one record per lesson. src/lessons/review/schedule.ts decides what is due.
//
// Invariant: of two results of an item, the one with more reviews stays, so a merge depends on no clock or order.

import { attempt } from '../../../lib/errors.ts';
import { keysUnder } from '../sandboxes/list.ts';
import { writeSetting } from '../sandboxes/settings.ts';
import { siteStorage } from '../site/site-storage.ts';
import { listImportedLessons } from './imported-lessons.ts';
import { storedSource, titleOf } from './imported-record.ts';
import type { LearnerData } from './learner-data.ts';
import { fieldsOf, lessonKey } from './progress-record.ts';

export interface ReviewResult {
  reviews: number;
  /** How often the item was recalled since it was last missed. */
  recalls: number;
  /** When it was last reviewed, in ms since the epoch. */
  time: number;
}

/** The learner's review results, by item. */
export type ReviewResults = Record<string, ReviewResult>;

/** Followed by a `lessonKey`. */
const reviewPrefix = 'drydock/review/';

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

function resultsIn(record: unknown): ReviewResults {
  const items = fieldsOf(fieldsOf(record)['items']);
  const results: ReviewResults = {};
  for (const [item, result] of Object.entries(items)) {
    if (item === '__proto__') continue;
    const { reviews, recalls, time } = fieldsOf(result);
    if (isCount(reviews) && isCount(recalls) && isCount(time)) results[item] = { reviews, recalls, time };
  }
  return results;
}

const read = (key: string) => resultsIn(attempt(() => JSON.parse(siteStorage.getItem(key) ?? '')));
const recordOf = (items: ReviewResults) => ({ format: 1, items });

export const reviewResults = (lesson: string): ReviewResults => read(reviewPrefix + lesson);

/** Changes only this item of what is stored now, so that it undoes nothing of another tab. */
export function storeReviewResult(lesson: string, item: string, result: ReviewResult): void {
  writeSetting(reviewPrefix + lesson, JSON.stringify(recordOf({ ...reviewResults(lesson), [item]: result })));
}

/** Of two results with equally many reviews, the one with fewer recalls wins, so that a miss is not lost. */
function supersedes(a: ReviewResult, b: ReviewResult): boolean {
  if (a.reviews !== b.reviews) return a.reviews > b.reviews;
  if (a.recalls !== b.recalls) return a.recalls < b.recalls;
  return a.time > b.time;
}

/** Merge `importedLessonsData` first. An imported lesson's record carries its title, for `storedSource`. */
export const reviewData: LearnerData = {
  async export() {
    const lessons = await listImportedLessons().catch(() => []);
    const titles = new Map(lessons.map((each) => [reviewPrefix + lessonKey(each.id, each.source), titleOf(each)]));
    return Object.fromEntries(
      keysUnder(reviewPrefix).map((key) => [key, { ...recordOf(read(key)), title: titles.get(key) }]),
    );
  },

  async merge(offered) {
    let changed = 0;
    const lessons = await listImportedLessons();
    for (const [name, record] of Object.entries(fieldsOf(offered))) {
      if (!name.startsWith(reviewPrefix)) continue;
      const [id = '', ...path] = name.slice(reviewPrefix.length).split('/');
      const source = storedSource(lessons, { id, source: path.join('/') }, fieldsOf(record)['title']);
      const key = reviewPrefix + lessonKey(id, source);
      const own = read(key);
      const newer = Object.entries(resultsIn(record)).filter(
        ([item, result]) => !Object.hasOwn(own, item) || supersedes(result, own[item]!),
      );
      if (newer.length === 0) continue;
      siteStorage.setItem(key, JSON.stringify(recordOf({ ...own, ...Object.fromEntries(newer) })));
      changed++;
    }
    return changed;
  },
};
