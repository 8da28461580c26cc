// Caches the ConfigMaps and Secrets that this node's pods use. The Watch strategy watches each object, as upstream
// does; the Get strategy refetches after a minute, for simulations with thousands of nodes.
// Invariants: an object is watched exactly while a pod is registered for it; its first read waits for the initial list.

import type { Env } from '../../../base/env/env.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { ConfigMap, Secret } from '../../api/generated/types.ts';
import { ApiError } from '../../api/status.ts';
import { SharedInformer } from '../../client/cache/shared-informer.ts';
import { configMaps, type KubernetesObject, type Resource, secrets } from '../../client/resources.ts';
import { ignoreNotFound } from '../../client/rest/errors.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';

interface Watched<T extends KubernetesObject> {
  /** Pods that use it. */
  users: Set<string>;
  informer: SharedInformer<T> | undefined;
  stop: AbortController;
  /** Rejects once the server fails to read the object, as it does without the encryption key. */
  unreadable?: Promise<never>;
  fetched: { at: number; object: T | undefined } | undefined;
}

export type ChangeDetection = 'Watch' | 'Get';

/** How long the Get strategy caches an object, in ms. */
const timeToLive = 60_000;

const isServerFailure = (error: unknown) =>
  error instanceof ApiError && (error.reason === 'InternalError' || error.reason === 'TooManyRequests');

/** One kind of object. `onChange` is called with the uid of each pod that uses an object that changed. */
class ObjectCache<T extends KubernetesObject> {
  private readonly env: Env;
  private readonly client: RestClient;
  private readonly resource: Resource<T>;
  private readonly strategy: ChangeDetection;
  private readonly onChange: (podUid: string, object: T) => void;
  private readonly watched = new Map<string, Watched<T>>();

  constructor(
    env: Env,
    client: RestClient,
    resource: Resource<T>,
    strategy: ChangeDetection,
    onChange: (podUid: string, object: T) => void,
  ) {
    this.env = env;
    this.client = client;
    this.resource = resource;
    this.strategy = strategy;
    this.onChange = onChange;
  }

  /** The object, or undefined if there is none. Registers the pod as a user. */
  async get(podUid: string, namespace: string, name: string): Promise<T | undefined> {
    const key = `${namespace}/${name}`;
    let entry = this.watched.get(key);
    if (!entry) {
      entry = { users: new Set(), informer: undefined, stop: new AbortController(), fetched: undefined };
      this.watched.set(key, entry);
      if (this.strategy === 'Watch') entry.informer = this.watch(entry, namespace, name);
    }
    entry.users.add(podUid);
    if (entry.informer) {
      const initialList = entry.informer.hasSynced()
        ? undefined
        : Promise.race([entry.informer.synced(), entry.unreadable]);
      await initialList;
      return entry.informer.lister.getByKey(key);
    }
    const now = monotonic(this.env.clock);
    if (!entry.fetched || now - entry.fetched.at >= timeToLive)
      entry.fetched = { at: now, object: await this.fetch(namespace, name) };
    return entry.fetched.object;
  }

  release(podUid: string): void {
    for (const [key, entry] of this.watched) {
      entry.users.delete(podUid);
      if (entry.users.size > 0) continue;
      entry.stop.abort();
      this.watched.delete(key);
    }
  }

  stop(): void {
    for (const entry of this.watched.values()) entry.stop.abort();
    this.watched.clear();
  }

  private watch(entry: Watched<T>, namespace: string, name: string): SharedInformer<T> {
    let fail: (error: unknown) => void;
    entry.unreadable = new Promise((_, reject) => (fail = reject));
    const informer = new SharedInformer<T>({
      onError: (error) => {
        if (isServerFailure(error)) fail(error);
      },
      client: this.client,
      resource: this.resource,
      namespace,
      fieldSelector: `metadata.name=${name}`,
      clock: this.env.clock,
      random: this.env.random,
      trace: this.env.trace,
    });
    const changed = (object: T) => {
      if (informer.hasSynced()) for (const user of entry.users) this.onChange(user, object);
    };
    informer.addHandler({ onAnyEvent: changed });
    void informer.run(entry.stop.signal);
    return informer;
  }

  private async fetch(namespace: string, name: string): Promise<T | undefined> {
    return await this.client.get(this.resource, { namespace, name }).catch(ignoreNotFound);
  }
}

export interface ObjectCaches {
  configMaps: ObjectCache<ConfigMap>;
  secrets: ObjectCache<Secret>;
}

export function newObjectCaches(
  env: Env,
  client: RestClient,
  strategy: ChangeDetection,
  onChange: (podUid: string, object: KubernetesObject) => void,
): ObjectCaches {
  return {
    configMaps: new ObjectCache(env, client, configMaps, strategy, onChange),
    secrets: new ObjectCache(env, client, secrets, strategy, onChange),
  };
}
