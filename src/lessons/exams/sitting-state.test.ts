import { expect, test } from 'vitest';
import type { ExtraTime } from './extra-time.ts';
import { minutesFor } from './paper.ts';
import { deadlineOf, initialSitting, readSitting, type StoredSitting } from './sitting-state.ts';

const minuteMs = 60_000;
const began = 1_800_000_000_000;
const tasksOf = (length: number) => Array.from({ length }, (_, i) => `task-${i}`);
const viaJson = (stored: unknown): StoredSitting => JSON.parse(JSON.stringify(stored));
const sitting = (extraTime?: ExtraTime, size = 16) => ({ ...initialSitting, tasks: tasksOf(size), began, extraTime });

/** The deadline as releases 0.5 and 0.6 compute it. */
const earlierDeadline = ({ waited = 0, tasks = [] }: StoredSitting) =>
  began + waited + minutesFor(tasks.length) * minuteMs;

test.each([
  [undefined, 16, 120],
  [25, 16, 150],
  [50, 16, 180],
  [100, 16, 240],
  [25, 1, 13],
  ['untimed', 16, Number.POSITIVE_INFINITY],
] as const)('extra time %s gives %i tasks %d minutes after a reload', (extraTime, size, minutes) => {
  const reloaded = readSitting(viaJson(sitting(extraTime, size)));
  expect(reloaded.extraTime).toBe(extraTime);
  expect(reloaded.waited).toBe(0);
  expect(deadlineOf(reloaded)).toBe(began + minutes * minuteMs);
});

test.each([
  { format: 1 },
  { format: 1, waited: 4000 },
  { format: 2, waited: 4000, repairs: { 'task-0': { marks: [] } } },
  { format: 3, waited: 4000 },
])('a sitting of an earlier release keeps its deadline and its fields: %j', (fields) => {
  const stored = {
    tasks: tasksOf(16),
    omitted: 0,
    began,
    ended: 0,
    isMarked: false,
    current: 2,
    flagged: [1],
    ...fields,
  };
  const state = readSitting(stored);
  expect(deadlineOf(state)).toBe(earlierDeadline(stored));
  expect(viaJson(state)).toEqual({ waited: 0, ...stored });
});

test.each([
  [50, 60 * minuteMs],
  ['untimed', 365 * 24 * 60 * minuteMs],
] as const)('a sitting of release 0.7 gets the extra time %s once', (extraTime, granted) => {
  const state = readSitting(viaJson({ ...sitting(extraTime), granted, waited: granted + 4000 }));
  expect(state).toEqual({ ...sitting(extraTime), waited: 4000 });
});

test.each([{ granted: 'x' }, { waited: 'x' }, { waited: null }, { waited: undefined }])(
  'a damaged duration neither removes the timer nor takes away the extra time: %o',
  (damage) => {
    const stored = viaJson({ ...sitting(50), waited: 0, ...damage });
    expect(deadlineOf(readSitting(stored))).toBe(began + 180 * minuteMs);
  },
);
