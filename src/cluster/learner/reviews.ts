// How the learner did in the reviews of one lesson. src/lessons/review/schedule.ts decides what is due.
//
// Invariant: of two results of an item, the one with more reviews stays, so a merge depends on no clock or order.

import { mergeMaps } from './work.ts';

export interface ReviewResult {
  reviews: number;
  /** How often the item was recalled since it was last missed. */
  recalls: number;
  /** When it was last reviewed, in ms since the epoch. */
  time: number;
}

/** By item. */
export type ReviewResults = Record<string, ReviewResult>;

/** Of two results with equally many reviews, the one with fewer recalls wins, so that a miss is not lost. */
function laterResult(a: ReviewResult, b: ReviewResult): ReviewResult {
  const order = a.reviews - b.reviews || b.recalls - a.recalls || a.time - b.time;
  return order > 0 ? a : b;
}

export const mergeReviews = (a: ReviewResults, b: ReviewResults): ReviewResults => mergeMaps(a, b, laterResult);
