// Stores a sandbox's last run of `whatif`. A run can be repeated, so no failure of storage is an error.

import { openIndexedDbDisk, readIndexedDbDisk } from '../../base/env/worker/indexeddb-disk.ts';
import { whatIfDiskOf } from '../../cluster/storage/index.ts';
import type { Run } from '../../experiments/whatif/host.ts';

export interface StoredRun extends Run {
  /** This sandbox is a replay of one of the run's cells, so the run tested another cluster. */
  isInherited?: boolean;
}

const blobName = 'last-run';

/** Increase it when an older `Run` can no longer be shown as it is, and list it in docs/contributing/storage-formats.md. */
const format = 2;

const fromFormat1 = (run: Run): Run => ({ ...run, report: { ...run.report, omissionsMayMatter: true } });

/** Undefined if there is none, or if it is unreadable, fails the disk's checksum or has an unknown format. */
export async function readStoredRun(sandboxId: string): Promise<StoredRun | undefined> {
  try {
    const disk = await readIndexedDbDisk(whatIfDiskOf(sandboxId));
    const bytes = await disk.get(blobName);
    if (!bytes) return undefined;
    const stored: { format: number; run: Run } = JSON.parse(new TextDecoder().decode(bytes));
    if (stored.format === 1) return fromFormat1(stored.run);
    return stored.format === format ? stored.run : undefined;
  } catch {
    return undefined;
  }
}

/** Resolves with whether it was stored. */
export async function storeRun(sandboxId: string, run: Run): Promise<boolean> {
  const disk = openIndexedDbDisk(whatIfDiskOf(sandboxId));
  try {
    await disk.put(blobName, new TextEncoder().encode(JSON.stringify({ format, run })));
    return true;
  } catch {
    // Otherwise an older run would come back after a reload.
    await disk.delete(blobName).catch(() => {});
    return false;
  }
}
