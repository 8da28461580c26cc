import { expect, test } from 'vitest';
import { createTaskScheduler } from './task-scheduler.ts';

const wait = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

test('a call without delay runs asynchronously, before any timer', async () => {
  const seen: (number | string)[] = [];
  const ask = createTaskScheduler((token) => seen.push(token));
  setTimeout(() => seen.push('timer'), 20);
  ask(0, 1);
  seen.push('asked');
  await wait(50);
  expect(seen).toEqual(['asked', 1, 'timer']);
});

test('scheduling again replaces a pending delay', async () => {
  const seen: number[] = [];
  const ask = createTaskScheduler((token) => seen.push(token));
  ask(10_000, 1);
  ask(5, 2);
  await wait(50);
  expect(seen).toEqual([2]);
  ask(10, 3);
  ask(0, 4);
  await wait(50);
  expect(seen).toEqual([2, 4]);
});
