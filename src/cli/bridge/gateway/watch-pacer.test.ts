import { expect, test } from 'vitest';
import { createPacer, Pacer } from './watch-pacer.ts';

const immediate = () => new Promise((resolve) => setImmediate(resolve));

/** A manually advanced clock. */
function manualClock() {
  let now = 1000;
  const timers: { due: number; callback: () => void }[] = [];
  return {
    timers,
    now: () => now,
    after(milliseconds: number, callback: () => void) {
      timers.push({ due: now + milliseconds, callback });
      return () => {};
    },
    advance(milliseconds: number) {
      now += milliseconds;
      for (const timer of timers.splice(0))
        if (timer.due <= now) timer.callback();
        else timers.push(timer);
    },
  };
}

test('large tasks run in separate rounds, in order, with requests in between', async () => {
  const { pace } = new Pacer(manualClock());
  const done: string[] = [];
  pace(() => done.push('a'), 128);
  pace(() => done.push('b'), 128);
  setImmediate(() => done.push('a request'));
  expect(done).toEqual([]);
  for (let i = 0; i < 3; i++) await immediate();
  expect(done).toEqual(['a', 'a request', 'b']);
  pace(() => done.push('c'), 128);
  await immediate();
  expect(done.at(-1)).toBe('c');
});

test('the pause after a round equals its duration', async () => {
  const clock = manualClock();
  const { pace } = new Pacer(clock);
  const done: string[] = [];
  pace(() => clock.advance(5), 128);
  await immediate();
  clock.advance(1);
  pace(() => done.push('late'), 128);
  await immediate();
  expect(done).toEqual([]);
  clock.advance(3);
  expect(done).toEqual([]);
  clock.advance(1);
  expect(done).toEqual(['late']);
});

test('pauses are capped at 8 ms, and skipped after a short round', async () => {
  const clock = manualClock();
  const { pace } = new Pacer(clock);
  const done: string[] = [];
  pace(() => clock.advance(200), 128);
  await immediate();
  pace(() => done.push('after a long one'), 128);
  clock.advance(8);
  expect(done).toEqual(['after a long one']);
  await immediate();
  pace(() => done.push('after a quick one'), 128);
  await immediate();
  expect(done.length).toBe(2);
});

test('small tasks share a round unless it has started', async () => {
  const { pace } = new Pacer(manualClock());
  const done: string[] = [];
  pace(() => pace(() => done.push('asked for within'), 1), 1);
  for (let i = 0; i < 130; i++) pace(() => done.push(`node-${i}`), 1);
  await immediate();
  expect(done).toHaveLength(127);
  await immediate();
  expect(done.slice(127)).toEqual(['node-127', 'node-128', 'node-129', 'asked for within']);
});

test('a controller does not wait behind thousands of kubelets', async () => {
  const pace = createPacer(manualClock());
  const done: string[] = [];
  for (let i = 0; i < 5000; i++) pace(() => done.push('kubelet'), 1, true);
  pace(() => done.push('controller'), 1, false);
  await immediate();
  expect(done.indexOf('controller')).toBe(128);
});
