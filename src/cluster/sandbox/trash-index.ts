// The `trash` of sandbox format 11: earlier versions of files. Their bytes follow those of the process disks.

import { absolute } from '../../base/files/path.ts';
import { type TrashItem, trashLimits } from '../../base/files/trash.ts';
import type { TrashEntry } from '../../base/files/trash-view.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { damagedSandboxError, isSize } from './sandbox-recipe.ts';

const permissionBits = 0o7777;

type IndexEntry = Omit<TrashItem, 'id'>;

export const trashIndexOf = (entries: readonly TrashEntry[]): IndexEntry[] =>
  entries.map(({ content, ...item }) => ({ ...item, size: content.length }));

function isIndexEntry(entry: unknown): entry is IndexEntry {
  if (!isObject(entry)) return false;
  const { path, size, mode, time, reason } = entry;
  const isPath = typeof path === 'string' && path === absolute(path, '/');
  const isReason = reason === 'deleted' || reason === 'overwritten';
  return isPath && isReason && isSize(size) && isSize(mode) && Number.isFinite(time);
}

/** Reads the versions that an untrusted index lists. Their total size is checked before any memory is allocated. */
export async function readTrash(index: unknown, take: (size: number) => Promise<Uint8Array>): Promise<TrashEntry[]> {
  if (!Array.isArray(index) || !index.every(isIndexEntry)) throw damagedSandboxError();
  const bytes = index.reduce((sum, { size }) => sum + size, 0);
  if (index.length > trashLimits.items || bytes > trashLimits.bytes) throw damagedSandboxError();
  const entries: TrashEntry[] = [];
  for (const { path, size, mode, time, reason } of index)
    entries.push({ path, mode: mode & permissionBits, time, reason, content: await take(size) });
  return entries;
}
