// Watches one object, resuming dropped watches. An absent object is `undefined`.

import { sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { StatusError } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import type { KubeObject, ListObject } from '../object.ts';
import { apiVersionOf, collectionPathOf, type Resource } from '../rest/discovery.ts';
import { clockAwaiting } from './slow-start.ts';

const retryDelayMs = 200;

export interface ObjectEvent {
  object: KubeObject | undefined;
}

/** Yields the current object and each change. Ends without an error when `signal` aborts. */
export async function* watchObject(
  kube: Kube,
  at: { resource: Resource; namespace: string; name: string },
  signal: AbortSignal,
): AsyncGenerator<ObjectEvent> {
  const path = collectionPathOf(at.resource, at.namespace);
  const fieldSelector = `metadata.name=${at.name}`;
  const withKind = (object: KubeObject | undefined): KubeObject | undefined =>
    object && { ...object, apiVersion: apiVersionOf(at.resource), kind: at.resource.kind };
  while (!signal.aborted) {
    try {
      const list = await kube.client.json<ListObject>(path, { query: { fieldSelector }, signal });
      yield { object: withKind(list.items[0]) };
      const resourceVersion = list.metadata?.resourceVersion;
      const query = { fieldSelector, resourceVersion, allowWatchBookmarks: true };
      for await (const event of kube.client.watch(path, { query, signal })) {
        if (event.type === 'BOOKMARK') continue;
        yield { object: event.type === 'DELETED' ? undefined : withKind(event.object) };
      }
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof StatusError && !['Expired', 'Gone'].includes(error.reason)) throw error;
    }
    await sleep(kube.io.clock, retryDelayMs, signal).catch(() => {});
  }
}

/**
 * Aborts after `milliseconds` (0: never) or on Ctrl-C; `expired` tells which it was. Call `cancel` when the work is
 * done. The timeout does not run while a pod of the `awaited` objects is starting slowly.
 */
export function deadline(
  kube: Kube,
  milliseconds: number,
  awaited?: () => readonly KubeObject[],
): { signal: AbortSignal; expired(): boolean; cancel(): void } {
  const clock = awaited ? clockAwaiting(kube, awaited) : kube.io.clock;
  const timer = milliseconds > 0 ? timeoutSignal(clock, milliseconds) : undefined;
  const signals = [kube.signal, timer?.signal].filter((each) => each !== undefined);
  return {
    signal: signals.length > 0 ? AbortSignal.any(signals) : new AbortController().signal,
    expired: () => timer?.signal.aborted ?? false,
    cancel: () => timer?.cancel(),
  };
}
