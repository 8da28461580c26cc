// Polling for what `expect.poll` cannot do: virtual or cluster time, hooks, and scripts that run outside Vitest.

import { type Clock, sleep } from '../async/clock.ts';

interface RunnableClock {
  now(): number;
  /** Lets time pass, as `Simulation.run` does. */
  run(milliseconds: number): Promise<void>;
}

interface PollOptions {
  /** Measures the timeout and the interval. A simulation is run between attempts. Default: real time. */
  clock?: Clock | RunnableClock;
  timeout?: number;
  interval?: number;
}

const realTime: RunnableClock = {
  now: () => Date.now(),
  run: (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
};

/** Retries while `check` throws or returns false, and returns its result. After the timeout, throws the last error. */
export async function poll<T>(
  check: () => T | Promise<T>,
  { clock = realTime, timeout = 30_000, interval = 50 }: PollOptions = {},
): Promise<T> {
  const deadline = clock.now() + timeout;
  for (;;) {
    try {
      const result = await check();
      if (result === false) throw new Error(`still false after ${timeout} ms: ${check}`);
      return result;
    } catch (error) {
      if (clock.now() > deadline) throw error;
    }
    await ('run' in clock ? clock.run(interval) : sleep(clock, interval));
  }
}
