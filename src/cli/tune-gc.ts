import { setFlagsFromString } from 'node:v8';

/**
 * Lets V8 free a stream's buffers in minor collections. By default they count against the small heap's limit, so that
 * every 30 MB cause a full collection, which costs as much as moving them. Call it after the start, because a changed
 * flag invalidates the code cache.
 */
export function tuneGcForStreams(): void {
  setFlagsFromString('--external-memory-accounted-in-global-limit');
}
