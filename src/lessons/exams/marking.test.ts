// Marking with a fake cluster. marking.integration.test.ts uses a simulated one.

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Clock } from '../../base/env/clock.ts';
import { slowStartCondition } from '../../kubernetes/api/slow-start.ts';
import type { Check } from '../check.ts';
import { type Mark, markPaper } from './marking.ts';
import { countUnchecked, withRemarked } from './result.ts';
import type { ExamHost } from './set-up.ts';
import type { ExamTask } from './task.ts';

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

const timer: Clock = {
  now: () => Date.now(),
  after(milliseconds, callback) {
    const id = setTimeout(callback, milliseconds);
    return () => clearTimeout(id);
  },
};

/** The task's pod starts slowly from time 0 until `slowUntil`. */
async function mark(checks: Check | Check[], slowUntil = 0): Promise<Mark[]> {
  const pod = () => {
    const isSlow = Date.now() < slowUntil;
    const times = { lastProbeTime: new Date(0), lastTransitionTime: new Date(isSlow ? 0 : slowUntil) };
    const conditions = [{ type: slowStartCondition, status: isSlow ? 'True' : 'False', ...times }];
    return { metadata: { name: 'web', namespace: 'shop' }, status: { conditions } };
  };
  const cluster = {
    clock: timer,
    conductor: { state: { paused: false } },
    processes: () => [],
    fetch: async () => ({ ok: true, json: async () => JSON.parse(JSON.stringify({ items: [pod()] })) }),
  };
  const criteria = [checks].flat().map((check, i) => ({ id: `criterion-${i}`, title: 'Ready', points: 1, check }));
  const task = { namespace: 'shop', criteria };
  const marking = markPaper([task as ExamTask], { cluster, timer } as unknown as ExamHost, 8000);
  await vi.runAllTimersAsync();
  return (await marking).flat();
}

test('a slow start extends the time for marking', async () => {
  expect(await mark(async () => Date.now() > 105_000 || 'Not ready.', 100_000)).toMatchObject([{ passed: true }]);
});

test('a criterion that passes does not end the wait for the others', async () => {
  const marks = await mark([async () => true, async () => Date.now() > 5000 || 'Not ready.']);
  expect(marks).toMatchObject([{ passed: true }, { passed: true }]);
});

test('a wrong answer fails as soon as the marks are stable', async () => {
  expect(await mark(async () => 'Not ready.')).toMatchObject([{ found: 'Not ready.' }]);
  expect(Date.now()).toBeLessThan(10_000);
});

test('a check that timed out is repeated', async () => {
  const check: Check = () => (Date.now() < 10_000 ? new Promise(() => {}) : Promise.resolve(true));
  expect(await mark(check)).toMatchObject([{ passed: true }]);
});

test('a start that never ends excuses no wrong answer', async () => {
  expect(await mark(async () => 'Wrong label.', Number.POSITIVE_INFINITY)).toMatchObject([{ found: 'Wrong label.' }]);
});

test('a check without a response says so, and only that criterion is marked again', async () => {
  const [unchecked] = (await mark(() => new Promise(() => {}))) as [Mark];
  expect(unchecked.found).toContain('Could not tell: the check got no response');
  const marks = [unchecked, { ...unchecked, id: 'wrong', found: 'Wrong.' }];
  expect(countUnchecked([{ marks }])).toBe(1);
  const later = marks.map((each) => ({ ...each, passed: true, found: '' }));
  expect(withRemarked(marks, later).map(({ passed }) => passed)).toEqual([true, false]);
});
