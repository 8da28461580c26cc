// The learner's progress in a lesson: every attempt that they have made, and which one is current.
//
// Invariant: like `mergeWork`, on which they build, the merges here are commutative, associative and idempotent. Every
// change of the stored progress is such a merge, so neither a reset nor an older copy takes anything away.

import { baseId } from './imported-id.ts';
import { byTime, mergeMaps, mergeWork, noWork, type Timed, type Work } from './work.ts';

/** Where an attempt continues. */
export interface Bookmark {
  /** The step's index in stored progress. */
  step: number;
  /** The sandbox that it was last taken in, or '' if unknown. */
  sandbox: string;
  /** How many tasks had passed. It outranks the time, so that a visit on another computer does not hide later work. */
  passes: number;
}

/** One attempt, or several merged. */
export interface Progress extends Work {
  started: boolean;
  /** When a task last passed, even one that an earlier attempt had passed. */
  lastPass: number;
  bookmark: Timed<Bookmark>;
  /** Texts of answer fields, by task. */
  submitted: Record<string, Timed<string>>;
  tries: Record<string, number>;
  /** The tasks whose solution was shown before they passed. Sorted. */
  shown: string[];
}

export interface LessonProgress {
  /** By ID. The first has the ID '' on every computer. */
  attempts: Record<string, Progress>;
  /** The ID of the attempt that opens. */
  current: Timed<string>;
}

/** Names a lesson in storage. Unlike the ID of an imported lesson, it is the same in every browser. */
export const lessonKey = (id: string, source = ''): string => (id.startsWith('~') ? `${baseId(id)}/${source}` : id);

const later = <T>(a: Timed<T>, b: Timed<T>) => (byTime(a, b) < 0 ? b : a);

/** A value that replaces `previous` in a merge, even if the clock has been set back. */
export const after = <T>(previous: Timed<unknown> | undefined, value: T, now: number): Timed<T> => ({
  value,
  time: Math.max(Math.floor(now), (previous?.time ?? 0) + 1),
});

function furtherBookmark(a: Timed<Bookmark>, b: Timed<Bookmark>): Timed<Bookmark> {
  if (a.value.passes === b.value.passes) return later(a, b);
  return a.value.passes > b.value.passes ? a : b;
}

export const mergeProgress = (a: Progress, b: Progress): Progress => ({
  ...mergeWork(a, b),
  started: a.started || b.started,
  lastPass: Math.max(a.lastPass, b.lastPass),
  bookmark: furtherBookmark(a.bookmark, b.bookmark),
  submitted: mergeMaps(a.submitted, b.submitted, later),
  tries: mergeMaps(a.tries, b.tries, Math.max),
  shown: [...new Set([...a.shown, ...b.shown])].sort(),
});

export const mergeLesson = (a: LessonProgress, b: LessonProgress): LessonProgress => ({
  attempts: mergeMaps(a.attempts, b.attempts, mergeProgress),
  current: later(a.current, b.current),
});

export const noProgress: Progress = {
  ...noWork,
  started: false,
  lastPass: 0,
  bookmark: { value: { step: 0, sandbox: '', passes: 0 }, time: 0 },
  submitted: {},
  tries: {},
  shown: [],
};

export const notStarted: LessonProgress = { attempts: {}, current: { value: '', time: 0 } };

export const attemptOf = ({ attempts, current }: LessonProgress, id = current.value): Progress =>
  Object.hasOwn(attempts, id) ? attempts[id]! : noProgress;

/** What all attempts have achieved together. This is what the learner hands in. */
export const recordOfWork = ({ attempts }: LessonProgress): Progress =>
  Object.values(attempts).reduce(mergeProgress, noProgress);
