// Implements the `Context` of drydock.ts with the client that the built-in controllers use.

import { type Clock, sleep } from '../../base/env/clock.ts';
import type { Json } from '../../base/env/env.ts';
import type { ControllerIntent } from '../../base/env/intent.ts';
import {
  type EventRecorder,
  ignoreNotFound,
  type KubernetesObject,
  newControllerRef,
  pods,
  type ReconcileContext,
  type Resource,
  type RestClient,
  referenceTo,
} from '../../kubernetes/client/index.ts';
import type { Context, KubeObject, Metadata } from './drydock.ts';
import type { Kinds } from './kinds.ts';

export interface ContextOptions {
  client: RestClient;
  clock: Clock;
  kinds: Kinds;
  /** The cached objects of a kind. Throws if the kind is not watched. */
  cache: (kind: string) => readonly KubernetesObject[];
  recorder: EventRecorder;
  /** The field manager for `apply`. */
  name: string;
  /** The object being processed. */
  about: KubernetesObject;
  work: ReconcileContext;
  print: (text: string) => void;
}

/** Strings unchanged, other values as JSON. */
export function asText(value: unknown): string {
  if (typeof value === 'string') return value;
  if (value instanceof Error) return String(value);
  return JSON.stringify(value) ?? String(value);
}

const objectKey = (of: Resource, { metadata }: KubeObject) => ({
  name: metadata.name,
  ...(of.namespaced ? { namespace: metadata.namespace ?? 'default' } : {}),
});

const selectorOf = (labels: Record<string, string>) =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');

/** Stepping and the timeline skip these two plans of a user's program, as they do those of a built-in controller. */
function intentsFor(text: unknown = 'nothing'): ControllerIntent[] {
  if (text === 'nothing') return [];
  return [text === 'update status' ? { type: 'updateStatus' } : { type: 'text', text: asText(text) }];
}

/** A context that gets a new client at the start of each call, so that a request can be traced to its call. */
export function contextPerCall(options: ContextOptions, clientForCall: () => RestClient): Context {
  const names = Object.keys(contextFor(options)) as (keyof Context)[];
  const methods = names.map((name) => {
    const method = (...args: unknown[]) => {
      const context = contextFor({ ...options, client: clientForCall() });
      return Reflect.apply(context[name], undefined, args);
    };
    return [name, method];
  });
  return Object.fromEntries(methods);
}

export function contextFor(options: ContextOptions): Context {
  const { client, clock, kinds, cache, recorder, name, about, work, print } = options;
  const { trace, signal } = work;
  const call = { trace, signal };
  const asKube = (object: KubernetesObject) => object as unknown as KubeObject;
  async function ownedBy(owner: KubeObject | undefined, metadata: Partial<Metadata>): Promise<Metadata> {
    if (!owner) return metadata as Metadata;
    const owning = await kinds.ofObject(owner);
    const namespace = metadata.namespace ?? (owning.namespaced ? owner.metadata.namespace : undefined);
    const ownerReferences = [newControllerRef(owner as KubernetesObject, owning)];
    return { ...(metadata as Metadata), ownerReferences, ...(namespace && { namespace }) };
  }
  return {
    async get(kind, objectName, namespace = about.metadata.namespace ?? 'default') {
      const of = await kinds.of(kind);
      return await client
        .get(of, { name: objectName, ...(of.namespaced ? { namespace } : {}) }, call)
        .then(asKube, ignoreNotFound);
    },
    async list(kind, { namespace = '', labels = {} } = {}) {
      const of = await kinds.of(kind);
      const { items } = await client.list(of, namespace, { ...call, labelSelector: selectorOf(labels) });
      return items.map(asKube);
    },
    cached: (kind, { namespace, labels = {} } = {}) =>
      cache(kind)
        .filter(({ metadata }) => !namespace || metadata.namespace === namespace)
        .filter(({ metadata }) => Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value))
        .map(asKube),
    async create(object, { owner } = {}) {
      const of = await kinds.ofObject(object);
      const body = { ...object, metadata: await ownedBy(owner, object.metadata) };
      const metadata = { ...body.metadata, ...objectKey(of, body) };
      return asKube(await client.create(of, { ...body, metadata }, call));
    },
    async apply(object, { owner } = {}) {
      const of = await kinds.ofObject(object);
      const { resourceVersion: _, uid: __, managedFields: ___, ...metadata } = object.metadata;
      const body = { ...object, metadata: await ownedBy(owner, metadata) };
      const key = objectKey(of, body);
      const query = { fieldManager: name, force: true };
      const contentType = 'application/apply-patch+yaml';
      const path = client.path(of, key.namespace, key.name);
      return client.request<KubeObject>('PATCH', path, { ...call, query, contentType, body });
    },
    update: async (object) =>
      asKube(await client.update(await kinds.ofObject(object), object as KubernetesObject, call)),
    updateStatus: async (object) =>
      asKube(await client.updateStatus(await kinds.ofObject(object), object as KubernetesObject, call)),
    async delete(object, { preconditions } = {}) {
      const of = await kinds.ofObject(object);
      await client.delete(of, objectKey(of, object), { preconditions }, call).catch(ignoreNotFound);
    },
    async bind({ metadata: { name: pod, namespace = 'default', uid } }, node) {
      const body = { apiVersion: 'v1', kind: 'Binding', metadata: { name: pod, uid }, target: { name: node } };
      await client.request('POST', client.path(pods, namespace, pod, 'binding'), { ...call, body });
    },
    now: () => clock.now(),
    sleep: (seconds) => sleep(clock, seconds * 1000 || 0, signal),
    event: (object, reason, message, type = 'Normal') =>
      recorder.event(object as KubernetesObject, type, reason, message, { trace }),
    plan: (text, saw) =>
      work.plan({
        subject: referenceTo(about),
        intent: intentsFor(text),
        ...(saw === undefined ? {} : { saw: saw as Json }),
      }),
    log: (...words) => print(words.map(asText).join(' ')),
  };
}
