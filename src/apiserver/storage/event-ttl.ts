// Events go an hour after they were last written (kube-apiserver's --event-ttl). Upstream hangs them on leases of the store; those run on the store's clock,
// which is never put forward, so here each minute is noted with the revision that was the newest then.
//
// Invariants: an Event that is written again lives on; a server that starts gives those it finds a whole hour, as a store that starts does with its leases.

import { sleep } from '../../env/clock.ts';
import type { Store } from './store.ts';

const prefix = '/registry/events/';
const timeToLive = 3_600_000;
const beat = 60_000;
/** Deletions that are under way together. */
const batch = 64;

/** Deletes old Events until stopped. What fails is tried again at the next beat. */
export function expireEvents(store: Store): { stop(): void } {
  const stopped = new AbortController();
  void run(store, stopped.signal);
  return { stop: () => stopped.abort() };
}

async function run(store: Store, signal: AbortSignal): Promise<void> {
  const { clock, cache } = store;
  const notes: { time: number; revision: number }[] = [];
  while (!signal.aborted) {
    notes.push({ time: clock.now(), revision: cache.revision });
    const due = notes.findLastIndex(({ time }) => time <= clock.now() - timeToLive);
    const last = notes.splice(0, due + 1).at(-1);
    if (last) await deleteUpTo(store, last.revision, signal).catch(() => {});
    await sleep(clock, beat, signal).catch(() => {});
  }
}

async function deleteUpTo(store: Store, revision: number, signal: AbortSignal): Promise<void> {
  const old = [...store.cache.collection(prefix).entries.values()].filter((entry) => entry.revision <= revision);
  for (let at = 0; at < old.length && !signal.aborted; at += batch)
    await Promise.all(old.slice(at, at + batch).map((entry) => store.delete(entry)));
}
