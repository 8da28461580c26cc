// A cache of small files in large records, which Chromium reads about five times faster than one record per file.
// It is keyed by content version, so it is never wrong, and it can be dropped at any time.

import { concat } from '../../lib/encoding/bytes.ts';
import type { InodeTable } from '../inode-table.ts';
import type { Transaction } from './database.ts';

export const filesPerPack = 200;
const maxFileSize = 64 * 1024;
/** A pack with fewer current versions is dropped. */
const minCurrentPerPack = 0.75 * filesPerPack;

/** Contents by version. */
export async function readPacks(transaction: Transaction): Promise<Map<number, Uint8Array>> {
  const packs = transaction.objectStore('packs');
  const [keys, values] = await Promise.all([packs.getAllKeys(), packs.getAll()]);
  const contents = new Map<number, Uint8Array>();
  for (const [index, { sizes, bytes }] of values.entries()) {
    let offset = 0;
    for (const [at, size] of sizes.entries()) {
      contents.set(keys[index]![at]!, bytes.slice(offset, offset + size));
      offset += size;
    }
  }
  return contents;
}

/** The cache must not take space that the cluster may need. */
export async function hasRoomForPacks(table: InodeTable): Promise<boolean> {
  const { quota = Infinity, usage = 0 } = (await globalThis.navigator?.storage?.estimate()) ?? {};
  return usage + table.bytes < quota / 2;
}

/** Tests the quota with a pack of no files, which the next update drops. */
export async function putProbe(transaction: Transaction, bytes: Uint8Array): Promise<void> {
  await transaction.objectStore('packs').put({ sizes: [], bytes }, [0]);
}

/** Drops the packs that are largely outdated and, if `mayAdd`, packs the small files that are in none. */
export async function updatePacks(transaction: Transaction, table: InodeTable, mayAdd: boolean): Promise<void> {
  const packs = transaction.objectStore('packs');
  const small = [...table.entries.values()].filter(
    ({ content }) => content.length > 0 && content.length <= maxFileSize,
  );
  const unpacked = new Map(small.map(({ version, content }) => [version, content]));
  for (const versions of await packs.getAllKeys()) {
    const currentCount = versions.filter((version) => unpacked.has(version)).length;
    if (currentCount < minCurrentPerPack) await packs.delete(versions);
    else for (const version of versions) unpacked.delete(version);
  }
  if (!mayAdd) return;

  const remaining = [...unpacked.keys()];
  while (remaining.length >= filesPerPack) {
    const versions = remaining.splice(0, filesPerPack);
    const contents = versions.map((version) => unpacked.get(version)!);
    await packs.put({ sizes: contents.map(({ length }) => length), bytes: concat(contents) }, versions);
  }
}
