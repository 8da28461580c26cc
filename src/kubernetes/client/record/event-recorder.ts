// Writes core/v1 Events about objects, without ever making the caller wait or fail. Upstream: client-go tools/record.
//
// Invariants: a recorder writes sequentially and in order; a failed write is dropped, as Events are best effort; the
// queue holds at most 1000.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import type { TraceContext } from '../../../base/env/trace.ts';
import type { CoreV1Event, ObjectReference } from '../../api/generated/types.ts';
import { events, type KubernetesObject } from '../resources.ts';
import { isAlreadyExists, isNotFound } from '../rest/errors.ts';
import type { RestClient } from '../rest/rest-client.ts';
import { EventCorrelator } from './event-correlator.ts';

export interface EventRecorder {
  /**
   * Records that something happened to `object`, which must have kind and apiVersion.
   * @param reason upper camel case, as upstream's ("SuccessfulCreate")
   */
  event(
    object: KubernetesObject,
    type: 'Normal' | 'Warning',
    reason: string,
    message: string,
    options?: { trace?: TraceContext; fieldPath?: string },
  ): void;
  /** Resolves when all recorded events have been written or dropped. */
  flush(): Promise<void>;
}

const maxQueued = 1000;

/** @param source component and host as `kubectl describe` shows them under From */
export function newEventRecorder(
  env: Env,
  client: RestClient,
  source: { component: string; host?: string },
): EventRecorder {
  const correlator = new EventCorrelator(env.clock);
  let last: Promise<void> = Promise.resolve();
  let waiting = 0;
  let sequence = 0;

  /** Upstream names an Event after its object and a nanosecond timestamp. A counter supplies the digits below 1 ms. */
  function nameFor(object: string): string {
    const stamp = BigInt(Math.floor(env.clock.now())) * 1_000_000n + BigInt(sequence++ % 1_000_000);
    return `${object}.${stamp.toString(16)}`;
  }

  async function write(event: CoreV1Event, trace: TraceContext | undefined): Promise<void> {
    const correlated = correlator.correlate(event);
    if (!correlated) return;
    const { previous } = correlated;
    if (previous) {
      const { count, message, lastTimestamp } = correlated.event;
      try {
        await client.patch(
          events,
          previous,
          'application/merge-patch+json',
          { count, message, lastTimestamp },
          { trace },
        );
        return;
      } catch (error) {
        if (!isNotFound(error)) return;
      }
    }
    const create = (name: string) => {
      correlated.named(name);
      return client.createUnread(
        events,
        { ...correlated.event, metadata: { name, namespace: event.metadata.namespace } },
        { trace },
      );
    };
    await create(event.metadata.name).catch((error) => {
      if (!isAlreadyExists(error)) throw error;
      // Another recorder used the same counter value in the same millisecond.
      return create(nameFor(event.involvedObject.name ?? ''));
    });
  }

  return {
    event(object, type, reason, message, options = {}) {
      if (waiting >= maxQueued) return;
      waiting++;
      const { namespace, name, uid, resourceVersion } = object.metadata;
      const { apiVersion, kind } = object;
      const involvedObject: ObjectReference = {
        apiVersion,
        kind,
        name,
        namespace,
        uid,
        resourceVersion,
        fieldPath: options.fieldPath,
      };
      const timestamp = rfc3339(env.clock.now());
      const event: CoreV1Event = {
        apiVersion: 'v1',
        kind: 'Event',
        metadata: { name: nameFor(name), namespace: namespace || 'default' },
        involvedObject,
        type,
        reason,
        message,
        source,
        reportingComponent: source.component,
        reportingInstance: source.host ?? '',
        firstTimestamp: timestamp,
        lastTimestamp: timestamp,
        count: 1,
      };
      last = last
        .then(() => write(event, options.trace))
        .catch(() => {})
        .finally(() => {
          waiting--;
        });
    },
    flush: () => last,
  };
}
