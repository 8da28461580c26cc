// Tracks the controller's writes to detect a stale cache. Upstream: k8s.io/endpointslice/util EndpointSliceTracker.

import type { EndpointSlice } from '../../api/generated/types.ts';
import { getOrInsert } from '../../lib/maps.ts';

const deletionExpected = -1;

export class SliceTracker {
  /** Per Service: uid of a slice -> the generation we wrote, or deletionExpected. */
  readonly #byService = new Map<string, Map<string, number>>();

  wrote(service: string, slice: EndpointSlice): void {
    const slices = getOrInsert(this.#byService, service, () => new Map());
    slices.set(slice.metadata.uid ?? '', slice.metadata.generation ?? 0);
  }

  willDelete(service: string, slice: EndpointSlice): void {
    this.wrote(service, { ...slice, metadata: { ...slice.metadata, generation: deletionExpected } });
  }

  forgetSlice(service: string, slice: EndpointSlice): void {
    this.#byService.get(service)?.delete(slice.metadata.uid ?? '');
  }

  forget(service: string): void {
    this.#byService.delete(service);
  }

  /** Records an observed deletion. Returns whether it was expected. */
  deleted(service: string, slice: EndpointSlice): boolean {
    const expected = this.#byService.get(service)?.get(slice.metadata.uid ?? '') === deletionExpected;
    this.forgetSlice(service, slice);
    return expected;
  }

  /** Whether the observed slice has the generation that this controller wrote. */
  isOwnWrite(service: string, slice: EndpointSlice): boolean {
    const written = this.#byService.get(service)?.get(slice.metadata.uid ?? '');
    return written !== undefined && written === slice.metadata.generation;
  }

  /** Whether the cache has yet to reflect one of this controller's creations, updates or deletions. */
  isStale(service: string, cached: readonly EndpointSlice[]): boolean {
    const slices = this.#byService.get(service);
    if (!slices) return false;
    const seen = new Map(cached.map((slice) => [slice.metadata.uid ?? '', slice.metadata.generation ?? 0]));
    for (const [uid, generation] of slices) {
      const current = seen.get(uid);
      if (generation === deletionExpected ? current !== undefined : current === undefined || current < generation) {
        return true;
      }
    }
    return false;
  }
}
