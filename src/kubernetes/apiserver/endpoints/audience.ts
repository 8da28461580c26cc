// An audience groups the watchers of a collection that share a selector and a representation. Each event is filtered
// and encoded once, and the events between two deliveries form one chunk for all of them.
//
// Invariants: a watcher receives every event after its revision exactly once and in order, or is terminated. Buffered
// events are flushed before a watcher joins or sends a bookmark.

import { attachValues, valuesOnlyChunk } from '../../../base/lib/http/json-lines.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { type Collection, type EventSink, nameOf } from '../storage/collection.ts';
import type { Entry, StoreEvent } from '../storage/entry.ts';
import type { Representation } from './representation.ts';
import type { Selection } from './selection.ts';

export type Bytes = Uint8Array<ArrayBuffer>;
type EventType = StoreEvent['type'];

const encoder = new TextEncoder();

export const eventLine = (type: string, object: string): string => `{"type":"${type}","object":${object}}\n`;

/** Encodes lines as one chunk, because TextEncoder's per-call overhead outweighs its per-byte cost. */
export const pieceOf = (lines: readonly string[]): Bytes => encoder.encode(lines.join(''));

/** The objects that a watch selects, and their representation. */
export interface View {
  /** The etcd key prefix. */
  prefix: string;
  selection: Selection;
  representation: Representation;
}

/** An event as it appears in a view. */
export interface Shown {
  revision: number;
  type: EventType;
  entry: Entry;
  /** Serializes the event, by default in the view's representation. */
  line(form?: Representation): string;
}

/** Caches the serialized event per representation, so that watchers with different selectors share it. */
function sharedLine(event: StoreEvent, type: EventType, entry: Entry, representation: Representation): string {
  if (representation.asStored) return eventLine(type, representation.one(entry));
  event.encodings ??= new Map();
  const id = `${type} ${entry === event.entry ? '' : 'previous '}${representation.id}`;
  return getOrInsert(event.encodings, id, () => eventLine(type, representation.one(entry)));
}

/** The event's type under a selection, or undefined if it is filtered out. */
function selectedType(event: StoreEvent, selection: Selection): EventType | undefined {
  if (selection.all) return event.type;
  if (selection.name !== undefined && selection.name !== nameOf(event.entry)) return undefined;
  const before = event.previous !== undefined && selection.matches(event.previous.object);
  const after = event.type !== 'DELETED' && selection.matches(event.entry.object);
  if (after) return before ? 'MODIFIED' : 'ADDED';
  return before ? 'DELETED' : undefined;
}

/** Returns undefined if the event is outside the view. */
export function shownAs(event: StoreEvent, { prefix, selection, representation }: View): Shown | undefined {
  if (!event.entry.key.startsWith(prefix)) return undefined;
  const type = selectedType(event, selection);
  if (!type) return undefined;
  // An object that leaves the selection is sent in its last matching state, with the event's revision.
  const entry =
    type === 'DELETED' && event.type !== 'DELETED' && event.previous ? event.previous.at(event.revision) : event.entry;
  return {
    revision: event.revision,
    type,
    entry,
    line: (form = representation) => sharedLine(event, type, entry, form),
  };
}

/** The events of one delivery to an audience. */
export class Batch {
  readonly events: readonly Shown[];
  readonly #form: Representation;
  #bytes: Bytes | undefined;

  constructor(events: readonly Shown[], form: Representation) {
    this.events = events;
    this.#form = form;
  }

  get first(): number {
    return this.events[0]?.revision ?? 0;
  }

  get last(): number {
    return this.events[this.events.length - 1]?.revision ?? 0;
  }

  /** The encoded batch, cached. */
  get bytes(): Bytes {
    if (this.#bytes) return this.#bytes;
    const { value } = this.#form;
    this.#bytes = pieceOf(this.events.map((event) => event.line()));
    if (value) attachValues(this.#bytes, () => this.#parsed(value));
    return this.#bytes;
  }

  /** The batch as parsed objects without bytes, if the representation supports that. */
  get values(): Bytes {
    const { value } = this.#form;
    if (!value) return this.bytes;
    const length = this.events.reduce((sum, { entry }) => sum + entry.value.length, 0);
    return valuesOnlyChunk(length, () => this.#parsed(value));
  }

  #parsed(value: (entry: Entry) => object): object[] {
    return this.events.map(({ type, entry }) => ({ type, object: value(entry) }));
  }
}

/** A watcher in an audience. */
export interface Listener {
  /** Accepts the events it has not yet seen. Returns false if its backlog is too large, which terminates it. */
  take(batch: Batch): boolean;
  /** Terminates the watch. */
  cut(): void;
}

/** Schedules a delivery, immediately or after a batching delay. `narrow`: the watchers select one node or name. */
export type Pace = (work: () => void, watchers: number, narrow: boolean) => void;

/** Maximum watchers per audience, so that one delivery does not block the thread for too long. */
const maxListeners = 128;

const audiences = new WeakMap<Collection, Map<string, Audience>>();

export class Audience implements EventSink {
  readonly #view: View;
  readonly #pace: Pace;
  readonly #listeners = new Set<Listener>();
  readonly #leave: () => void;
  #gathered: Shown[] = [];

  private constructor(view: View, pace: Pace, leave: () => void) {
    this.#view = view;
    this.#pace = pace;
    this.#leave = leave;
  }

  /** Finds or creates an audience with a free slot for the view identified by `key`. */
  static of(collection: Collection, key: string, view: View, pace: Pace): Audience {
    const all = getOrInsert(audiences, collection, () => new Map<string, Audience>());
    for (let shard = 0; ; shard++) {
      const id = `${shard} ${key}`;
      const audience = all.get(id);
      if (audience && audience.#listeners.size < maxListeners) return audience;
      if (audience) continue;
      const created = new Audience(view, pace, () => {
        all.delete(id);
        unfollow();
      });
      all.set(id, created);
      const unfollow = collection.follow(created, view.selection);
      return created;
    }
  }

  join(listener: Listener): void {
    this.deliver();
    this.#listeners.add(listener);
  }

  leave(listener: Listener): void {
    if (this.#listeners.delete(listener) && this.#listeners.size === 0) this.#leave();
  }

  event(event: StoreEvent): boolean {
    const shown = shownAs(event, this.#view);
    if (!shown) return true;
    this.#gathered.push(shown);
    if (this.#gathered.length > 1) return true;
    const { node, name } = this.#view.selection;
    this.#pace(() => this.deliver(), this.#listeners.size, (node ?? name) !== undefined);
    return true;
  }

  /** Flushes buffered events to all listeners. */
  deliver(): void {
    if (this.#gathered.length === 0) return;
    const batch = new Batch(this.#gathered, this.#view.representation);
    this.#gathered = [];
    for (const listener of this.#listeners) {
      if (listener.take(batch)) continue;
      this.leave(listener);
      listener.cut();
    }
  }

  cut(): void {
    this.deliver();
    for (const listener of [...this.#listeners]) listener.cut();
  }
}
