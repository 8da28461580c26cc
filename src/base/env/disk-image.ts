// Everything on a Disk at one moment. An image preserves damage: a log that silently lost its damaged records would
// make an etcd member forget its votes and acknowledged entries.

import { CorruptLogError, type Disk, type LogRecord } from './disk.ts';

export interface LogImage {
  /** The readable records, in order. */
  records: readonly LogRecord[];
  isDamaged: boolean;
}

export interface DiskImage {
  /** The value is undefined for a blob that is listed but unreadable. */
  blobs: Map<string, Uint8Array | undefined>;
  logs: Map<string, LogImage>;
}

/** The bytes in its blobs and records. */
export function sizeOfImage({ blobs, logs }: DiskImage): number {
  let size = 0;
  for (const blob of blobs.values()) size += blob?.length ?? 0;
  for (const { records } of logs.values()) for (const { data } of records) size += data.length;
  return size;
}

/** A read-only disk with the contents of an image. */
export function mountImage({ blobs, logs }: DiskImage): Disk {
  const refuse = () => Promise.reject(new Error('a disk image is read-only'));
  async function readLog(name: string): Promise<LogRecord[]> {
    const { records = [], isDamaged = false } = logs.get(name) ?? {};
    if (isDamaged) throw new CorruptLogError(`log ${name}`, 'a record is damaged', records);
    return [...records];
  }
  return {
    openLog: async (name) => ({
      read: () => readLog(name),
      append: refuse,
      dropBefore: refuse,
      dropFrom: refuse,
      close() {},
    }),
    get: async (name) => blobs.get(name),
    list: async () => [...blobs.keys()].sort(),
    put: refuse,
    delete: refuse,
    wipe: refuse,
    setAside: refuse,
  };
}
