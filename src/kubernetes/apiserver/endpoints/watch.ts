// Serves watches from the watch cache as newline-delimited JSON.
//
// Invariants: each change after the starting revision is sent once and in order. Objects that enter or leave the
// selection are ADDED or DELETED. A slow watcher is terminated to bound its buffer. Equal watches share encodings.

import { ApiError, newTooLargeResourceVersion, newTooOldResourceVersion } from '../../api/status.ts';
import type { PushSource } from '../request/push.ts';
import type { Entry } from '../storage/entry.ts';
import { checkCacheable } from '../storage/undecryptable.ts';
import { eventLine, shownAs } from './audience.ts';
import { parseResourceVersion } from './list-options.ts';
import { type WatchEnvironment, Watcher } from './watcher.ts';

const cacheTimeoutMs = 3000;

/** Resolves once the starting revision is known. As upstream, an expired resourceVersion yields an ERROR event. */
export async function watch(environment: WatchEnvironment): Promise<PushSource> {
  const { registry, options, selection, representation } = environment;
  const { cache } = registry.store;
  const prefix = registry.prefixOf(environment.namespace);
  const view = { prefix, selection, representation: representation.following ?? representation };
  const watcher = new Watcher(environment, view);
  const wanted = options.resourceVersion === '' ? undefined : parseResourceVersion(options.resourceVersion);
  const sendsInitialEvents = options.sendInitialEvents ?? (wanted === undefined || wanted === 0);
  try {
    if (sendsInitialEvents) {
      const revision = wanted ?? (await registry.store.currentRevision());
      const isFresh = await cache.waitFor(revision, cacheTimeoutMs);
      if (!isFresh) throw newTooLargeResourceVersion(revision, cache.revision);
    } else if (!cache.isSynced) {
      // Any revision will do, so this waits only until the cache is synced.
      await cache.waitFor(0, cacheTimeoutMs);
    }
    checkCacheable(cache, registry.resource);
    const collection = cache.collection(registry.resource.storagePrefix);
    if (sendsInitialEvents) {
      const add = (entries: readonly Entry[]) => {
        for (const entry of entries)
          if (selection.all || selection.matches(entry.object))
            watcher.push((form) => eventLine('ADDED', form.one(entry)));
      };
      const entries = collection.list(prefix);
      if (registry.converts) watcher.later(async () => add(await registry.view(entries)));
      else add(entries);
      watcher.reached = cache.revision;
      if (options.allowWatchBookmarks) watcher.mark(true);
    } else {
      const from = wanted ?? cache.revision;
      const missed = collection.eventsAfter(from);
      if (!missed) throw newTooOldResourceVersion(from, collection.oldest);
      watcher.reached = from;
      for (const event of missed) {
        if (registry.converts) watcher.event(event);
        else {
          const shown = shownAs(event, view);
          if (shown) watcher.show(shown);
          watcher.reached = event.revision;
        }
      }
    }
    watcher.follow(collection);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const isResourceVersionError = error.code === 410 || error.code === 504;
    if (!isResourceVersionError) throw error;
    watcher.push(() => eventLine('ERROR', JSON.stringify(error.status)));
    watcher.end();
  }
  return watcher;
}
