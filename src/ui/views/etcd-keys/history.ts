// Reads a key's versions backwards: the previous version is the one visible just before a version's mod revision.

import type { KeyValue } from '../../../cluster/etcd-api.ts';
import type { Keyspace } from './keyspace.ts';

/** A tombstone has no `version`. */
export type KeyVersion = KeyValue & { modRevision: number };

export interface KeyHistory {
  key: string;
  /** One page, newest first. */
  versions: KeyVersion[];
  /** The first version of the next page. */
  older: KeyVersion | undefined;
}

const pageSize = 20;

export async function readHistory(
  keyspace: Keyspace,
  key: string,
  { revision, compactRevision }: { revision: number; compactRevision: number },
  signal?: AbortSignal,
): Promise<KeyHistory> {
  const versions: KeyVersion[] = [];
  const oldestReadable = Math.max(1, compactRevision);
  let at = revision;
  // One version more than a page is read, as the start of the next page.
  while (at >= oldestReadable && versions.length <= pageSize) {
    const { kvs = [] } = await keyspace.api.range({ key, revision: at, serializable: true }, signal);
    const modRevision = kvs[0]?.modRevision ?? keyspace.deletionOf(key, at);
    if (modRevision) versions.push({ ...kvs[0], key, modRevision });
    at = modRevision - 1;
  }
  return { key, versions: versions.slice(0, pageSize), older: versions[pageSize] };
}
