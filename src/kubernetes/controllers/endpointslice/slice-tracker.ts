// Reads and writes the EndpointSlices that one controller manages, and tracks those writes to detect a stale cache.
// Upstream: k8s.io/endpointslice/util EndpointSliceTracker.

import { getOrInsert } from '../../../base/lib/maps.ts';
import type { EndpointSlice } from '../../api/generated/types.ts';
import {
  causeOf,
  endpointSlices,
  isNotFound,
  namespacedKey,
  type ReconcileContext,
  type WorkQueue,
} from '../../client/index.ts';
import type { ControllerContext } from '../shared/context.ts';

export const managedByLabel = 'endpointslice.kubernetes.io/managed-by';
export const serviceNameLabel = 'kubernetes.io/service-name';
const deletionExpected = -1;
const maxStaleRetries = 10;

const serviceKeyOf = ({ metadata }: EndpointSlice): string =>
  namespacedKey(metadata.namespace, metadata.labels?.[serviceNameLabel] ?? '');

/** Queues a Service's key whenever someone else changes or deletes one of its slices with the label `managedBy`. */
export function trackSlices({ client, informers }: ControllerContext, queue: WorkQueue, managedBy: string) {
  /** Per Service: uid of a slice -> the generation we wrote, or deletionExpected. */
  const byService = new Map<string, Map<string, number>>();
  const written = (service: string, slice: EndpointSlice) => byService.get(service)?.get(slice.metadata.uid ?? '');
  const forgetSlice = (service: string, slice: EndpointSlice) =>
    byService.get(service)?.delete(slice.metadata.uid ?? '');
  const isManaged = (slice: EndpointSlice) => slice.metadata.labels?.[managedByLabel] === managedBy;

  const informer = informers.of(endpointSlices);
  informer.addIndex(managedBy, (slice) => (isManaged(slice) ? [serviceKeyOf(slice)] : []));
  informer.addHandler({
    onAddOrUpdate(slice) {
      if (!isManaged(slice)) return;
      const generation = written(serviceKeyOf(slice), slice);
      if (generation === undefined || generation !== slice.metadata.generation)
        queue.add(serviceKeyOf(slice), causeOf(slice));
    },
    onDelete(slice) {
      if (!isManaged(slice)) return;
      const isExpected = written(serviceKeyOf(slice), slice) === deletionExpected;
      forgetSlice(serviceKeyOf(slice), slice);
      if (!isExpected) queue.add(serviceKeyOf(slice), causeOf(slice));
    },
  });

  function wrote(service: string, slice: EndpointSlice, generation = slice.metadata.generation ?? 0): void {
    getOrInsert(byService, service, () => new Map()).set(slice.metadata.uid ?? '', generation);
  }

  /** Whether the cache has yet to reflect one of this controller's creations, updates or deletions. */
  function isStale(service: string, cached: readonly EndpointSlice[]): boolean {
    const cachedGenerations = new Map(
      cached.map((slice) => [slice.metadata.uid ?? '', slice.metadata.generation ?? 0]),
    );
    return [...(byService.get(service) ?? [])].some(([uid, generation]) => {
      const current = cachedGenerations.get(uid);
      if (generation === deletionExpected) return current !== undefined;
      return current === undefined || current < generation;
    });
  }

  return {
    wrote,
    forget: (service: string) => byService.delete(service),
    cached: (service: string) =>
      informer.lister.byIndex(managedBy, service).filter((slice) => !slice.metadata.deletionTimestamp),

    /** Throws, so that the reconcile is retried, while the cache is stale. */
    requireFresh(service: string, cached: readonly EndpointSlice[]): void {
      if (!isStale(service, cached)) return;
      // A slice created and deleted while the watch was down is never observed, so retries are limited.
      if (queue.numRequeues(service) < maxStaleRetries) throw new Error('EndpointSlice informer cache is out of date');
      byService.delete(service);
    },

    async remove(service: string, slice: EndpointSlice, { trace }: ReconcileContext): Promise<void> {
      wrote(service, slice, deletionExpected);
      try {
        await client.delete(endpointSlices, slice.metadata, {}, { trace });
      } catch (error) {
        forgetSlice(service, slice);
        if (!isNotFound(error)) throw error;
      }
    },
  };
}
