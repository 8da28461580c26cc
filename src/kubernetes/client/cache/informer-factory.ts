// One informer per resource and process. Upstream: client-go informers.SharedInformerFactory.
//
// Invariant: repeated calls return the same informer, so a process has one cache and one watch per resource.

import type { Env } from '../../../base/env/env.ts';
import { groupResource, type KubernetesObject, type Resource } from '../resources.ts';
import type { RestClient } from '../rest/rest-client.ts';
import { type EventHandler, SharedInformer } from './shared-informer.ts';

export interface InformerFactoryOptions {
  onError?: (resource: Resource, error: unknown) => void;
  detectMutation?: boolean;
  maxBackoffMs?: number | undefined;
  /** See `ReflectorOptions`. */
  startsConsistent?: boolean;
}

/** Filters an informer's objects. Each selection has its own informer. */
export interface Selection {
  namespace?: string;
  labelSelector?: string;
  fieldSelector?: string;
}

const informerId = (resource: Resource, { namespace = '', labelSelector = '', fieldSelector = '' }: Selection) =>
  [groupResource(resource), resource.version, namespace, labelSelector, fieldSelector].join(' ');

export class InformerFactory {
  readonly #env: Env;
  readonly #client: RestClient;
  readonly #options: InformerFactoryOptions;
  // Each value is a SharedInformer of the type its key's Resource names.
  readonly #informers = new Map<string, unknown>();
  readonly #running = new Set<string>();
  /** Collects informer IDs while `track` runs. */
  #requested: string[] | undefined;

  constructor(env: Env, client: RestClient, options: InformerFactoryOptions = {}) {
    this.#env = env;
    this.#client = client;
    this.#options = options;
  }

  /** The process's informer for a resource; not yet running if it is new. */
  of<T extends KubernetesObject>(resource: Resource<T>, selection: Selection = {}): SharedInformer<T> {
    const { namespace = '', labelSelector = '', fieldSelector = '' } = selection;
    const id = informerId(resource, selection);
    this.#requested?.push(id);
    const known = this.#informers.get(id) as SharedInformer<T> | undefined;
    if (known) return known;
    const { onError, detectMutation, maxBackoffMs, startsConsistent } = this.#options;
    const informer = new SharedInformer<T>({
      client: this.#client,
      resource,
      namespace,
      labelSelector,
      fieldSelector,
      clock: this.#env.clock,
      random: this.#env.random,
      trace: this.#env.trace,
      detectMutation,
      maxBackoffMs,
      startsConsistent,
      onError: onError && ((error) => onError(resource, error)),
    });
    this.#informers.set(id, informer);
    return informer;
  }

  /** Runs `init`, and also returns the IDs of the informers that it requested. */
  track<T>(init: () => T): [T, string[]] {
    this.#requested = [];
    const result: [T, string[]] = [init(), this.#requested];
    this.#requested = undefined;
    return result;
  }

  /** The running informer for all of a resource, if this process has one. */
  find(resource: Resource): SharedInformer<KubernetesObject> | undefined {
    const id = informerId(resource, {});
    return this.#informers.get(id) as SharedInformer<KubernetesObject> | undefined;
  }

  /** Adds a handler to the informer for all of a resource or, if there is none, runs a private one until `stop`. */
  follow(resource: Resource, handler: EventHandler<KubernetesObject>, metadataOnly: boolean, signal: AbortSignal) {
    const shared = this.find(resource);
    if (shared) return { informer: shared, stop: shared.addHandler(handler) };
    const { clock, random, trace } = this.#env;
    const { startsConsistent } = this.#options;
    const client = this.#client;
    const informer = new SharedInformer({ client, resource, clock, random, trace, metadataOnly, startsConsistent });
    informer.addHandler(handler);
    const own = new AbortController();
    void informer.run(AbortSignal.any([signal, own.signal]));
    return { informer, stop: () => own.abort(new Error('the resource is no longer watched')) };
  }

  /** Starts the informers that are not running yet. They run until the signal aborts. */
  start(signal: AbortSignal): void {
    for (const [id, informer] of this.#informers) {
      if (this.#running.has(id)) continue;
      this.#running.add(id);
      // Use a separate signal, because the host reports many listeners on one signal as a leak.
      void (informer as SharedInformer<KubernetesObject>).run(AbortSignal.any([signal]));
    }
  }

  /** Resolves when these informers (by default all so far) have synced, or with false if the signal aborts. */
  async waitForCacheSync(signal: AbortSignal, ids = [...this.#informers.keys()]): Promise<boolean> {
    const all = ids.map((id) => (this.#informers.get(id) as SharedInformer<KubernetesObject>).synced());
    const aborted = new Promise<void>((resolve) => {
      if (signal.aborted) resolve();
      else signal.addEventListener('abort', () => resolve(), { once: true });
    });
    await Promise.race([Promise.all(all), aborted]);
    return !signal.aborted;
  }
}
