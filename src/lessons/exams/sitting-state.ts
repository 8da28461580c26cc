// The stored state of a sitting (docs/contributing/storage-formats.md), and the time limit that follows from it.

import type { TaskOrigin } from '../../cluster/learner/sitting.ts';
import { type ExtraTime, readExtraTime, withExtraTime } from './extra-time.ts';
import { minutesFor } from './paper.ts';

export const initialSitting = {
  format: 4,
  /** The IDs of the tasks. They are stored when the set-up begins to create objects. */
  tasks: [] as string[],
  /** Where each imported task came from, by task ID. */
  origins: undefined as Record<string, TaskOrigin> | undefined,
  /** How many tasks were left out because they need Linux nodes. */
  omitted: 0,
  /** Chosen when the sandbox is created. */
  extraTime: undefined as ExtraTime | undefined,
  /** When the set-up finished, or 0 until then. */
  began: 0,
  /** When the exam ended, or 0 until then. */
  ended: 0,
  /** The ms for which the timer was stopped while the nodes restarted. */
  waited: 0,
  isMarked: false,
  /** The index of the selected task. */
  current: 0,
  flagged: [] as number[],
  /** The repair state of each fault task, by task ID. */
  repairs: undefined as Record<string, unknown> | undefined,
};

export type SittingState = typeof initialSitting;

/** Release 0.7 also counted the extra time in `waited`. `granted` is that part, in ms. */
export type StoredSitting = Partial<SittingState> & { granted?: number };

const minuteMs = 60_000;

/** In minutes. Infinite for an untimed paper. */
export const timeLimitOf = ({ tasks, extraTime }: SittingState): number =>
  withExtraTime(minutesFor(tasks.length), extraTime);

/** When a paper ends by itself, in ms since the epoch. Infinite for an untimed paper. */
export const deadlineOf = (state: SittingState): number => state.began + state.waited + timeLimitOf(state) * minuteMs;

/** A damaged duration would make the deadline NaN, and the paper would lose its timer. */
const readDuration = (stored: number | undefined): number => (stored && Number.isFinite(stored) ? stored : 0);

export function readSitting(stored: StoredSitting | null): SittingState {
  const { granted, ...state } = { ...initialSitting, ...stored };
  const waited = Math.max(0, readDuration(state.waited) - readDuration(granted));
  return { ...state, extraTime: readExtraTime(state.extraTime), waited };
}
