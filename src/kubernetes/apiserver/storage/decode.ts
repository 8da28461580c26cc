// Checks values that this server did not write: anything can be put into etcd with etcdctl.

import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { setDefaults } from '../../api/defaulting/index.ts';
import { storagePrefixOf } from '../../api/endpoints/storage-prefix.ts';
import type { ObjectMeta } from '../../api/generated/types.ts';
import { groupVersion, resources } from '../../api/resources.ts';
import { decodeTyped } from '../../api/serializer/decode.ts';
import { newUnclassifiedError } from '../../api/status.ts';
import { isEncrypted } from '../../etcd/bytes.ts';
import { encodeForStorage, type KubeObject } from '../object.ts';
import { Entry } from './entry.ts';
import { DecryptionError, identityError } from './undecryptable.ts';

export interface StoredValue {
  key: string;
  modRevision: number;
  value: string;
  /** A key other than the first one decrypted it. */
  stale?: boolean;
  /** Why the encryption configuration cannot read it. A retained key may still have decrypted `value`. */
  error?: string;
}

export const decryptionError = ({ error, value }: StoredValue) =>
  error ?? (isEncrypted(value) ? identityError : undefined);
export const entryOf = (stored: StoredValue, value: string) =>
  new Entry(stored.key, stored.modRevision, value, undefined, stored.stale);

/** How `encodeForStorage` starts. */
export const canonicalStart = /^\{"kind":"[^"]*","apiVersion":"[^"]*","metadata":\{"/;

const builtIn = Map.groupBy(resources, ({ group, plural }) => storagePrefixOf(group, plural, false));

/** Returns the value in the storage encoding. Throws unless it is a well-typed object with the key's kind and name. */
function decode({ key, value }: StoredValue): string {
  const object: KubeObject = JSON.parse(value);
  if (!isObject(object) || typeof object.kind !== 'string' || typeof object.apiVersion !== 'string')
    throw new Error("couldn't get version/kind");
  const metadata = decodeTyped<ObjectMeta>('ObjectMeta', object.metadata ?? {}).object;
  const { name, namespace, uid, creationTimestamp, resourceVersion } = metadata;
  const keySuffix = namespace ? `${namespace}/${name}` : name;
  if (!name || !key.endsWith(`/${keySuffix}`)) throw new Error("the object's name or namespace does not match the key");
  const isCanonical = canonicalStart.test(value) && resourceVersion === undefined && !value.includes('\n');
  const storagePrefix = key.slice(0, -keySuffix.length);
  const candidates = builtIn.get(storagePrefix);
  if (candidates) {
    const resource = candidates.find((each) => each.kind === object.kind && groupVersion(each) === object.apiVersion);
    if (resource?.namespaced !== Boolean(namespace)) throw new Error("the object's kind does not match the key");
    if (!uid || !creationTimestamp) throw new Error('metadata.uid and metadata.creationTimestamp are required');
    const typed = decodeTyped<KubeObject>(resource.type, object).object;
    // A handwritten object gets the empty structs and defaults that every client relies on.
    const lacksStruct = Object.keys(typed).some((field) => !object[field] && isObject(typed[field]));
    if (!isCanonical || lacksStruct) {
      setDefaults(resource.type, typed);
      return encodeForStorage(typed);
    }
  } else if ([...builtIn.keys()].some((prefix) => key.startsWith(prefix))) {
    throw new Error('the namespace does not match the key');
  }
  return isCanonical ? value : encodeForStorage(object);
}

export function mustDecodeEntry(stored: StoredValue): Entry {
  const failure = decryptionError(stored);
  if (failure) throw new DecryptionError(failure);
  try {
    return entryOf(stored, decode(stored));
  } catch (error) {
    throw newUnclassifiedError(`StorageError: corrupt object, Key: ${stored.key}: ${messageOf(error)}`);
  }
}

/** Undefined if the value is corrupt, or no key decrypted it. */
export function decodeEntry(stored: StoredValue): Entry | undefined {
  return attempt(() => entryOf(stored, decode(stored)));
}
