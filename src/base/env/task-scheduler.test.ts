import { expect, test } from 'vitest';
import { createTaskScheduler } from './task-scheduler.ts';

const wait = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

test('a call without delay runs asynchronously, before any timer', async () => {
  const seen: (number | string)[] = [];
  const schedule = createTaskScheduler((token) => seen.push(token));
  setTimeout(() => seen.push('timer'), 20);
  schedule(0, 1);
  seen.push('asked');
  await wait(50);
  expect(seen).toEqual(['asked', 1, 'timer']);
});

test('scheduling again replaces a pending delay', async () => {
  const seen: number[] = [];
  const schedule = createTaskScheduler((token) => seen.push(token));
  schedule(10_000, 1);
  schedule(5, 2);
  await wait(50);
  expect(seen).toEqual([2]);
  schedule(10, 3);
  schedule(0, 4);
  await wait(50);
  expect(seen).toEqual([2, 4]);
});
