import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { addFileData, countNew, learnerDataOf } from '../sandbox-file/file-data.ts';
import { stubBrowser } from '../testing/browser.ts';
import { examResults } from './exam-results.ts';
import { addLearnerData, readLearnerData } from './learner-data.ts';

beforeEach(() => void stubBrowser());
afterEach(() => void vi.unstubAllGlobals());

const result = (ended: number, text = 'Task') => ({ format: 1, paper: 'exam/ckad/a', ended, tasks: [{ text }] });
const all = () => Object.fromEntries(examResults.all());
/** Resolves with whether anything was added. */
const merge = async (offered: unknown) =>
  (await addLearnerData(readLearnerData({ examResults: offered }), () => undefined)).length > 0;

test('different results with one ID are both kept, and merging again adds nothing', async () => {
  examResults.set('a', result(1));
  const offered = { a: result(2), b: result(1), damaged: null };
  expect([await merge(offered), await merge(offered), await merge('text')]).toEqual([true, false, false]);
  expect(all()).toEqual({ a: result(1), 'a.2': result(2) });
});

test('a merge restores texts that did not fit, and never removes them', async () => {
  examResults.set('a', result(1, ''));
  expect([await merge({ b: result(1) }), await merge({ a: result(1, '') })]).toEqual([true, false]);
  expect(all()).toEqual({ a: result(1) });
});

test("a file's results need their own consent, even in an empty browser", async () => {
  const data = learnerDataOf({ 'drydock/exam-results': JSON.stringify({ a: result(1) }) });
  const { examResults: offered, ...rest } = data;
  await addFileData(rest, 'sandbox-1');
  expect([all(), offered, countNew(data).examResults]).toEqual([{}, { a: result(1) }, 1]);
  examResults.set('b', result(1));
  expect(countNew(data).examResults).toBe(0);
});
