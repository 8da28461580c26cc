// One cache per resource, shared by all controllers of a process. Upstream: client-go tools/cache SharedIndexInformer.
//
// Invariants: the cache is updated before handlers run; handlers receive each object at least once, and its changes in
// order; an update with an unchanged resourceVersion reaches no handler. Handlers must be quick
// and must not throw: they only enqueue keys.

import type { Trace } from '../../../base/env/trace.ts';
import { apiVersionOf, type KubernetesObject, type Resource } from '../resources.ts';
import type { WatchEvent } from '../rest/watch-stream.ts';
import { Indexer, type IndexFunction, type Lister } from './indexer.ts';
import { keyOf, referenceTo } from './keys.ts';
import { Reflector, type ReflectorOptions } from './reflector.ts';

export interface EventHandler<T> {
  onAdd?(object: T): void;
  onUpdate?(old: T, current: T): void;
  /** The object as it was when it was deleted, or as it was last known if the deletion itself was missed. */
  onDelete?(object: T): void;
  /** The default for onAdd and onUpdate, called with the current object. */
  onAddOrUpdate?(object: T): void;
  /** The default for all of the above. */
  onAnyEvent?(object: T): void;
}

export interface InformerOptions<T extends KubernetesObject> extends Omit<ReflectorOptions<T>, 'sink'> {
  trace: Trace;
  /**
   * Deep-freezes every cached object, so that a handler that changes one throws (upstream's cache mutation detector).
   * For tests.
   */
  detectMutation?: boolean;
}

export class SharedInformer<T extends KubernetesObject> {
  readonly resource: Resource<T>;
  readonly #options: InformerOptions<T>;
  readonly #indexer = new Indexer<T>();
  readonly #handlers = new Set<EventHandler<T>>();
  readonly #reflector: Reflector<T>;
  readonly #syncWaiters: (() => void)[] = [];
  #synced = false;
  #isRunning = false;

  constructor(options: InformerOptions<T>) {
    this.#options = options;
    this.resource = options.resource;
    this.#reflector = new Reflector<T>({
      ...options,
      sink: {
        replace: (items, resourceVersion) => this.#replace(items, resourceVersion),
        apply: (event) => this.#apply(event),
      },
    });
  }

  get lister(): Lister<T> {
    return this.#indexer;
  }

  /** Adds an index unless one of that name is there; allowed at any time. */
  addIndex(name: string, of: IndexFunction<T>): void {
    this.#indexer.addIndex(name, of);
  }

  get lastSyncResourceVersion(): string {
    return this.#reflector.lastSyncResourceVersion;
  }

  /** Whether the initial list has been cached and delivered to every handler. */
  hasSynced(): boolean {
    return this.#synced;
  }

  /** Resolves once synced, and never rejects. */
  synced(): Promise<void> {
    return this.#synced ? Promise.resolve() : new Promise((resolve) => this.#syncWaiters.push(resolve));
  }

  /** Registers a handler and immediately delivers the cached objects as adds. Returns a function that removes it. */
  addHandler(callbacks: EventHandler<T>): () => void {
    const { onAnyEvent, onAddOrUpdate = onAnyEvent } = callbacks;
    const handler: EventHandler<T> = {
      onAdd: onAddOrUpdate,
      onUpdate: (_, object) => onAddOrUpdate?.(object),
      onDelete: onAnyEvent,
      ...callbacks,
    };
    this.#handlers.add(handler);
    for (const object of this.#indexer.list()) deliver(() => handler.onAdd?.(object));
    return () => this.#handlers.delete(handler);
  }

  /** Starts the reflector, and resolves when the signal aborts. Throws if called twice. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#isRunning) throw new Error(`informer for ${this.resource.resource} is running already`);
    this.#isRunning = true;
    await this.#reflector.run(signal);
  }

  #replace(items: T[], resourceVersion: string): Promise<void> | undefined {
    const held = this.#options.trace.gate({
      gate: 'watch event',
      subject: { kind: this.resource.kind, apiVersion: apiVersionOf(this.resource), name: '', resourceVersion },
      saw: { type: 'LIST', count: items.length },
    });
    const commit = () => {
      const stale = new Set(this.#indexer.keys());
      for (const item of items) {
        stale.delete(keyOf(item));
        this.#store(item);
      }
      for (const key of stale) this.#remove(key);
      this.#synced = true;
      for (const resolve of this.#syncWaiters.splice(0)) resolve();
    };
    if (held) return held.then(commit);
    commit();
    return undefined;
  }

  #apply(event: WatchEvent<T>): Promise<void> | undefined {
    const held = this.#options.trace.gate({
      gate: 'watch event',
      subject: referenceTo(event.object),
      causes: [{ resourceVersion: event.object.metadata.resourceVersion ?? '' }],
      saw: { type: event.type },
    });
    const commit = () => {
      if (event.type === 'DELETED') this.#remove(keyOf(event.object), event.object);
      else this.#store(event.object);
    };
    if (held) return held.then(commit);
    commit();
    return undefined;
  }

  #store(object: T): void {
    if (this.#options.detectMutation) deepFreeze(object);
    const old = this.#indexer.set(object);
    if (!old) {
      this.#distribute((handler) => handler.onAdd?.(object));
    } else if (old.metadata.uid !== object.metadata.uid) {
      // The object was deleted and recreated while the watch was down, so emit a delete and an add.
      this.#distribute((handler) => handler.onDelete?.(old));
      this.#distribute((handler) => handler.onAdd?.(object));
    } else if (old.metadata.resourceVersion !== object.metadata.resourceVersion) {
      this.#distribute((handler) => handler.onUpdate?.(old, object));
    }
  }

  #remove(key: string, lastState?: T): void {
    const old = this.#indexer.delete(key);
    const object = lastState ?? old;
    if (old && object) this.#distribute((handler) => handler.onDelete?.(object));
  }

  #distribute(call: (handler: EventHandler<T>) => void): void {
    for (const handler of this.#handlers) deliver(() => call(handler));
  }
}

/** A handler's exception is a bug. It is reported as an uncaught error, and the other handlers still run. */
function deliver(call: () => void): void {
  try {
    call();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}

function deepFreeze(value: unknown): void {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  Object.freeze(value);
  for (const member of Object.values(value)) deepFreeze(member);
}
