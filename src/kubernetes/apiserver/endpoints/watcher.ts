// One watch stream: initial events, later changes, bookmarks and termination.
//
// Invariants: events are written immediately while the sink has room, and queued under backpressure. A watcher with
// more than `queueLimit` pending events is terminated.

import type { Clock } from '../../../base/env/clock.ts';
import { heartbeatClock, Poll } from '../../../base/env/heartbeat.ts';
import type { Registry } from '../registry/registry.ts';
import type { ByteSink, PushSource } from '../request/push.ts';
import { asApiError } from '../request/respond.ts';
import type { Collection, EventSink } from '../storage/collection.ts';
import type { Entry, StoreEvent } from '../storage/entry.ts';
import {
  Audience,
  type Batch,
  type Bytes,
  eventLine,
  type Listener,
  type Pace,
  pieceOf,
  type Shown,
  shownAs,
  type View,
} from './audience.ts';
import type { ListOptions } from './list-options.ts';
import type { Representation } from './representation.ts';
import type { Selection } from './selection.ts';

const queueLimit = 10_000;
const bookmarkPeriodMs = 60_000;
const defaultTimeoutMs = 30 * 60_000;
/** client-go's minWatchTimeout. */
const minInformerTimeoutMs = 5 * 60_000;
const chunkTarget = 64 * 1024;

export interface WatchEnvironment {
  clock: Clock;
  registry: Registry;
  namespace: string;
  selection: Selection;
  options: ListOptions;
  representation: Representation;
  signal: AbortSignal;
  /** Schedules the delivery of buffered events. */
  pace: Pace;
}

/** Serializes an event in the representation that applies when it is sent. */
type Encode = (form: Representation) => string;

export class Watcher implements Listener, EventSink, PushSource {
  /** The revision up to which events have been sent, queued or filtered out. */
  reached = 0;
  /** The representation of the next event. */
  #form: Representation;
  readonly #environment: WatchEnvironment;
  readonly #view: View;
  readonly #converts: boolean;
  #queue: Encode[] = [];
  /** The number of events waiting for the sink or for conversion. */
  #pending = 0;
  #sink: ByteSink | undefined;
  #hasCapacity = false;
  #sparesBytes = false;
  /** The subscription to an audience or collection. */
  #following: { settle(): void; leave(): void } | undefined;
  #ended = false;
  #work: Promise<void> = Promise.resolve();
  #cancels: (() => void)[] = [];

  constructor(environment: WatchEnvironment, view: View) {
    this.#environment = environment;
    this.#view = view;
    this.#form = environment.representation;
    this.#converts = environment.registry.converts;
  }

  start(sink: ByteSink): void {
    this.#sink = sink;
    this.resume();
  }

  resume(): void {
    this.#hasCapacity = true;
    this.#flush();
  }

  spareBytes(): void {
    this.#sparesBytes = true;
  }

  cancel(): void {
    this.#sink = undefined;
    this.#queue = [];
    this.#close();
  }

  /** Subscribes to live events. */
  follow(collection: Collection): void {
    const { clock, options, signal } = this.#environment;
    if (this.#ended) return;
    if (this.#converts) {
      // Conversion is asynchronous, so these watchers share converted objects but not an audience.
      this.#following = { settle: () => {}, leave: collection.follow(this) };
    } else {
      const audience = this.#audience(collection);
      audience.join(this);
      this.#following = { settle: () => audience.deliver(), leave: () => audience.leave(this) };
    }
    const seconds = options.timeoutSeconds ?? 0;
    const timeoutMs = seconds > 0 ? seconds * 1000 : defaultTimeoutMs;
    // An informer resumes its watch at once, so it makes no difference if a skip ends that late.
    const isInformer = options.allowWatchBookmarks && timeoutMs >= minInformerTimeoutMs;
    const timeout = new Poll(clock, () => this.#timedOut());
    timeout.schedule(timeoutMs, isInformer ? 'heartbeat' : 'background');
    this.#cancels.push(() => timeout.cancel());
    if (options.allowWatchBookmarks) this.#scheduleBookmark();
    const abort = () => this.end();
    signal.addEventListener('abort', abort, { once: true });
    this.#cancels.push(() => signal.removeEventListener('abort', abort));
    if (signal.aborted) this.end();
  }

  #audience(collection: Collection): Audience {
    const { registry, pace } = this.#environment;
    const { prefix, selection, representation } = this.#view;
    const key = [registry.resource.apiVersion, representation.id, prefix, selection.key].join('\n');
    return Audience.of(collection, key, this.#view, pace);
  }

  #scheduleBookmark(): void {
    let cancel = () => {};
    const next = () => {
      cancel = heartbeatClock(this.#environment.clock).after(bookmarkPeriodMs, () => {
        if (this.#queue.length === 0) this.mark(false);
        next();
      });
    };
    next();
    this.#cancels.push(() => cancel());
  }

  #timedOut(): void {
    this.#following?.settle();
    if (this.#environment.options.allowWatchBookmarks) this.mark(false);
    this.#then(() => this.end());
  }

  /** Runs `work` after any pending conversions, or immediately if this resource needs none. */
  #then(work: () => void): void {
    if (this.#converts) this.later(async () => work());
    else work();
  }

  /** Sends a BOOKMARK at the current revision. */
  mark(initialEventsEnd: boolean): void {
    this.#following?.settle();
    const bookmark = this.#bookmark(initialEventsEnd);
    this.#then(() => this.push(bookmark));
  }

  #bookmark(initialEventsEnd: boolean): Encode {
    const { registry } = this.#environment;
    // The bookmark also covers revisions that produced no event for this watcher.
    const { cache } = registry.store;
    if (cache.isSynced) this.reached = Math.max(this.reached, cache.revision);
    const { kind, apiVersion } = registry.resource;
    const metadata = {
      resourceVersion: String(this.reached),
      ...(initialEventsEnd && { annotations: { 'k8s.io/initial-events-end': 'true' } }),
    };
    return (form) => eventLine('BOOKMARK', form.bookmark?.(metadata) ?? JSON.stringify({ kind, apiVersion, metadata }));
  }

  take(batch: Batch): boolean {
    if (this.#ended) return true;
    const sharesForm = this.#form === this.#view.representation;
    const canWriteWholeBatch = this.reached < batch.first && this.#queue.length === 0 && sharesForm;
    if (canWriteWholeBatch && this.#sink && this.#hasCapacity) {
      this.reached = batch.last;
      this.#hasCapacity = this.#sink.write(this.#sparesBytes ? batch.values : batch.bytes);
      return true;
    }
    for (const shown of batch.events) {
      if (shown.revision <= this.reached) continue;
      this.reached = shown.revision;
      this.show(shown);
    }
    return this.#pending < queueLimit;
  }

  /** Enqueues an event. */
  show(shown: Shown): void {
    this.#pending++;
    this.push((form) => {
      this.#pending--;
      return shown.line(form);
    });
  }

  /** Receives an event that needs conversion. */
  event(event: StoreEvent): boolean {
    if (event.revision <= this.reached) return true;
    this.reached = event.revision;
    if (!event.entry.key.startsWith(this.#view.prefix)) return true;
    this.#pending++;
    this.later(async () => {
      const shown = shownAs(await this.#converted(event), this.#view);
      this.#pending--;
      if (shown) this.show(shown);
    });
    return this.#pending < queueLimit;
  }

  /** Converts an event to the watched API version. */
  async #converted({ type, revision, entry, previous }: StoreEvent): Promise<StoreEvent> {
    const [after, before] = await this.#environment.registry.view(previous ? [entry, previous] : [entry]);
    return { type, revision, entry: after as Entry, ...(before && { previous: before }) };
  }

  /** Runs asynchronous work in call order. A failure ends the stream with an ERROR event. */
  later(work: () => Promise<void>): void {
    this.#work = this.#work.then(work).catch((error) => {
      if (this.#ended) return;
      this.push(() => eventLine('ERROR', JSON.stringify(asApiError(error).status)));
      this.end();
    });
  }

  push(item: Encode): void {
    if (this.#ended) return;
    this.#queue.push(item);
    this.#flush();
  }

  #flush(): void {
    while (this.#sink && this.#hasCapacity && this.#queue.length > 0)
      this.#hasCapacity = this.#sink.write(this.#nextPiece());
    if (!this.#ended || this.#queue.length > 0) return;
    const sink = this.#sink;
    this.#sink = undefined;
    sink?.end();
  }

  /** Dequeues events into one chunk of up to about `chunkTarget` characters. */
  #nextPiece(): Bytes {
    const lines: string[] = [];
    let size = 0;
    while (lines.length < this.#queue.length && size < chunkTarget) {
      const line = (this.#queue[lines.length] as Encode)(this.#form);
      this.#form = this.#form.following ?? this.#form;
      lines.push(line);
      size += line.length;
    }
    this.#queue = lines.length === this.#queue.length ? [] : this.#queue.slice(lines.length);
    return pieceOf(lines);
  }

  /** Ends the stream once the queue has drained. */
  end(): void {
    if (this.#ended) return;
    this.#close();
    this.#flush();
  }

  cut(): void {
    this.#queue = [];
    this.end();
  }

  #close(): void {
    this.#ended = true;
    this.#following?.leave();
    for (const cancel of this.#cancels.splice(0)) cancel();
  }
}
