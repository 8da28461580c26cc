// The clock interface, with sleeps and timeouts on it.

import type { DateSource } from './date-steps.ts';
import { onAbort } from './on-abort.ts';

export type Cancel = () => void;

export interface Clock extends DateSource {
  /**
   * Calls `callback` once, `milliseconds` of cluster time from now (0: in a later turn). Returns a function that
   * cancels it.
   */
  after(milliseconds: number, callback: () => void): Cancel;
  /** The clock for timers that are not work (env/heartbeat.ts). Absent if nothing asks whether this one is idle. */
  readonly heartbeats?: HeartbeatClock | undefined;
}

/** Its timers and its time stand still while a simulation skips an idle stretch. Its `now` is therefore not the date. */
export interface HeartbeatClock extends Clock {
  /** Calls back after each skip. Returns a function that unsubscribes. */
  onSkip?(callback: () => void): Cancel;
  /** Sets a timer that no skip passes. Absent if nothing is skipped. */
  afterInBackground?(milliseconds: number, callback: () => void): Cancel;
}

/** Resolves after `milliseconds` of cluster time, or rejects with the signal's reason as soon as it is aborted. */
export function sleep(clock: Pick<Clock, 'after'>, milliseconds: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason);
      return;
    }
    const cancel = clock.after(milliseconds, () => {
      unsubscribe?.();
      resolve();
    });
    const unsubscribe =
      signal &&
      onAbort(signal, () => {
        cancel();
        reject(signal.reason);
      });
  });
}

/**
 * A signal that aborts with a TimeoutError after `milliseconds` of cluster time, or with `parentSignal`. Call `cancel`
 * afterwards to release it.
 */
export function timeoutSignal(
  clock: Clock,
  milliseconds: number,
  parentSignal?: AbortSignal,
): { signal: AbortSignal; cancel: Cancel } {
  const controller = new AbortController();
  const cancelTimer = clock.after(milliseconds, () => {
    controller.abort(new DOMException(`timed out after ${milliseconds} ms`, 'TimeoutError'));
  });
  const unsubscribe = parentSignal && onAbort(parentSignal, () => controller.abort(parentSignal.reason));
  const cancel = () => {
    cancelTimer();
    unsubscribe?.();
  };
  return { signal: controller.signal, cancel };
}
