import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { stubBrowser } from '../testing/browser.ts';
import { examResultsData, newResultsInFile, resultsSetting, storeResult } from './exam-results.ts';
import { mergeProgress } from './progress.ts';

beforeEach(() => void stubBrowser());
afterEach(() => void vi.unstubAllGlobals());

const result = (ended: number, text = 'Task') => ({ format: 1, paper: 'exam/ckad/a', ended, tasks: [{ text }] });
const merge = (offered: unknown) => examResultsData.merge(offered, () => undefined);

test('different results with one ID are both kept, and merging again adds nothing', async () => {
  storeResult('a', result(1));
  const offered = { a: result(2), b: result(1), damaged: null };
  expect([await merge(offered), await merge(offered), await merge('text')]).toEqual([1, 0, 0]);
  expect(await examResultsData.export()).toEqual({ a: result(1), 'a.2': result(2) });
});

test('a merge restores texts that did not fit, and never removes them', async () => {
  storeResult('a', result(1, ''));
  expect([await merge({ b: result(1) }), await merge({ a: result(1, '') })]).toEqual([1, 0]);
  expect(await examResultsData.export()).toEqual({ a: result(1) });
});

test("a file's results need their own consent, even in an empty browser", async () => {
  const settings = { [resultsSetting]: JSON.stringify({ a: result(1) }) };
  await mergeProgress(settings, 'sandbox-1');
  expect(await examResultsData.export()).toEqual({});
  expect(newResultsInFile(settings)).toEqual([['a', result(1)]]);
  storeResult('b', result(1));
  expect(newResultsInFile(settings)).toEqual([]);
});
