// Finds the questions and tasks that the learner missed in a lesson, and schedules their reviews.
//
// Invariant: items are derived from the record of work and never change it. A removed lesson therefore has none.

import type { ReviewResult, ReviewResults } from '../../cluster/learner/reviews.ts';
import { isCorrect } from '../progress/answers.ts';
import { answersTo, requiredTasks } from '../progress/revisions.ts';
import type { LessonSummary, Progress } from '../render/view.ts';

export interface Miss {
  kind: 'question' | 'task';
  id: string;
  step: number;
}

export interface ReviewItem extends Miss {
  lesson: LessonSummary;
  /** Names its result. */
  key: string;
  result: ReviewResult | undefined;
  /** In ms since the epoch. */
  due: number;
}

/** Days until the next review, by the number of recalls in a row. One more recall retires the item. */
const intervals = [1, 3, 7];
/** A task counts as missed after this many failed attempts. */
const triesOfAMiss = 3;
const reviewLength = 5;
const day = 86_400_000;

function missedQuestions(lesson: LessonSummary, progress: Progress, open: readonly string[]): Miss[] {
  const misses: Miss[] = [];
  for (const question of lesson.questions ?? []) {
    const { id, kind, step, choices } = question;
    const [first] = answersTo(progress, question);
    // the review would give away what the step's tasks are about to show
    const isUntested = kind === 'predict' && lesson.tasks[step]?.some((task) => open.includes(task));
    if (first === undefined || isUntested) continue;
    if (!isCorrect(choices, first)) misses.push({ kind: 'question', id, step });
  }
  return misses;
}

function missedTasks({ tasks, fields = [], assignment }: LessonSummary, { passed, helped, tries }: Progress): Miss[] {
  // a stage of a program takes many runs, and cannot be recalled
  if (assignment) return [];
  const misses: Miss[] = [];
  for (const [step, ids] of tasks.entries()) {
    for (const [at, id] of ids.entries()) {
      // A change to the cluster counts for all of a step's open tasks without a field, even if it solves an earlier one.
      const peers = fields.includes(id) ? [] : ids.slice(0, at).filter((each) => !fields.includes(each));
      const triesForPeers = Math.max(0, ...peers.map((each) => (tries[each] ?? 0) + 1));
      const ownTries = (tries[id] ?? 0) - triesForPeers;
      const isMissed = helped.includes(id) || ownTries >= triesOfAMiss;
      if (isMissed && passed.includes(id)) misses.push({ kind: 'task', id, step });
    }
  }
  return misses;
}

/** The local midnight that is `days` after `time`. A time in the future was stored by a wrong clock, and is due. */
function dueAfter(time: number, days: number, now: number): number {
  if (time > now + day) return 0;
  const date = new Date(time);
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + days).getTime();
}

/** The items that are not retired. A new one is due once its lesson is completed, or was left for a day. */
export function reviewItems(
  lesson: LessonSummary,
  progress: Progress,
  results: ReviewResults,
  now: number,
): ReviewItem[] {
  const open = requiredTasks(lesson, progress).filter((task) => !progress.passed.includes(task));
  const firstDue = open.length === 0 ? 0 : dueAfter(Math.max(progress.began, progress.ended), 1, now);
  const items: ReviewItem[] = [];
  for (const miss of [...missedQuestions(lesson, progress, open), ...missedTasks(lesson, progress)]) {
    const key = `${miss.kind}/${miss.id}`;
    const result = results[key];
    const days = intervals[result?.recalls ?? 0];
    const isRetired = days === undefined;
    if (isRetired) continue;
    const due = result ? dueAfter(result.time, days, now) : firstDue;
    items.push({ ...miss, lesson, key, result, due });
  }
  return items;
}

/** One review. Repetitions come before new items, so that a backlog does not delay them, and lessons take turns. */
export function selectReview(items: readonly ReviewItem[], now: number): ReviewItem[] {
  const due = items.filter((item) => item.due <= now).sort((a, b) => a.due - b.due);
  const byTurn = due
    .map((item) => ({ item, turn: due.filter(({ lesson }) => lesson === item.lesson).indexOf(item) }))
    .sort((a, b) => a.turn - b.turn)
    .map(({ item }) => item);
  const repetitions = byTurn.filter(({ result }) => result);
  const newItems = byTurn.filter(({ result }) => !result);
  return [...repetitions, ...newItems].slice(0, reviewLength);
}

/** `stored` is newer than the item's result if another tab has reviewed it too. Then only a miss changes anything. */
export function nextResult(
  item: ReviewItem,
  stored: ReviewResult | undefined,
  isRecalled: boolean,
  now: number,
): ReviewResult {
  if (isRecalled && stored && stored.reviews !== item.result?.reviews) return stored;
  const { reviews = 0, recalls = 0 } = stored ?? {};
  return { reviews: reviews + 1, recalls: isRecalled ? recalls + 1 : 0, time: now };
}
