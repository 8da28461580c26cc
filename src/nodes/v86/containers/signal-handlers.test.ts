import { expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Agent } from '../../machine/agent.ts';
import { waitForSignalHandler, wouldIgnoreSignal } from './signal-handlers.ts';

const status = (pids: string, caught: string, blocked = '0') =>
  `Name:\tsh\nNSpid:\t${pids}\nSigBlk:\t${blocked.padStart(16, '0')}\nSigCgt:\t${caught.padStart(16, '0')}\n`;

test.each([
  ['a process 1 that has not asked for it', status('312\t1', '10002'), 15, true],
  ['one that catches it', status('312\t1', '4000'), 15, false],
  ['one that catches another', status('312\t1', '4000'), 3, true],
  ['one that has blocked it to wait for it', status('312\t1', '0', 'fffffffffffffeff'), 15, false],
  ['a process among those of a whole pod', status('312\t11', '0'), 15, false],
  ['SIGKILL', status('312\t1', '0'), 9, false],
])('whether a signal is dropped: %s', (_, text, signal, dropped) => {
  expect(wouldIgnoreSignal(text, signal)).toBe(dropped);
});

test('the wait for a handler is limited in elapsed time, whenever the date steps', async () => {
  const clock = new Simulation();
  const agent = { read: async () => [new TextEncoder().encode(status('312\t1', '0'))] } as unknown as Agent;
  clock.stepDate(3_600_000);
  const began = monotonic(clock);
  clock.after(100, () => clock.stepDate(3_600_000));
  await clock.finish(waitForSignalHandler({ agent, clock }, { pid: 312, startedAt: clock.now() }, 15, 1000));
  expect(monotonic(clock) - began).toBeCloseTo(1000, -3);
});
