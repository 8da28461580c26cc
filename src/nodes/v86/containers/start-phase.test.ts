import { expect, test } from 'vitest';
import { StartPhase } from './start-phase.ts';

/** One second of a container: its share of the CPU, its memory in MiB, and whether a probe awaits it. */
type Second = [cpu: number, memory: number, awaited?: boolean];

/** The first letter of the phase after each second, in capitals once the start is slow. */
function phases(seconds: Second[]): string {
  const start = new StartPhase(0);
  const usage = { now: 0, busy: 0, cpu: 0, computing: 0, memoryBytes: 0 };
  return seconds
    .map(([share, memory, awaited = false]) => {
      for (const key of ['now', 'busy', 'computing'] as const) usage[key] += share > 0 || key === 'now' ? 1000 : 0;
      usage.cpu += share * 1000;
      start.observe({ ...usage, memoryBytes: memory * 2 ** 20 }, awaited);
      return start.slowSince !== undefined ? start.phase[0]!.toUpperCase() : start.phase[0];
    })
    .join('');
}

const repeat = (count: number, second: (i: number) => Second) => Array.from({ length: count }, (_, i) => second(i));

test('a program that loads its code is starting until it has been idle for a while', () => {
  expect(phases([...repeat(4, (i) => [1, 2 * i]), ...repeat(3, () => [0, 6])])).toBe('usSSSSr');
});

test('a start is also slow if it mostly waits for the CPU', () => {
  expect(phases(repeat(7, () => [0.1, 1, true]))).toBe('sssssSS');
});

test('a program that goes on to compute in the same memory has started', () => {
  expect(phases([...repeat(2, (i) => [1, 2 * i]), ...repeat(4, () => [1, 2])])).toBe('usssrr');
});

test('a CPU-bound program is never starting, however tightly it is throttled', () => {
  expect(phases(repeat(13, () => [0.25, 1]))).toBe(`${'u'.repeat(11)}rr`);
});

test('growth under later load is not a start', () => {
  expect(phases([...repeat(3, () => [0, 2]), ...repeat(3, (i) => [1, 10 * i])])).toBe('uurrrr');
});

test('computing while a probe waits is a start, also after a sleep, until the allowance is used up', () => {
  expect(phases([...repeat(4, () => [0, 1, true]), ...repeat(181, () => [1, 1, true])])).toBe(
    `uurrss${'S'.repeat(177)}ee`,
  );
});

test('a start whose memory keeps growing may take four times the allowance', () => {
  expect(phases(repeat(720, (i) => [1, 2 * i]))).toMatch(/^usS+e$/);
});
