// Dispatches events to watchers. Upstream: etcd's watchableStore.
//
// Watchers have no queue. A synced watcher receives events as they are applied. One that starts in the past or has a
// full sink is unsynced, and catches up from MVCC history. A slow watcher therefore uses no extra memory and blocks no
// writer. It misses nothing unless compaction overtakes it, which cancels it with the compact revision.
//
// Invariant: a sink receives each event once, in revision order, and all events of a revision in one call.

import { pushTo } from '../../../base/lib/maps.ts';
import type { Event } from '../api/types.ts';
import { toKeyValue } from './key-value.ts';
import type { Store, Version } from './store.ts';

export interface WatchSink {
  /** False applies backpressure. Call WatchHub.ready when it becomes true again. */
  readonly hasRoom: boolean;
  events(events: Event[], revision: number): void;
  compacted(compactRevision: number): void;
}

export interface WatcherOptions {
  key: string;
  /** undefined: one key; '\0': every key from `key` on. */
  end: string | undefined;
  /** 0: from the next revision on. */
  startRevision: number;
  prevKv: boolean;
  noPut: boolean;
  noDelete: boolean;
}

export interface Watcher extends Readonly<WatcherOptions> {
  readonly sink: WatchSink;
  /** The first revision not yet delivered. */
  next: number;
  synced: boolean;
}

/** Events per call while catching up. A soft limit, since a revision is never split. */
const catchUpBatch = 1000;

export class WatchHub {
  private readonly store: Store;
  private readonly byKey = new Map<string, Set<Watcher>>();
  private readonly ranges = new Set<Watcher>();
  private readonly unsynced = new Set<Watcher>();

  constructor(store: Store) {
    this.store = store;
  }

  get size(): number {
    let size = this.ranges.size;
    for (const watchers of this.byKey.values()) size += watchers.size;
    return size;
  }

  add(options: WatcherOptions, sink: WatchSink): Watcher {
    const next = options.startRevision > 0 ? options.startRevision : this.store.currentRevision + 1;
    const watcher: Watcher = { ...options, sink, next, synced: next > this.store.currentRevision };
    if (options.end === undefined) {
      const watchers = this.byKey.get(options.key) ?? new Set();
      watchers.add(watcher);
      this.byKey.set(options.key, watchers);
    } else this.ranges.add(watcher);
    if (!watcher.synced) this.unsynced.add(watcher);
    return watcher;
  }

  remove(watcher: Watcher): void {
    this.unsynced.delete(watcher);
    this.ranges.delete(watcher);
    const watchers = this.byKey.get(watcher.key);
    if (watchers?.delete(watcher) && watchers.size === 0) this.byKey.delete(watcher.key);
  }

  /** Delivers the events from revision `from` on. Call once per applied batch. */
  notify(from: number): void {
    const { events } = this.store;
    const start = this.store.eventsFrom(from);
    if (start < events.length && (this.byKey.size > 0 || this.ranges.size > 0)) {
      const matches = new Map<Watcher, Version[]>();
      const match = (watcher: Watcher, event: Version) => {
        if (!watcher.synced || event.modRevision < watcher.next) return;
        pushTo(matches, watcher, event);
      };
      for (let i = start; i < events.length; i++) {
        const event = events[i] as Version;
        for (const watcher of this.byKey.get(event.key) ?? []) match(watcher, event);
        for (const watcher of this.ranges) if (inRange(watcher, event.key)) match(watcher, event);
      }
      for (const [watcher, list] of matches) this.deliverOrUnsync(watcher, list);
    }
    this.sync();
  }

  /** A sink has room again, or the store was replaced by a snapshot. */
  ready(watcher: Watcher): void {
    if (this.unsynced.has(watcher)) this.catchUp(watcher);
  }

  sync(): void {
    for (const watcher of this.unsynced) this.catchUp(watcher);
  }

  /** Resyncs every watcher after the store has been replaced by a snapshot. */
  reset(): void {
    for (const watchers of [...this.byKey.values(), this.ranges])
      for (const watcher of watchers) {
        watcher.synced = false;
        this.unsynced.add(watcher);
      }
    this.sync();
  }

  private deliverOrUnsync(watcher: Watcher, versions: Version[]): void {
    if (!watcher.sink.hasRoom) {
      watcher.synced = false;
      watcher.next = (versions[0] as Version).modRevision;
      this.unsynced.add(watcher);
      return;
    }
    this.emit(watcher, versions);
  }

  private emit(watcher: Watcher, versions: Version[]): void {
    const last = versions[versions.length - 1] as Version;
    watcher.next = last.modRevision + 1;
    const events: Event[] = [];
    for (const version of versions) {
      const isFilteredOut = version.version === 0 ? watcher.noDelete : watcher.noPut;
      if (!isFilteredOut) events.push(this.toEvent(watcher, version));
    }
    if (events.length > 0) watcher.sink.events(events, last.modRevision);
  }

  private toEvent(watcher: Watcher, version: Version): Event {
    const event: Event =
      version.version === 0 ? { type: 'DELETE', kv: toKeyValue(version) } : { kv: toKeyValue(version) };
    if (watcher.prevKv) {
      const previous = this.store.before(version.key, version.modRevision);
      if (previous) event.prevKv = toKeyValue(previous);
    }
    return event;
  }

  private catchUp(watcher: Watcher): void {
    const { store } = this;
    if (watcher.next > store.currentRevision + 1) return;
    while (watcher.sink.hasRoom) {
      if (watcher.next <= store.compactRevision) {
        this.remove(watcher);
        watcher.sink.compacted(store.compactRevision);
        return;
      }
      const batch: Version[] = [];
      let at = store.eventsFrom(watcher.next);
      for (; at < store.events.length; at++) {
        const event = store.events[at] as Version;
        const last = batch[batch.length - 1];
        if (batch.length >= catchUpBatch && last && event.modRevision !== last.modRevision) break;
        if (matches(watcher, event.key)) batch.push(event);
      }
      const done = at >= store.events.length;
      if (batch.length > 0) this.emit(watcher, batch);
      if (done) {
        watcher.next = store.currentRevision + 1;
        watcher.synced = true;
        this.unsynced.delete(watcher);
        return;
      }
    }
  }
}

function inRange(watcher: Watcher, key: string): boolean {
  return key >= watcher.key && (watcher.end === '\0' || key < (watcher.end as string));
}

function matches(watcher: Watcher, key: string): boolean {
  return watcher.end === undefined ? key === watcher.key : inRange(watcher, key);
}
