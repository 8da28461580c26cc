// Writes Events through events.k8s.io, where repeats form a series. Upstream: client-go tools/events, which the
// scheduler uses.
//
// Invariants: the caller never blocks or fails; writes are sequential, with at most 1000 queued. A series (one event
// with one note about one revision of an object) is written on its second occurrence, then every 30 minutes, and
// finally after six minutes without a repeat.

import type { Env } from '../../../base/env/env.ts';
import { pollEvery } from '../../../base/env/heartbeat.ts';
import type { TraceContext } from '../../../base/env/trace.ts';
import type { EventsV1Event, ObjectReference } from '../../api/generated/types.ts';
import { formatMicroTime } from '../../api/time.ts';
import { type KubernetesObject, seriesEvents } from '../resources.ts';
import { isNotFound } from '../rest/errors.ts';
import type { RestClient } from '../rest/rest-client.ts';

export interface SeriesRecorder {
  /**
   * Records that something happened to `regarding`, which must have kind and apiVersion.
   * @param action what was done or tried ("Binding")
   */
  event(
    regarding: KubernetesObject,
    type: 'Normal' | 'Warning',
    reason: string,
    action: string,
    note: string,
    options?: { related?: KubernetesObject; trace?: TraceContext | undefined },
  ): void;
}

interface CachedEvent {
  event: EventsV1Event;
  /** Cluster ms of the last write. */
  at: number;
  count: number;
}

const maxQueued = 1000;
const finishMs = 6 * 60_000;
const refreshMs = 30 * 60_000;
const maxNote = 1024;
const ellipsis = ' ...';

/** Maintains its series until the signal aborts. `controller` is what `kubectl describe` shows under From. */
export function newSeriesRecorder(
  env: Env,
  client: RestClient,
  controller: string,
  signal: AbortSignal,
): SeriesRecorder {
  const known = new Map<string, CachedEvent>();
  let last: Promise<void> = Promise.resolve();
  let waiting = 0;
  let sequence = 0;

  const write = (cached: CachedEvent, trace?: TraceContext) => {
    if (waiting >= maxQueued) return;
    waiting++;
    const event = { ...cached.event };
    cached.at = env.clock.now();
    cached.count = event.series?.count ?? 1;
    last = last
      .then(() => send(event, trace))
      .catch(() => {}) // Events are best effort
      .finally(() => {
        waiting--;
      });
  };

  async function send(event: EventsV1Event, trace: TraceContext | undefined): Promise<void> {
    const { series, metadata } = event;
    try {
      if (series) {
        await client.patch(seriesEvents, metadata, 'application/merge-patch+json', { series }, { trace });
        return;
      }
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    await client.createUnread(seriesEvents, event, { trace });
  }

  pollEvery(env.clock, finishMs, signal, () => {
    const now = env.clock.now();
    for (const [key, cached] of known) {
      const { series, eventTime } = cached.event;
      const isFinished = Date.parse(series?.lastObservedTime ?? eventTime) < now - finishMs;
      if (isFinished) known.delete(key);
      const hasUnwrittenRepeats = series && series.count > cached.count;
      const isRefreshDue = cached.at < now - refreshMs;
      if (hasUnwrittenRepeats && (isFinished || isRefreshDue)) write(cached);
    }
  });

  return {
    event(regarding, type, reason, action, note, { related, trace } = {}) {
      const now = env.clock.now();
      const about = {
        regarding: referTo(regarding),
        ...(related && { related: referTo(related) }),
        type,
        reason,
        action,
      };
      // Upstream ignores the note, and can then show an outdated reason until the object changes.
      const key = JSON.stringify([about, note]);
      const cached = known.get(key);
      if (cached) {
        const count = (cached.event.series?.count ?? 1) + 1;
        cached.event = { ...cached.event, series: { count, lastObservedTime: formatMicroTime(now) } };
        if (count === 2) write(cached, trace);
        return;
      }
      const { name, namespace } = regarding.metadata;
      // Named after the object and a nanosecond timestamp. A counter supplies the digits below 1 ms.
      const stamp = BigInt(Math.floor(now)) * 1_000_000n + BigInt(sequence++ % 1_000_000);
      const event: EventsV1Event = {
        apiVersion: 'events.k8s.io/v1',
        kind: 'Event',
        metadata: { name: `${name}.${stamp.toString(16)}`, namespace: namespace || 'default' },
        ...about,
        note: note.length > maxNote ? note.slice(0, maxNote - ellipsis.length) + ellipsis : note,
        eventTime: formatMicroTime(now),
        reportingController: controller,
        reportingInstance: `${controller}-${env.name}`,
      };
      const fresh = { event, at: now, count: 1 };
      known.set(key, fresh);
      write(fresh, trace);
    },
  };
}

function referTo({ apiVersion, kind, metadata }: KubernetesObject): ObjectReference {
  const { namespace, name, uid, resourceVersion } = metadata;
  return { apiVersion, kind, namespace, name, uid, resourceVersion };
}
