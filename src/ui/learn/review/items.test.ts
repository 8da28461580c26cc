import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { addLearnerData, noLearnerData } from '../../../cluster/storage/learner/learner-data.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { oldProgress } from '../../../cluster/storage/testing/old-progress.ts';
import { LessonRecord } from '../../../lessons/progress/record.ts';
import { resetLesson } from '../../../lessons/sandboxes/reset.ts';
import { hostIn, recordIn } from '../../../lessons/sandboxes/stored.ts';
import type { LessonSummary } from '../session/catalog.ts';
import { planReview, recordResult } from './items.ts';

const question = { id: '1.0', isOnly: true, kind: 'quiz', step: 0, choices: [{ right: true }, { right: false }] };
const lesson = { id: 'lab', tasks: [['a']], questions: [question] } as unknown as LessonSummary;
const due = () => planReview([lesson]).items;
const recordAt = (time: number) => new LessonRecord('lab', { ...hostIn('drydock'), now: () => time });

beforeEach(() => {
  stubBrowser();
  recordAt(1).enter();
  recordAt(1).answer('1.0', 1);
  recordResult(due()[0]!, true);
});
afterEach(() => void vi.unstubAllGlobals());

test('a result applies after a merge with progress that was begun elsewhere', async () => {
  const lessons = { lab: oldProgress({ format: 4, started: true, passed: ['a'], began: 2 }) };
  expect(await addLearnerData({ ...noLearnerData, lessons }, () => undefined)).toEqual(['lessons']);
  expect(due()).toEqual([]);
});

test('a result applies after a lesson without a passed task is left and opened again', () => {
  recordAt(2).enter();
  expect(due()).toEqual([]);
});

test('a reset keeps an item and its schedule, however the question is answered then', async () => {
  const sandbox = await resetLesson(lesson, { title: 'Lab', summary: '', owner: 'lab@course' });
  const { nextDay } = planReview([lesson]);
  expect(nextDay).not.toBe('');
  for (const choice of [0, 1]) {
    recordIn(sandbox, lesson).answer('1.0', choice);
    expect(planReview([lesson])).toEqual({ items: [], nextDay });
  }
});
