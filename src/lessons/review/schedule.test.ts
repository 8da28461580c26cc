import { expect, test } from 'vitest';
import type { ReviewResults } from '../../cluster/learner/reviews.ts';
import { oldAttempt } from '../../cluster/storage/testing/old-progress.ts';
import type { LessonSummary } from '../render/view.ts';
import { nextResult, reviewItems, selectReview } from './schedule.ts';

const choices = [{ right: true }, { right: false }];
const lesson = {
  id: 'lab',
  tasks: [['a', 'b'], ['c'], []],
  questions: [
    { id: '1.0', isOnly: true, kind: 'quiz', step: 0, choices },
    { id: '2.1', isOnly: true, kind: 'predict', step: 1, choices },
    { id: '3+2.0', isOnly: false, kind: 'quiz', step: 2, choices },
  ],
} as unknown as LessonSummary;
const march = (day: number, hour = 0) => new Date(2030, 2, day, hour).getTime();
const now = march(1, 15);
const itemsOf = (progress: object, results: ReviewResults = {}, time = now, of = lesson) =>
  reviewItems(of, oldAttempt({ passed: ['a', 'b', 'c'], began: now, ...progress }), results, time);
const missed = { answers: { '1.0': 1 } };

test.each([
  ['nothing but right answers', { answers: { '1.0': 0, '2.1': 0 } }, ''],
  ['a corrected quiz', { answers: { '3+2.0': 0 }, firstAnswers: { '3+2.0': 1 } }, '3+2.0'],
  ['a wrong answer from a merged record', { answers: { '1.0': 0 }, otherAnswers: { '1.0': [1] } }, ''],
  ['a question that has moved, and one that is gone', { answers: { '1.4': 1, '9.0': 1 } }, '1.0'],
  ['a wrong prediction', { answers: { '2.1': 1 } }, '2.1'],
  ['a prediction that is not tested yet', { answers: { '2.1': 1 }, passed: ['a', 'b'] }, ''],
  ['Show me', { helped: ['b', 'removed'] }, 'b'],
  ['tries that went into an earlier task', { tries: { a: 3, b: 6, c: 2 } }, 'a'],
  ['a task that is still open', { tries: { c: 9 }, passed: [] }, ''],
])('what is reviewed after %s', (_, progress, ids) => {
  expect(itemsOf(progress).map(({ id }) => id)).toEqual(ids ? [ids] : []);
});

test('a new item waits until its lesson is completed, or until the next day', () => {
  expect(selectReview(itemsOf(missed), now)).toHaveLength(1);
  expect(itemsOf({ ...missed, passed: ['a'] })).toMatchObject([{ due: march(2) }]);
});

test('intervals grow, a miss starts them again, and three recalls in a row retire an item', () => {
  const results: ReviewResults = {};
  let time = now;
  const days = [true, true, false, true, true, true].map((isRecalled) => {
    const [item] = selectReview(itemsOf(missed, results, time), time);
    results[item!.key] = nextResult(item!, item!.result, isRecalled, time);
    const items = itemsOf(missed, results, time);
    expect(selectReview(items, time)).toEqual([]);
    time = items[0]?.due ?? 0;
    return time;
  });
  expect(days).toEqual([march(4), march(11), march(12), march(15), march(22), 0]);
});

test('a time from a clock that was ahead postpones nothing', () => {
  const results = { [itemsOf(missed)[0]!.key]: { reviews: 1, recalls: 1, time: 9e15 } };
  expect(selectReview(itemsOf(missed, results), now)).toHaveLength(1);
  expect(selectReview(itemsOf({ ...missed, passed: [], ended: march(300) }), now)).toHaveLength(1);
});

test('a recall in two tabs counts once, and a miss in either counts', () => {
  const item = itemsOf(missed)[0]!;
  const first = nextResult(item, undefined, true, now);
  expect(nextResult(item, first, true, now + 1)).toEqual(first);
  expect(nextResult(item, first, false, now)).toEqual({ reviews: 2, recalls: 0, time: now });
});

test('a review has five items: repetitions, and then new ones from each lesson in turn', () => {
  const helped = { helped: ['a', 'b', 'c'] };
  const results = { 'task/c': { reviews: 1, recalls: 0, time: march(-1) } };
  const items = [...itemsOf(helped), ...itemsOf(helped, results, now, { ...lesson, id: 'other' })];
  expect(selectReview(items, now).map((item) => `${item.lesson.id} ${item.id}`)).toEqual([
    'other c',
    'lab a',
    'other a',
    'lab b',
    'other b',
  ]);
});

test.each([
  [{ b: 3 }, ['b']],
  [{ a: 3, b: 3 }, ['a', 'b']],
])('the wrong answers in a field are independent of earlier tasks: %o', (tries, ids) => {
  expect(itemsOf({ tries }, {}, now, { ...lesson, fields: ['b'] }).map(({ id }) => id)).toEqual(ids);
});

test('the wrong answers in a field do not hide the failed tries of a later task', () => {
  expect(itemsOf({ tries: { a: 2, b: 3 } }, {}, now, { ...lesson, fields: ['a'] })).toMatchObject([{ id: 'b' }]);
});
