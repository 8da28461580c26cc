// A paper's stored result (docs/contributing/storage-formats.md).
// It includes the texts, so it outlives changes to the tasks.

import { isObject } from '../../base/lib/is-object.ts';
import { isUndecided } from '../check.ts';
import { type ExtraTime, readExtraTime } from './extra-time.ts';
import type { Mark } from './marking.ts';
import { parsePaperId } from './paper-id.ts';

export interface TaskResult {
  title: string;
  domain: string;
  weight: number;
  revisit: string;
  /** Markdown. */
  text: string;
  /** Markdown. */
  solution: string;
  marks: Mark[];
  /** The BCP 47 tag of the texts, if their course declared one. */
  language?: string | undefined;
}

export interface ExamResult {
  format: 1;
  /** See paper-id.ts. */
  paper: string;
  /** Wall-clock times, in ms since the epoch. */
  began: number;
  ended: number;
  /** Missing for standard time, and for a practice task, which has no timer. */
  extraTime?: ExtraTime;
  /** Circumstances that may have affected the score. */
  notes: string[];
  tasks: TaskResult[];
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0);

export const pointsOf = (marks: readonly Mark[]): { earned: number; total: number } => ({
  earned: sum(marks.map(({ passed, points }) => (passed ? points : 0))),
  total: sum(marks.map(({ points }) => points)),
});

export const countUnchecked = (tasks: readonly Pick<TaskResult, 'marks'>[]): number =>
  tasks.flatMap(({ marks }) => marks).filter(({ found }) => isUndecided(found)).length;

/** Updates only the criteria that could not be checked, because the solutions have been shown since. */
export const withRemarked = (earlier: readonly Mark[], later: readonly Mark[]): Mark[] =>
  earlier.map((mark) => {
    if (!isUndecided(mark.found)) return mark;
    return later.find(({ id }) => id === mark.id) ?? mark;
  });

/** Keeps a floating-point error from rounding a whole score down. */
const epsilon = 1e-9;

/** In whole percent, rounded down so that a score below the pass mark never displays as that mark. */
export function scoreOf(tasks: readonly Pick<TaskResult, 'weight' | 'marks'>[]): number {
  const earned = tasks.map(({ weight, marks }) => (weight * pointsOf(marks).earned) / pointsOf(marks).total);
  const totalWeight = sum(tasks.map(({ weight }) => weight));
  const percent = (100 * sum(earned)) / totalWeight;
  return Number.isNaN(percent) ? 0 : Math.floor(percent + epsilon);
}

/** The weights in whole percent, rounded so that they still add up to 100 (the largest remainder method). */
export function roundedWeights(tasks: readonly Pick<TaskResult, 'weight'>[]): number[] {
  const floors = tasks.map(({ weight }) => Math.floor(weight));
  const byRemainder = tasks.toSorted((a, b) => (b.weight % 1) - (a.weight % 1));
  const shortfall = 100 - sum(floors);
  return tasks.map((task) => {
    const floor = Math.floor(task.weight);
    return byRemainder.indexOf(task) < shortfall ? floor + 1 : floor;
  });
}

const hasFields = (value: unknown, type: 'string' | 'number', names: string[]): boolean =>
  isObject(value) && names.every((name) => typeof value[name] === type);

export const isMark = (mark: unknown): boolean =>
  hasFields(mark, 'string', ['title', 'found']) && hasFields(mark, 'number', ['points']);

const isTask = (task: TaskResult) =>
  hasFields(task, 'string', ['title', 'revisit', 'text', 'solution']) &&
  hasFields(task, 'number', ['weight']) &&
  Array.isArray(task.marks) &&
  task.marks.every(isMark);

/** Undefined for a damaged result, or one in a later format. */
export function readResult(stored: unknown): ExamResult | undefined {
  if (!isObject(stored) || stored['format'] !== 1 || !parsePaperId(String(stored['paper']))) return undefined;
  const { extraTime: storedExtraTime, ...result } = stored;
  const { tasks, notes } = result;
  const isValid =
    Array.isArray(notes) &&
    Array.isArray(tasks) &&
    tasks.every(isTask) &&
    hasFields(stored, 'number', ['began', 'ended']);
  if (!isValid) return undefined;
  // A choice that this release does not know must not hide the score.
  const extraTime = readExtraTime(storedExtraTime);
  return { ...(result as unknown as ExamResult), ...(extraTime && { extraTime }) };
}
