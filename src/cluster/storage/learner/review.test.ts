import { afterEach, beforeEach, expect, test } from 'vitest';
import { convertBackupData } from '../legacy/backup.ts';
import { stubBrowser, unstubBrowser } from '../testing/browser.ts';
import { openPage } from '../testing/page.ts';
import { addLearnerData, exportLearnerData, noLearnerData, readLearnerData } from './learner-data.ts';
import { lessonProgress } from './progress.ts';

beforeEach(() => void stubBrowser());
afterEach(unstubBrowser);

const key = 'drydock/review/lab';
const result = (reviews: number, recalls: number, time = 1) => ({ reviews, recalls, time });
const all = () => exportLearnerData([]).reviews;
const merge = (offered: unknown) => addLearnerData(readLearnerData(offered), () => undefined);
const mergeOld = (review: unknown) => addLearnerData(convertBackupData({ review }), () => undefined);

test.each<[number, (items: object) => Promise<string[]>]>([
  [1, (items) => mergeOld({ [key]: { items } })],
  [2, (items) => merge({ reviews: { lab: items } })],
])(
  'a backup of format %i keeps the result with more reviews, or else the miss, and can be repeated',
  async (_, add) => {
    for (const item of ['a', 'b', 'c']) lessonProgress.addReviews('lab', { [item]: result(2, 2, 5) });
    const offered = { a: result(1, 0, 9), b: result(3, 3), c: result(2, 0), d: result(1, 1) };
    expect([await add(offered), await add(offered)]).toEqual([['reviews'], []]);
    expect(all()).toEqual({ lab: { ...offered, a: result(2, 2, 5) } });
  },
);

test.each(['{', 'null', '[]', '{"items":7}', '{"items":{"a":null,"b":{"reviews":1,"recalls":-1,"time":"now"}}}'])(
  'the damaged record %s is replaced',
  async (text) => {
    localStorage.setItem(key, text);
    await openPage();
    lessonProgress.addReviews('lab', { c: result(1, 1) });
    expect(lessonProgress.reviews('lab')).toEqual({ c: result(1, 1) });
  },
);

test('a backup can add nothing but valid results', async () => {
  const invalid = { a: result(0.5, -1) };
  const old = { 'drydock/exam-results/lab': { items: { a: result(1, 1) } }, [key]: { items: invalid } };
  for (const reviews of [old, 'text']) await mergeOld(reviews);
  for (const reviews of [{ lab: invalid }, 'text']) await merge({ reviews });
  expect(Object.values(all()).flatMap(Object.keys)).toEqual([]);
  expect(exportLearnerData([])).toEqual({ ...noLearnerData, reviews: all() });
});

test('removing an imported lesson removes its results', () => {
  lessonProgress.addReviews('~lab/week-1.zip', { a: result(1, 1) });
  lessonProgress.remove({ id: '~lab~tag', source: 'week-1.zip' });
  expect(all()).toEqual({});
});

test('results follow an imported lesson that a restore stores under a numbered source', async () => {
  const importLesson = (title: string) =>
    merge({
      importedLessons: [{ id: '~lab', source: 'labs.zip', root: '', texts: { 'lesson.md': `title: ${title}` } }],
    });
  await importLesson('Probes');
  lessonProgress.addReviews('~lab/labs.zip', { a: result(1, 1) });
  const backup = exportLearnerData([]);
  stubBrowser();
  await importLesson('Volumes');
  await merge(backup);
  expect(all()).toEqual({ '~lab/labs.zip (version 2)': { a: result(1, 1) } });
});
