import { expect, test } from 'vitest';
import { DeletionCheck } from './deletions.ts';

const identity = 'Pod/web-*';

/** Each phase is the number of objects at its end, and how many were deleted during it. */
function checkOf(settled: number, ...phases: [count: number, deletions: number][]): DeletionCheck {
  const check = new DeletionCheck(
    phases.map(([length, deletions]) => ({
      state: new Map([[identity, Array.from({ length }, () => new Map())]]),
      deletions: new Map([[identity, deletions]]),
    })),
  );
  check.settle(settled);
  return check;
}

test('a program may delete duplicates, but no more', () => {
  const check = checkOf(0, [3, 0], [1, 2]);
  expect([3, 2, 1, 0].map((remaining) => check.isAllowed(identity, remaining, 1))).toEqual([true, true, true, false]);
});

test('a program that lags behind may make the deletions of the changes since it settled, once', () => {
  const check = checkOf(0, [1, 0], [0, 1], [1, 0]);
  expect([check.isAllowed(identity, 0, 2), check.isAllowed(identity, 0, 2)]).toEqual([true, false]);
});

test('it may not repeat a deletion after it has settled', () => {
  expect(checkOf(1, [1, 0], [0, 1], [1, 0]).isAllowed(identity, 0, 2)).toBe(false);
});
