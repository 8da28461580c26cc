import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { progressData } from '../../../cluster/storage/learner/progress.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { LessonRecord } from '../../../lessons/progress/record.ts';
import { resetLesson } from '../../../lessons/sandboxes/reset.ts';
import { recordIn } from '../../../lessons/sandboxes/stored.ts';
import { readStored, writeStored } from '../../state/local-storage.ts';
import type { LessonSummary } from '../session/catalog.ts';
import { planReview, recordResult } from './items.ts';

const question = { id: '1.0', isOnly: true, kind: 'quiz', step: 0, choices: [{ right: true }, { right: false }] };
const lesson = { id: 'lab', tasks: [['a']], questions: [question] } as unknown as LessonSummary;
const due = () => planReview([lesson]).items;
let record: LessonRecord;

beforeEach(() => {
  stubBrowser();
  record = new LessonRecord('lab', { recall: (key) => readStored(key, undefined), keep: writeStored });
  record.enter(1);
  record.answer('1.0', 1);
  recordResult(due()[0]!, true);
});
afterEach(() => void vi.unstubAllGlobals());

test('a result applies after a merge with progress that was begun elsewhere', async () => {
  const settings = { 'drydock/lesson/lab': JSON.stringify({ format: 4, started: true, passed: ['a'], began: 2 }) };
  expect(await progressData.merge({ settings }, () => undefined)).toBe(1);
  expect(due()).toEqual([]);
});

test('a result applies after a lesson without a passed task is left and opened again', () => {
  record.update(() => ({ started: false }));
  record.enter(2);
  expect(due()).toEqual([]);
});

test('a question that is missed again after a reset is a new item', async () => {
  const sandbox = await resetLesson(lesson, { title: 'Lab', summary: '', owner: 'lab@course' }, 2);
  recordIn(sandbox, lesson).answer('1.0', 1);
  expect(due()).toMatchObject([{ id: '1.0', result: undefined }]);
});
