// Bounds and batches a program's output, so that printing in a loop cannot flood the page.

import type { Cancel, Clock } from '../../base/env/clock.ts';

/** The page shows this many of the last lines. */
export const maxLines = 500;
const maxLineLength = 10_000;
const batchMs = 100;

/** Returns a copy, because a slice would keep the whole text in memory. */
const shorten = (line: string) =>
  structuredClone(line.length > maxLineLength ? `${line.slice(0, maxLineLength)}…` : line);

/** A line after a pause is sent at once, so that it appears even if the program then blocks its thread. */
export function batchOutput(clock: Pick<Clock, 'after'>, send: (lines: string[]) => void) {
  const pending: string[] = [];
  let cancelTimer: Cancel | undefined;

  function flush(): void {
    cancelTimer?.();
    cancelTimer = undefined;
    if (pending.length === 0) return;
    send(pending.splice(0).slice(-maxLines));
    cancelTimer = clock.after(batchMs, flush);
  }

  function print(text: string): void {
    pending.push(...text.split('\n').slice(-maxLines).map(shorten));
    if (pending.length > 2 * maxLines) pending.splice(0, pending.length - maxLines);
    if (!cancelTimer) flush();
  }

  return { print, flush };
}
