// Summarizes an object's Events by topic, such as the four Events of a container start.
// Invariants: a summary states only what its Events record; every Event is in exactly one summary; Events with an
// unknown reason keep their own message.

import type { CoreV1Event } from '../../kubernetes/api/generated/types.ts';
import { timeOfEvent } from '../cluster-reader.ts';
import { sentence } from '../explanation.ts';
import { containerOf, EventGroup, lineOf } from './event-group.ts';
import { type Topic, topics } from './event-topics.ts';

export interface EventSummary {
  /** Stable while the subject is the same. */
  key: string;
  text: string;
  warning: boolean;
  /** The newest last. */
  events: readonly CoreV1Event[];
}

/** Summarizes the Events of one object, newest first. */
export function summarizeEvents(events: readonly CoreV1Event[]): EventSummary[] {
  const order = (a: CoreV1Event, b: CoreV1Event) =>
    secondOf(a) - secondOf(b) || Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion);
  const groups = new Map<string, { topic: Topic | undefined; events: CoreV1Event[] }>();
  for (const event of [...events].sort(order)) {
    const topic = topics.find(({ pattern }) => pattern.test(lineOf(event)));
    const key = groupKeyOf(event, topic);
    const group = groups.get(key) ?? { topic, events: [] };
    group.events.push(event);
    // Move the group to the end, as the newest.
    groups.delete(key);
    groups.set(key, group);
  }

  return [...groups].reverse().map(([key, { topic, events: all }]) => {
    const group = new EventGroup(all);
    const text = topic?.describe(group) ?? describeUnknown(group);
    return { key, text: sentence(text), warning: all.some(({ type }) => type === 'Warning'), events: all };
  });
}

function groupKeyOf(event: CoreV1Event, topic: Topic | undefined): string {
  const container = containerOf(event) ?? '';
  if (!topic) return `${event.reason} ${container}`;
  const variant = topic.pattern.exec(lineOf(event))?.groups?.['variant'] ?? '';
  return `${topics.indexOf(topic)} ${variant} ${container}`;
}

function describeUnknown({ who, last, often, message }: EventGroup): string {
  const report = `${who} reports ${last.reason}${often}`;
  return message ? `${report}: ${message}` : report;
}

/** Most Events have one-second resolution; the resourceVersion breaks ties. */
const secondOf = (event: CoreV1Event) => Math.floor(timeOfEvent(event) / 1000);
