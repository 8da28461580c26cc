// Timeouts and polling outside cluster time, because etcd's own timeouts stop while the cluster is paused.

import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import { repeat } from '../../state/page-time.ts';

export async function withTimeout<T>(
  milliseconds: number,
  message: string,
  request: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const cancel = dilatedClock.after(milliseconds, () => controller.abort(new Error(message)));
  return request(controller.signal).finally(cancel);
}

const writeTimeoutMs = 10_000;

export const write = <T>(request: (signal: AbortSignal) => Promise<T>): Promise<T> =>
  withTimeout(
    writeTimeoutMs,
    'etcd has not confirmed the write, which needs a quorum. It may still be applied later.',
    request,
  );

/** Runs `task` periodically and on `now()`, one run at a time. It must not reject. */
export function poll(milliseconds: number, task: () => Promise<void>) {
  let isRunning = false;
  let isDue = false;
  async function now() {
    isDue = true;
    if (isRunning) return;
    isRunning = true;
    while (isDue) {
      isDue = false;
      await task();
    }
    isRunning = false;
  }
  const cancel = repeat(milliseconds, () => {
    if (!isRunning && !document.hidden) void now();
  });
  function stop() {
    isDue = false;
    cancel();
  }
  return { now, stop };
}
