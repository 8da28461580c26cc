// etcd's data directories in a kubeadm-style cluster. A directory on the node holds only an ID, in member/wal/id. The
// data is in a partition of the member's own disk, which is much faster than the emulated one.

import { type Disk, locate } from '../../base/env/disk.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';

export interface DataDirectory {
  id: string;
  /** The contents of member/snap/db, which fill a directory that has not been used yet. */
  snapshot?: string | undefined;
  /** The voters that have started, if known. A snapshot is restored for them and for its own members. */
  voters?: string[] | undefined;
}

export const defaultDataDir = '/var/lib/etcd';
export const idFile = 'member/wal/id';
/** A new directory whose ID starts with this gets the last working data. */
export const adoptPrefix = 'adopt-';
/** The same, and its member first starts as with --force-new-cluster. */
export const forcePrefix = `${adoptPrefix}force-`;
/** A new directory that is empty, and whose member is admitted to the running cluster without `member add`. */
export const rejoinPrefix = 'rejoin-';

interface PartitionTable {
  /** Least recently used first. `blank`: it started without data and has not joined an existing cluster. */
  directories: { id: string; partition: number; blank: boolean }[];
  /** The last partition that had a leader and was not blank. */
  working: number;
  next: number;
}

const tableBlob = 'data-directories';
const maxDirectories = 16;

async function readTable(disk: Disk): Promise<PartitionTable> {
  const stored = await disk.get(tableBlob);
  return stored ? JSON.parse(new TextDecoder().decode(stored)) : { directories: [], working: 0, next: 1 };
}

const writeTable = (disk: Disk, table: PartitionTable) => disk.put(tableBlob, toBytes(JSON.stringify(table)));

const partitionPrefixOf = (blob: string) => /^partition-\d+\./.exec(blob)?.[0] ?? '';

/** Partition 0 has no prefix, so that it is what other clusters and opened sandbox files use. */
function partitionOf(disk: Disk, table: PartitionTable, partition: number): Disk {
  const prefix = partition === 0 ? '' : `partition-${partition}.`;
  const isOwn = (name: string) => name !== tableBlob && partitionPrefixOf(name) === prefix;
  const names = async () => (await disk.list()).filter(isOwn);
  return {
    openLog: (name) => disk.openLog(prefix + name),
    get: (name) => disk.get(prefix + name),
    put: (name, value) => disk.put(prefix + name, value),
    delete: (name) => disk.delete(prefix + name),
    list: async () => (await names()).map((name) => name.slice(prefix.length)),
    locate: (kind, name) => locate(disk, kind, prefix + name),
    // etcd calls these two when the disk is lost or damaged, so they apply to all of it.
    async wipe() {
      await disk.wipe();
      await writeTable(disk, table);
    },
    async setAside(keep) {
      const location = await disk.setAside(keep && prefix + keep);
      await writeTable(disk, table);
      return location;
    },
  };
}

async function erase(partition: Disk): Promise<void> {
  for (const name of await partition.list()) await partition.delete(name);
  const log = await partition.openLog('wal');
  await log.dropFrom(1).finally(() => log.close());
}

/** The data that a member last ran on, in any kind of cluster. */
export async function currentData(disk: Disk): Promise<Disk> {
  const table = await readTable(disk);
  const current = table.directories.at(-1);
  return current ? partitionOf(disk, table, current.partition) : disk;
}

/** The data of every directory that a member can still be started on, including deleted and mistyped ones. */
export async function allData(disk: Disk): Promise<Disk[]> {
  const table = await readTable(disk);
  const partitions = new Set([table.working, ...table.directories.map(({ partition }) => partition)]);
  return [...partitions].map((partition) => partitionOf(disk, table, partition));
}

/** Finds or creates the partition of a directory. `restore` fills an empty one from a snapshot. */
export async function openDataDirectory(
  disk: Disk,
  { id, snapshot }: DataDirectory,
  restore: (partition: Disk, snapshot: string) => Promise<void>,
) {
  const table = await readTable(disk);

  async function create() {
    // Without a table, the cluster is new or was restored from the etcd backup in a sandbox file.
    if (table.directories.length === 0 || id.startsWith(adoptPrefix)) {
      return { id, partition: table.working, blank: false };
    }
    const partition = table.next++;
    // An interrupted restore must not leave data in the partition of the next one.
    await writeTable(disk, table);
    if (snapshot !== undefined) await restore(partitionOf(disk, table, partition), snapshot);
    return { id, partition, blank: snapshot === undefined };
  }

  const known = table.directories.find((each) => each.id === id);
  const forcesNewCluster = !known && table.directories.length > 0 && id.startsWith(forcePrefix);
  const directory = known ?? (await create());

  table.directories = [...table.directories.filter((each) => each !== directory), directory];
  const evicted = table.directories.length > maxDirectories ? table.directories.shift() : undefined;
  await writeTable(disk, table);
  const used = [table.working, ...table.directories.map(({ partition }) => partition)];
  if (evicted && !used.includes(evicted.partition)) await erase(partitionOf(disk, table, evicted.partition));

  return {
    disk: partitionOf(disk, table, directory.partition),
    forcesNewCluster,
    isBlank: () => directory.blank,
    /** Call when the member has a leader. `joined`: it got its data from other members. */
    async markWorking(joined: boolean): Promise<void> {
      if (table.working === directory.partition || (directory.blank && !joined)) return;
      directory.blank = false;
      table.working = directory.partition;
      await writeTable(disk, table);
    },
  };
}
