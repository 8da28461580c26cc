// Decides whether a delete keeps, marks or removes an object (rest.BeforeDelete and the finalizer logic of store.go).

import { rfc3339 } from '../../../base/env/clock.ts';
import type { KubeObject } from '../object.ts';
import type { DeleteOptions } from './preconditions.ts';
import type { Strategy } from './strategy.ts';

const maxDurationSeconds = 9_223_372_036;

/** Capped at Go's longest Duration, 292 years: an int64 of seconds can exceed the range of a date. */
const millisecondsOf = (seconds: number) => Math.min(seconds, maxDurationSeconds) * 1000;

/** `done`: the object can be removed as soon as it has been marked. */
export type DeletionPlan = { action: 'keep' } | { action: 'mark' | 'remove'; object: KubeObject; done?: boolean };

const orphan = 'orphan';
const foreground = 'foregroundDeletion';

/** The finalizers after this delete. "orphan" and "foregroundDeletion" are handled by the garbage collector. */
function finalizersFor(object: KubeObject, strategy: Strategy, options: DeleteOptions): string[] {
  const present = object.metadata.finalizers ?? [];
  const { propagationPolicy, orphanDependents } = options;
  let wantsOrphan: boolean;
  let wantsForeground = false;
  if (orphanDependents !== undefined) wantsOrphan = orphanDependents;
  else if (propagationPolicy !== undefined) {
    wantsOrphan = propagationPolicy === 'Orphan';
    wantsForeground = propagationPolicy === 'Foreground';
  } else {
    wantsOrphan = present.includes(orphan) || (!present.includes(foreground) && strategy.orphanByDefault === true);
    wantsForeground = present.includes(foreground);
  }
  const retained = present.filter((name) => name !== orphan && name !== foreground);
  if (wantsOrphan) retained.push(orphan);
  if (wantsForeground) retained.push(foreground);
  const { cleanup } = strategy;
  if (cleanup && !object.metadata.deletionTimestamp && !retained.includes(cleanup)) retained.push(cleanup);
  return retained;
}

/** Plans a deletion, without changing `stored`. `now` is cluster time in ms. */
export function planDeletion(
  strategy: Strategy,
  stored: KubeObject,
  options: DeleteOptions,
  now: number,
): DeletionPlan {
  const metadata = { ...stored.metadata };
  const object: KubeObject = { ...stored, metadata };
  const finalizers = finalizersFor(object, strategy, options);
  const finalizersChanged = finalizers.join() !== (metadata.finalizers ?? []).join();
  if (finalizers.length > 0) metadata.finalizers = finalizers;
  else delete metadata.finalizers;
  const grace = strategy.gracePeriod?.(object, options.gracePeriodSeconds);
  const specFinalizers = (object['spec'] as { finalizers?: string[] } | undefined)?.finalizers ?? [];
  const hasFinalizers = finalizers.length > 0 || (object.kind === 'Namespace' && specFinalizers.length > 0);

  if (metadata.deletionTimestamp !== undefined) {
    const currentGrace = metadata.deletionGracePeriodSeconds ?? 0;
    const staysGraceful = grace !== undefined && grace > 0 && currentGrace > 0;
    // During the grace period, another delete can only shorten it. Otherwise even finalizers stay unchanged.
    if (staysGraceful && (options.gracePeriodSeconds === undefined || grace >= currentGrace)) return { action: 'keep' };
    const ends = Date.parse(metadata.deletionTimestamp);
    if (staysGraceful) {
      // Counted from the first delete request. If that has elapsed, one second remains so that watchers can react.
      const wanted = ends - millisecondsOf(currentGrace) + millisecondsOf(grace);
      metadata.deletionTimestamp = rfc3339(Math.max(wanted, now));
      metadata.deletionGracePeriodSeconds = wanted < now ? 1 : grace;
      return { action: 'mark', object };
    }
    if (!hasFinalizers) return { action: 'remove', object };
    if (currentGrace === 0 && !finalizersChanged) return { action: 'keep' };
    metadata.deletionTimestamp = rfc3339(Math.min(ends, now));
    metadata.deletionGracePeriodSeconds = 0;
    return { action: 'mark', object };
  }

  if (grace === undefined && !hasFinalizers) return { action: 'remove', object };
  const seconds = grace ?? 0;
  metadata.deletionTimestamp = rfc3339(now + millisecondsOf(seconds));
  if (strategy.markForDeletion) strategy.markForDeletion(object, metadata.deletionTimestamp);
  else {
    metadata.deletionGracePeriodSeconds = seconds;
    if (metadata.generation !== undefined && metadata.generation > 0) metadata.generation++;
  }
  return { action: 'mark', object, done: seconds === 0 && !hasFinalizers };
}
