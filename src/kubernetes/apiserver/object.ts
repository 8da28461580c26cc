// The common shape of API objects, and the encoding shared by storage, gets, lists and watches.
//
// Invariant: a stored value is JSON that starts with kind, apiVersion and metadata. Its metadata has a name but no
// resourceVersion, which is etcd's modRevision and can be spliced into the text without parsing it.

import type { ObjectMeta } from '../api/generated/types.ts';

export interface KubeObject {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
  [field: string]: unknown;
}

export function encodeForStorage(object: KubeObject): string {
  const { kind, apiVersion, metadata, ...rest } = object;
  const { resourceVersion: _, ...stored } = metadata;
  return JSON.stringify({ kind, apiVersion, metadata: stored, ...rest });
}

const marker = '"metadata":{';

/** Inserts the resourceVersion into stored JSON. Revision 0 (a dry run, never stored) has none. */
export function withResourceVersion(stored: string, revision: number): string {
  if (revision === 0) return stored;
  const at = stored.indexOf(marker) + marker.length;
  return `${stored.slice(0, at)}"resourceVersion":"${revision}",${stored.slice(at)}`;
}

/** A deep copy of plain JSON data, faster than structuredClone. */
export function deepCopy<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(deepCopy) as T;
  const out: Record<string, unknown> = {};
  for (const key in value) {
    // Assigning to this key would set the prototype instead.
    if (key === '__proto__')
      Object.defineProperty(out, key, {
        value: deepCopy(value[key]),
        enumerable: true,
        configurable: true,
        writable: true,
      });
    else out[key] = deepCopy(value[key]);
  }
  return out as T;
}
