// Upstream's failures for values that the server's encryption configuration cannot read.

import { ApiError, newInternalError, newTooManyRequests } from '../../api/status.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import type { WatchCache } from './watch-cache.ts';

export const identityError = 'identity transformer tried to read encrypted data';

export class DecryptionError extends ApiError {
  constructor(message: string) {
    super(newInternalError(message).status);
  }
}

/** Why the first unreadable key that matches cannot be listed. */
export function listFailure({ undecryptable }: WatchCache, matches = (_key: string) => true): string | undefined {
  for (const [key, error] of undecryptable) if (matches(key)) return `unable to transform key "${key}": ${error}`;
  return undefined;
}

/** Throws for a request that upstream serves only from the resource's own watch cache, which cannot be filled. */
export function checkCacheable(cache: WatchCache, { storagePrefix, group, kind }: ResourceInfo): void {
  const failure = listFailure(cache, (key) => key.startsWith(storagePrefix));
  const type = `*${group.split('.')[0] || 'core'}.${kind}`;
  if (failure) throw newTooManyRequests(`storage is (re)initializing: failed to list ${type}: ${failure}`);
}
