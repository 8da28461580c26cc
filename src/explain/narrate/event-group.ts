// Accessors for the Events of one summary (event-summaries.ts).

import type { CoreV1Event } from '../../kubernetes/api/generated/types.ts';
import { controllerName } from './names.ts';

/** How often an Event occurred. The scheduler records this in `series`. */
export const countOf = ({ series, count }: CoreV1Event): number => series?.count ?? count ?? 1;

const sumOfCounts = (events: readonly CoreV1Event[]) => events.reduce((sum, event) => sum + countOf(event), 0);

export const sourceOf = ({ source, reportingComponent }: CoreV1Event): string =>
  source?.component || reportingComponent || '';

const plainMessageOf = ({ message = '' }: CoreV1Event) =>
  message.replace('(combined from similar events): ', '').trim();
/** "reason: message", which patterns are matched against. */
export const lineOf = (event: CoreV1Event) => `${event.reason}: ${plainMessageOf(event)}`;

/** The container in a fieldPath such as "spec.containers{nginx}", if there is one. */
export const containerOf = ({ involvedObject }: CoreV1Event): string | undefined =>
  /\{(?<name>.+)\}/.exec(involvedObject.fieldPath ?? '')?.groups?.['name'];

export function describeCount(times: number): string {
  if (times < 2) return '';
  return times === 2 ? ' twice' : ` ${times} times`;
}

export class EventGroup {
  readonly last: CoreV1Event;
  readonly #events: readonly CoreV1Event[];

  constructor(events: readonly CoreV1Event[]) {
    this.#events = events;
    this.last = events.at(-1) as CoreV1Event;
  }

  get message(): string {
    return plainMessageOf(this.last);
  }

  get container(): string {
    const name = containerOf(this.last);
    return name ? `container ${name}` : 'its container';
  }

  get who(): string {
    const source = sourceOf(this.last);
    if (source === 'kubelet') return this.last.source?.host ?? 'Its node';
    if (source.endsWith('-scheduler')) return 'The scheduler';
    return source.endsWith('-controller') ? `The ${controllerName(source)}` : source || 'An unknown component';
  }

  /** " 3 times", or nothing for once. */
  get often(): string {
    return describeCount(this.total);
  }

  /** How often the Events occurred in all. */
  get total(): number {
    return sumOfCounts(this.#events);
  }

  /** How often the Events that match a pattern occurred. */
  times(line: RegExp): number {
    return sumOfCounts(this.#events.filter((event) => line.test(lineOf(event))));
  }

  /** The distinct matches of a pattern's first group in the Events, oldest first. */
  all(line: RegExp): string[] {
    return [...new Set(this.#captures(line))];
  }

  /** The newest non-empty match of a pattern's first group. */
  newest(line: RegExp): string | undefined {
    return this.#captures(line).findLast((capture) => capture !== '');
  }

  #captures(line: RegExp): string[] {
    const captures = this.#events.map((event) => line.exec(lineOf(event))?.[1]);
    return captures.filter((capture) => capture !== undefined);
  }
}
