// Deduplicates, aggregates and rate-limits Events. Upstream: client-go tools/record EventCorrelator.
//
// A repeated event increments `count`. More than 10 events in 10 minutes that differ only in their message become one
// "(combined from similar events)". Each object and source has a burst of 25, then one per 5 minutes. Dropped events
// still count towards the next one written.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { CoreV1Event } from '../../api/generated/types.ts';

const maxSimilar = 10;
const similarWithinMs = 600_000;
const maxCacheEntries = 4096;
const spamBurst = 25;
const spamRefillMs = 300_000;

/** What to do with an event. */
export interface Correlated {
  event: CoreV1Event;
  /** The existing Event whose count this one increments. */
  previous: { namespace: string | undefined; name: string } | undefined;
  /** Call with the Event's name, so that repeats update it. */
  named(name: string): void;
}

/** Minimal, because a node caches thousands. */
interface CacheEntry {
  name: string;
  firstTimestamp: CoreV1Event['firstTimestamp'];
  count: number;
}

export class EventCorrelator {
  readonly #clock: Clock;
  readonly #similar = new Map<string, { messages: Set<string>; at: number }>();
  readonly #seen = new Map<string, CacheEntry>();
  readonly #spam = new Map<string, { tokens: number; at: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Undefined: drop it. */
  correlate(event: CoreV1Event): Correlated | undefined {
    const combined = this.#aggregate(event);
    const { key } = combined;
    const before = this.#seen.get(key);
    const { name, namespace } = event.metadata;
    const seen = before ?? { name, firstTimestamp: event.firstTimestamp, count: 0 };
    seen.count++;
    this.#seen.delete(key);
    this.#seen.set(key, seen);
    evictOldest(this.#seen);
    if (this.#isSpam(event)) return undefined;
    return {
      event: before ? { ...combined.event, firstTimestamp: seen.firstTimestamp, count: seen.count } : combined.event,
      previous: before && { namespace, name: before.name },
      named: (written) => {
        seen.name = written;
      },
    };
  }

  #isSpam(event: CoreV1Event): boolean {
    const key = `${event.source?.component} ${objectOf(event)}`;
    const now = monotonic(this.#clock);
    const before = this.#spam.get(key) ?? { tokens: spamBurst, at: now };
    const tokens = Math.min(spamBurst, before.tokens + (now - before.at) / spamRefillMs);
    // A dropped event consumes no token, or a noisy object would stay rate-limited forever.
    const isSpam = tokens < 1;
    this.#spam.set(key, { tokens: isSpam ? tokens : tokens - 1, at: now });
    evictOldest(this.#spam);
    return isSpam;
  }

  #aggregate(event: CoreV1Event): { key: string; event: CoreV1Event } {
    const group = groupOf(event);
    const now = monotonic(this.#clock);
    let similar = this.#similar.get(group);
    if (!similar || now - similar.at > similarWithinMs) {
      similar = { messages: new Set(), at: now };
      this.#similar.set(group, similar);
      evictOldest(this.#similar);
    }
    similar.messages.add(event.message ?? '');
    similar.at = now;
    if (similar.messages.size < maxSimilar) return { key: `${group} ${event.message}`, event };
    similar.messages.delete(similar.messages.values().next().value as string);
    // Upstream's combined Events omit the reporter.
    const { reportingComponent: _, reportingInstance: __, ...rest } = event;
    return { key: group, event: { ...rest, message: `${combinedPrefix}${event.message}` } };
  }
}

const combinedPrefix = '(combined from similar events): ';

function objectOf(event: CoreV1Event): string {
  const { kind, namespace, name, uid, fieldPath } = event.involvedObject;
  return [kind, namespace, name, uid, fieldPath].join(' ');
}

function groupOf(event: CoreV1Event): string {
  return [event.source?.component, event.source?.host, objectOf(event), event.type, event.reason].join(' ');
}

function evictOldest(map: Map<string, unknown>): void {
  if (map.size > maxCacheEntries) map.delete(map.keys().next().value as string);
}
