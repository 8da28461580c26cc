// Typed requests for Knative's kinds, with kubectl's credentials and namespace.

import type { KnativeObject } from '../../../addons/knative-serving/api/types.ts';
import { sleep } from '../../../base/env/clock.ts';
import type { Resource } from '../../../kubernetes/client/index.ts';
import { isNotFound, isReason } from '../../../tools/kubectl/cli/errors.ts';
import type { Kube } from '../../../tools/kubectl/kube.ts';
import { watchObject } from '../../../tools/kubectl/resource/watching.ts';
import type { Query } from '../../../tools/kubectl/rest/client.ts';
import { apiVersionOf, collectionPathOf, pathOf } from '../../../tools/kubectl/rest/discovery.ts';

const updateAttempts = 5;
const retryStepMs = 200;
export const writeOptions = { fieldManager: 'kn' };

/** An empty namespace lists all of them. */
export function clientFor<T extends KnativeObject>(kube: Kube, of: Resource<T>, namespace = kube.namespace) {
  const singular = of.kind.toLowerCase();
  const resource = { ...of, name: of.resource, singular, shortNames: [], verbs: [], categories: [], subresources: [] };
  const type = { apiVersion: apiVersionOf(resource), kind: of.kind };
  const collection = collectionPathOf(resource, namespace);
  const path = (name: string) => pathOf(resource, namespace, name);
  const get = (name: string) => kube.client.json<T>(path(name));
  const write = (method: string, target: string, object: T) =>
    kube.client.json<T>(target, { method, body: { ...type, ...object }, query: writeOptions });

  return {
    resource,
    type,
    get,
    find: (name: string) => get(name).catch((error) => (isNotFound(error) ? undefined : Promise.reject(error))),
    list: async (query: Query = {}) => (await kube.client.json<{ items: T[] }>(collection, { query })).items,
    create: (object: T) => write('POST', collection, object),
    delete: (name: string, propagationPolicy = 'Background') =>
      kube.client.json(path(name), { method: 'DELETE', body: { propagationPolicy } }),
    watch: (name: string, signal: AbortSignal) =>
      watchObject(kube, { resource, namespace, name }, signal) as AsyncIterable<{ object: T | undefined }>,
    /** Reads the object again and repeats `edit` after a conflict. `changed` is whether the spec changed. */
    async update(name: string, edit: (object: T) => void): Promise<{ object: T; changed: boolean }> {
      for (let attempt = 1; ; attempt++) {
        const current = await get(name);
        const { generation, deletionTimestamp } = current.metadata;
        if (deletionTimestamp)
          throw new Error(`can't update ${singular} ${name} because it has been marked for deletion`);
        edit(current);
        try {
          const object = await write('PUT', path(name), current);
          return { object, changed: object.metadata.generation !== generation };
        } catch (error) {
          if (!isReason(error, 'Conflict') || attempt === updateAttempts) throw error;
          await sleep(kube.io.clock, retryStepMs * attempt, kube.signal);
        }
      }
    },
  };
}
