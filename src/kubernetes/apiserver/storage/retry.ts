// Retries startup work while etcd is unavailable, like upstream's post-start hooks, so that a leader election in etcd
// does not crash the API server.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { PeerDownError } from '../../../base/env/network.ts';
import { isFetchFailure } from '../../../base/lib/http/fetch-errors.ts';
import { ApiError } from '../../api/status.ts';
import { EtcdError } from '../../etcd/client/types.ts';
import { DecryptionError } from './undecryptable.ts';

const initialBackoffMs = 100;
const maxBackoffMs = 2000;
/** Retryable gRPC codes: Unknown, DeadlineExceeded, ResourceExhausted, Aborted and Unavailable. */
const transientCodes = new Set([2, 4, 8, 10, 14]);

/** Retries `work`, which must be idempotent, until it succeeds or fails with a non-transient error. */
export async function retryTransient<T>(clock: Clock, work: () => Promise<T>): Promise<T> {
  for (let pause = initialBackoffMs; ; pause = Math.min(pause * 2, maxBackoffMs)) {
    try {
      return await work();
    } catch (error) {
      if (!isTransient(error)) throw error;
      await sleep(clock, pause);
    }
  }
}

function isTransient(error: unknown): boolean {
  if (error instanceof EtcdError) return transientCodes.has(error.code);
  if (error instanceof ApiError)
    return !(error instanceof DecryptionError) && (error.code >= 500 || error.code === 429);
  return error instanceof PeerDownError || isFetchFailure(error);
}
