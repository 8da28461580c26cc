// The watch cache of one resource: its objects in key order, recent events and watchers.
//
// Invariants: `keys` holds exactly the keys of `entries`. `history` is ordered by revision and complete after
// `historyStart`. A watcher gets every event after its starting revision once and in order, or is terminated.

import { partitionPoint } from '../../../base/lib/binary-search.ts';
import { type Keyed, KeyIndex } from '../../../base/lib/key-index.ts';
import type { Entry, StoreEvent } from './entry.ts';

/** Receives events in order. A sink that returns false is full and is dropped. */
export interface EventSink {
  event(event: StoreEvent): boolean;
  /** Terminates the watch, because the cache was rebuilt or the sink fell behind. */
  cut(): void;
}

type SinksBy = Map<string, Set<EventSink>>;

/** Limits a sink to the objects on one node or with one name. */
export interface Interest {
  node?: string | undefined;
  name?: string | undefined;
}

/** History is halved when it exceeds `maxEvents`, or its text exceeds both `maxTextLength` and the live objects'. */
const maxEvents = 8192;
const maxTextLength = 4 * 1024 * 1024;
// Watchers usually read an event right away, so only recent events keep their cached encodings.
const maxCachedEncodings = 512;

export class Collection {
  readonly entries = new Map<string, Entry>();
  /** Incremented on each change, to invalidate derived data. */
  changes = 0;
  readonly #keys = new KeyIndex<Keyed>();
  #history: StoreEvent[] = [];
  #historyStart: number;
  /** Total characters of the live objects, and of the history. */
  #text = 0;
  #historyText = 0;
  /** Sinks that receive all events. */
  readonly sinks = new Set<EventSink>();
  /** Sinks indexed by node and by name, so that an event is not offered to thousands of kubelet watches. */
  readonly #sinksOfNodes: SinksBy = new Map();
  readonly #sinksOfNames: SinksBy = new Map();

  constructor(revision: number) {
    this.#historyStart = revision;
  }

  /** Adds an entry without an event, during the initial list. */
  fill(entry: Entry): void {
    this.entries.set(entry.key, entry);
    this.#keys.insert({ key: entry.key });
    this.#text += entry.value.length;
    this.changes++;
  }

  put(entry: Entry): StoreEvent {
    const previous = this.entries.get(entry.key);
    this.entries.set(entry.key, entry);
    if (!previous) this.#keys.insert({ key: entry.key });
    return this.#record(
      previous
        ? { type: 'MODIFIED', revision: entry.revision, entry, previous }
        : { type: 'ADDED', revision: entry.revision, entry },
    );
  }

  /** Removes a key. Returns undefined if it was not there. */
  remove(key: string, last: (previous: Entry) => Entry): StoreEvent | undefined {
    const previous = this.entries.get(key);
    if (!previous) return undefined;
    this.entries.delete(key);
    this.#keys.delete(key);
    const entry = last(previous);
    return this.#record({ type: 'DELETED', revision: entry.revision, entry, previous });
  }

  #record(event: StoreEvent): StoreEvent {
    this.changes++;
    const { type, entry, previous } = event;
    this.#text += (type === 'DELETED' ? 0 : entry.value.length) - (previous?.value.length ?? 0);
    this.#addToHistory(event);
    notify(this.sinks, event);
    if (this.#sinksOfNames.size > 0) notify(this.#sinksOfNames.get(nameOf(entry)), event);
    if (this.#sinksOfNodes.size > 0) {
      const before = nodeNameOf(previous ?? entry);
      const after = type === 'DELETED' ? before : nodeNameOf(entry);
      notify(this.#sinksOfNodes.get(before), event);
      if (after !== before) notify(this.#sinksOfNodes.get(after), event);
    }
    return event;
  }

  #addToHistory(event: StoreEvent): void {
    const length = this.#history.push(event);
    this.#historyText += event.entry.value.length;
    const stale = this.#history[length - maxCachedEncodings];
    if (stale?.encodings) stale.encodings = undefined;
    if (length <= maxEvents && this.#historyText <= Math.max(maxTextLength, this.#text)) return;
    for (const { entry, revision } of this.#history.splice(0, length >> 1)) {
      this.#historyText -= entry.value.length;
      this.#historyStart = revision;
    }
  }

  /** Subscribes to events whose old or new object matches the interest. Returns an unsubscribe function. */
  follow(sink: EventSink, { node, name }: Interest = {}): () => void {
    if (name !== undefined) return addSink(this.#sinksOfNames, name, sink);
    if (node !== undefined) return addSink(this.#sinksOfNodes, node, sink);
    this.sinks.add(sink);
    return () => this.sinks.delete(sink);
  }

  /** Entries whose keys begin with `prefix`, in key order. */
  list(prefix: string): Entry[] {
    const out: Entry[] = [];
    this.#keys.scan(prefix, undefined, ({ key }) => {
      if (!key.startsWith(prefix)) return false;
      out.push(this.entries.get(key) as Entry);
      return true;
    });
    return out;
  }

  /** The oldest revision after which all events are still known. */
  get oldest(): number {
    return this.#historyStart;
  }

  /** Events after `revision`, or undefined if some have been evicted from the history. */
  eventsAfter(revision: number): StoreEvent[] | undefined {
    if (revision < this.#historyStart) return undefined;
    return this.#history.slice(partitionPoint(this.#history, (event) => event.revision <= revision));
  }

  /** Terminates all watches and drops cached encodings, since new watches may represent the events differently. */
  cutAll(): void {
    const all = [this.sinks, ...this.#sinksOfNodes.values(), ...this.#sinksOfNames.values()].flatMap((sinks) => [
      ...sinks,
    ]);
    this.sinks.clear();
    this.#sinksOfNodes.clear();
    this.#sinksOfNames.clear();
    for (const sink of all) sink.cut();
    for (const event of this.#history) event.encodings = undefined;
  }
}

function addSink(all: SinksBy, under: string, sink: EventSink): () => void {
  const sinks = all.get(under) ?? new Set();
  all.set(under, sinks.add(sink));
  return () => {
    sinks.delete(sink);
    if (sinks.size === 0 && all.get(under) === sinks) all.delete(under);
  };
}

function notify(sinks: Set<EventSink> | undefined, event: StoreEvent): void {
  for (const sink of sinks ?? []) {
    if (sink.event(event)) continue;
    sinks?.delete(sink);
    sink.cut();
  }
}

export const nameOf = ({ key }: Entry): string => key.slice(key.lastIndexOf('/') + 1);

/** The object's spec.nodeName, or '' if unbound. */
export const nodeNameOf = ({ object }: Entry): string =>
  String((object['spec'] as { nodeName?: unknown } | undefined)?.nodeName ?? '');
