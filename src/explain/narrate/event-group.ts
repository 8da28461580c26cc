// Accessors for the Events of one summary (event-summaries.ts).

import type { CoreV1Event } from '../../api/generated/types.ts';
import { controllerName } from './names.ts';

/** How often an Event occurred. The scheduler records this in `series`. */
export const countOf = ({ series, count }: CoreV1Event): number => series?.count ?? count ?? 1;

export const sourceOf = ({ source, reportingComponent }: CoreV1Event): string =>
  source?.component || reportingComponent || '';

const wordsOf = ({ message = '' }: CoreV1Event) => message.replace('(combined from similar events): ', '').trim();
/** "reason: message", which patterns are matched against. */
export const lineOf = (event: CoreV1Event) => `${event.reason}: ${wordsOf(event)}`;
export const containerOf = ({ involvedObject }: CoreV1Event) =>
  /\{(.+)\}/.exec(involvedObject.fieldPath ?? '')?.[1] ?? '';
export const describeCount = (times: number) => (times < 2 ? '' : times === 2 ? ' twice' : ` ${times} times`);

export class EventGroup {
  readonly last: CoreV1Event;
  readonly #events: readonly CoreV1Event[];

  constructor(events: readonly CoreV1Event[]) {
    this.#events = events;
    this.last = events.at(-1) as CoreV1Event;
  }

  get message(): string {
    return wordsOf(this.last);
  }

  get container(): string {
    return containerOf(this.last) ? `container ${containerOf(this.last)}` : 'its container';
  }

  get who(): string {
    const source = sourceOf(this.last);
    if (source === 'kubelet') return this.last.source?.host ?? 'Its node';
    if (source.endsWith('-scheduler')) return 'The scheduler';
    return source.endsWith('-controller') ? `The ${controllerName(source)}` : source || 'An unknown component';
  }

  /** " 3 times", or nothing for once. */
  get often(): string {
    return describeCount(this.times(/^/));
  }

  times(line: RegExp): number {
    return this.#events.reduce((sum, event) => sum + (line.test(lineOf(event)) ? countOf(event) : 0), 0);
  }

  /** The distinct matches of a pattern's first group in the Events, oldest first. */
  all(line: RegExp): string[] {
    return [...new Set(this.#events.flatMap((event) => line.exec(lineOf(event))?.[1] ?? []))];
  }

  newest(line: RegExp): string | undefined {
    return this.#events.map((event) => line.exec(lineOf(event))?.[1]).findLast(Boolean);
  }
}
