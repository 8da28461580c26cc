// Writes `describe` output: indented, tab-separated labels and values, aligned in blocks.

import { alignTabs, describeTabs } from '../../../base/command/tabwriter.ts';
import { translateTimestampSince } from '../../../kubernetes/api/time.ts';
import type { Kube } from '../kube.ts';

export class DescribeWriter {
  #aligned = '';
  #currentBlock = '';

  /** Writes text at an indentation level, without adding a newline. */
  write(level: number, text: string): void {
    this.#currentBlock += '  '.repeat(level) + text;
  }
  /** Ends the block. Later text is aligned separately. */
  flush(): void {
    this.#aligned += alignTabs(this.#currentBlock, describeTabs);
    this.#currentBlock = '';
  }
  /** The output so far, with the current block unaligned. */
  raw(): string {
    return this.#aligned + this.#currentBlock;
  }
  text(): string {
    this.flush();
    return this.#aligned;
  }
}

/** The context passed to each describer. */
export interface DescribeContext {
  kube: Kube;
  w: DescribeWriter;
  now: number;
  showEvents: boolean;
}

const days = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const twoDigits = (value: number) => String(value).padStart(2, '0');

/** "Sat, 21 Nov 2026 09:30:00 +0000"; Go's zero time if `time` is unset. */
export function longTime(time: string | undefined | null): string {
  if (!time) return 'Mon, 01 Jan 0001 00:00:00 +0000';
  const date = new Date(time);
  const day = `${days[date.getUTCDay()]}, ${twoDigits(date.getUTCDate())} ${months[date.getUTCMonth()]} ${date.getUTCFullYear()}`;
  return `${day} ${twoDigits(date.getUTCHours())}:${twoDigits(date.getUTCMinutes())}:${twoDigits(date.getUTCSeconds())} +0000`;
}

export const since = (time: string | undefined | null, now: number): string =>
  translateTimestampSince(time ?? undefined, now);

/** Formats a boolean as "True" or "False". */
export const capital = (value: boolean | undefined): string => (value ? 'True' : 'False');
