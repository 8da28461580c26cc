// Paces one worker of a load generator.

import { type Clock, sleep } from '../async/clock.ts';
import { monotonic } from '../async/date-steps.ts';

/** A request can fail without any I/O, and retrying at once would freeze the page. */
const pauseAfterError = 100;

/** Times are in milliseconds. An interval or duration of 0 sets no limit. */
interface Pace {
  interval: number;
  duration: number;
  requestsPerWorker: number;
}

/** `send` resolves with whether a response arrived. A request in flight completes when the duration ends. */
export async function sendPaced(clock: Clock, pace: Pace, signal: AbortSignal, send: () => Promise<boolean>) {
  const { interval, duration, requestsPerWorker } = pace;
  const end = monotonic(clock) + (duration || Number.POSITIVE_INFINITY);
  let due = monotonic(clock) + interval;
  for (let sent = 0; sent < requestsPerWorker; sent++) {
    const pause = Math.min(due, end) - monotonic(clock);
    if (pause > 0) await sleep(clock, pause, signal).catch(() => {});
    if (due > end || signal.aborted) break;
    const responded = await send();
    due = Math.max(due + interval, monotonic(clock) + (responded ? 0 : pauseAfterError));
  }
}
