// Response representations for get, list and watch, chosen by the Accept header: native, Table or metadata only.
//
// Invariant: `id` fully identifies a representation, so watchers with the same id can share an encoded event.

import type { ResourceInfo } from '../registry/resource.ts';
import type { Entry } from '../storage/entry.ts';

export interface Representation {
  readonly id: string;
  /** The stored JSON needs no conversion. */
  readonly asStored?: boolean;
  /** The parsed form of `one`, if cheaply available. It is shared and must not be mutated. */
  readonly value?: ((entry: Entry) => object) | undefined;
  /** JSON text of one object. */
  one(entry: Entry): string;
  /** JSON text of one item in a list. */
  item(entry: Entry): string;
  /** Text around the items of a list; metadata is that of the list. */
  list(metadata: string): { head: string; tail: string };
  /** JSON text of the object in a BOOKMARK event, where it is not an empty object of the resource's kind. */
  bookmark?(metadata: object): string;
  /** The list order, if not by name. */
  compare?(a: Entry, b: Entry): number;
  /** The representation of watch events after the first, if different. */
  following?: Representation;
}

/** Full objects in the requested API version. */
export function nativeRepresentation(resource: ResourceInfo): Representation {
  const { fromStorage, apiVersion, listKind, custom } = resource;
  const text = fromStorage ? (entry: Entry) => JSON.stringify(fromStorage(entry.copy())) : (entry: Entry) => entry.json;
  return {
    id: `${apiVersion} native`,
    asStored: !fromStorage,
    value: fromStorage ? undefined : (entry) => entry.object,
    one: text,
    // Items of built-in lists omit kind and apiVersion, which the list implies.
    item: custom ? text : (entry) => withoutType(text(entry)),
    list: (metadata) => ({
      head: `{"kind":"${listKind}","apiVersion":"${apiVersion}","metadata":${metadata},"items":[`,
      tail: ']}',
    }),
  };
}

/** Cuts kind and apiVersion from an object's JSON, in which they precede the metadata. */
function withoutType(text: string): string {
  const at = text.indexOf('"metadata":{');
  return at > 0 && text.lastIndexOf('"apiVersion"', at) > 0 ? `{${text.slice(at)}` : text;
}

/** Metadata only (meta.k8s.io PartialObjectMetadata). */
export function metadataRepresentation(resource: ResourceInfo, version: string): Representation {
  const apiVersion = `meta.k8s.io/${version}`;
  const metadataOf = (entry: Entry) => (resource.fromStorage?.(entry.copy()) ?? entry.object).metadata;
  const value = (entry: Entry) => ({ kind: 'PartialObjectMetadata', apiVersion, metadata: metadataOf(entry) });
  const text = (entry: Entry) => JSON.stringify(value(entry));
  return {
    id: `metadata ${version} ${resource.apiVersion}`,
    value: resource.fromStorage ? undefined : value,
    one: text,
    item: text,
    list: (metadata) => ({
      head: `{"kind":"PartialObjectMetadataList","apiVersion":"${apiVersion}","metadata":${metadata},"items":[`,
      tail: ']}',
    }),
    bookmark: (metadata) => JSON.stringify({ kind: 'PartialObjectMetadata', apiVersion, metadata }),
  };
}
