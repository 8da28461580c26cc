// Lets a long computation on the main thread yield to rendering and input.

import { isCryptoOrdered } from './crypto.ts';

const sliceMilliseconds = 30;

/**
 * Returns a function to call often. It throws once `signal` is aborted, and returns a promise to await when the slice
 * is used up. In a simulation it never pauses, because the order of events must not depend on real time.
 */
export function timeSlices(signal?: AbortSignal): () => Promise<undefined> | undefined {
  let start = Date.now();
  return () => {
    signal?.throwIfAborted();
    if (Date.now() - start < sliceMilliseconds || isCryptoOrdered()) return undefined;
    return new Promise((resolve) =>
      setTimeout(() => {
        start = Date.now();
        resolve(undefined);
      }),
    );
  };
}
