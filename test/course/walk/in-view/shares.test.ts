import { expect, test } from 'vitest';
import { type Measurement, shortfalls } from './shares.ts';

const measured = (category: Measurement['category'], inView: number, total: number, problem = '40 px below') =>
  Array.from({ length: total }, (_, i) => ({ category, problem: i < inView ? '' : problem }));

test.each([
  ['probes', 'controls', 12, 12],
  ['probes', 'tasks', 5, 5],
  ['probes', 'objects', 34, 40],
  ['probes', 'objects', 4, 6],
  ['probes', 'objects', 1, 2],
  ['metrics-and-alerts', 'objects', 22, 40],
] as const)('the floor of %s for %s is %i of %i', (lesson, category, floor, total) => {
  expect(shortfalls(lesson, measured(category, floor, total))).toEqual([]);
  expect(shortfalls(lesson, measured(category, floor - 1, total))).toEqual([
    expect.stringMatching(`^${category} ${floor - 1}/${total} .*the floor is ${floor}$`),
  ]);
});

test('views may be out of view, but one must be drawn', () => {
  expect(shortfalls('probes', measured('views', 0, 5))).toEqual([]);
  expect(shortfalls('probes', measured('views', 0, 5, 'not drawn; page is 680 px high'))).toEqual([
    'views 0/5 (0%): none is drawn, so a selector may be stale',
  ]);
});

test('a lesson without measurements fails', () => {
  expect(shortfalls('probes', [])).toEqual(['nothing was measured']);
});
