// A Disk in a directory: logs in segment files, and one atomically replaced file per blob. Every write is fsynced.

import { existsSync } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, readFile, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { messageOf } from '../../lib/errors.ts';
import { type Disk, FullDiskError, interceptDisk, type Log } from '../disk.ts';
import { openSegmentedLog, type SegmentFile, type SegmentFolder, type WatermarkFile } from '../disk-segments.ts';
import { openWatermarkFile } from './watermark-file.ts';

/** The directory is created on first use. */
export function openFileDisk(directory: string): Disk {
  return interceptDisk(new FileDisk(directory), (operation) => operation().catch(rethrowFullDisk(directory)));
}

/** Converts the errors of a full file system or an exhausted quota. */
const rethrowFullDisk = (path: string) => (error: NodeJS.ErrnoException) => {
  throw error.code === 'ENOSPC' || error.code === 'EDQUOT' ? new FullDiskError(path) : error;
};

/** An unused path for a damaged file or directory, next to it. */
export function quarantinePath(path: string): string {
  for (let n = 1; ; n++) if (!existsSync(`${path}.damaged-${n}`)) return `${path}.damaged-${n}`;
}

/** Marks a blob that is being written, and is renamed once it is complete. */
const temporarySuffix = '~';

const isNotFound = (error: unknown) => error instanceof Error && 'code' in error && error.code === 'ENOENT';

class FileDisk implements Disk {
  private readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
  }

  async openLog(name: string): Promise<Log> {
    return openSegmentedLog(new Folder(await this.folder('log')), encodeURIComponent(name));
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    try {
      return await readFile(join(await this.folder('blob'), encodeURIComponent(name)));
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  async put(name: string, value: Uint8Array): Promise<void> {
    const folder = await this.folder('blob');
    const path = join(folder, encodeURIComponent(name));
    try {
      await writeFile(path + temporarySuffix, value, { flush: true });
    } catch (error) {
      await rm(path + temporarySuffix, { force: true });
      throw error;
    }
    await rename(path + temporarySuffix, path);
    await syncFolder(folder);
  }

  async delete(name: string): Promise<void> {
    const folder = await this.folder('blob');
    await rm(join(folder, encodeURIComponent(name)), { force: true });
    await syncFolder(folder);
  }

  async list(): Promise<string[]> {
    const names = await readdir(await this.folder('blob'));
    return names
      .filter((name) => !name.endsWith(temporarySuffix))
      .map(decodeURIComponent)
      .sort();
  }

  async wipe(): Promise<void> {
    await rm(this.directory, { recursive: true, force: true });
  }

  async setAside(keep?: string): Promise<string> {
    const target = quarantinePath(this.directory);
    const blobs = await this.folder('blob');
    await mkdir(join(target, 'blob'), { recursive: true });
    for (const name of (await readdir(blobs)).sort())
      if (name !== encodeURIComponent(keep ?? '')) await rename(join(blobs, name), join(target, 'blob', name));
    await rename(await this.folder('log'), join(target, 'log'));
    for (const path of [join(target, 'blob'), target, dirname(target), blobs, this.directory]) await syncFolder(path);
    return target;
  }

  locate(kind: 'blob' | 'log', name: string): string {
    return join(this.directory, kind, encodeURIComponent(name) + (kind === 'log' ? '.*' : ''));
  }

  private async folder(kind: 'log' | 'blob'): Promise<string> {
    const path = join(this.directory, kind);
    const created = await mkdir(path, { recursive: true });
    if (created) for (const parent of [this.directory, dirname(this.directory)]) await syncFolder(parent);
    return path;
  }
}

async function syncFolder(path: string): Promise<void> {
  // Windows cannot flush a directory
  if (process.platform === 'win32') return;
  const handle = await open(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** A component that is killed may leave its log open, and Node 26 throws if it garbage-collects an open handle. */
const abandoned = new FinalizationRegistry<FileHandle>((handle) => void handle.close().catch(() => {}));

class Folder implements SegmentFolder {
  private readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  locate(name: string): string {
    return join(this.path, name);
  }

  openWatermark(name: string): WatermarkFile {
    return openWatermarkFile(join(this.path, name));
  }

  list(): Promise<string[]> {
    return readdir(this.path);
  }

  async open(name: string): Promise<SegmentFile> {
    const path = join(this.path, name);
    const handle = await open(path, 'a+').catch(rethrowFullDisk(dirname(this.path)));
    // Windows cannot truncate through a handle in append mode
    const shrink = (to: number) => (process.platform === 'win32' ? truncate(path, to) : handle.truncate(to));
    await syncFolder(this.path);
    let size = (await handle.stat()).size;
    const file: SegmentFile = {
      size: () => size,
      readAll: () => readFile(path),
      append: async (bytes) => {
        try {
          // A single write may be short, as when the disk is nearly full.
          await handle.appendFile(bytes);
          await handle.datasync();
        } catch (error) {
          // The log may be used again only if the partial write is gone.
          await shrink(size).catch(() => Promise.reject(new Error(`${path}: ${messageOf(error)}`)));
          rethrowFullDisk(dirname(this.path))(error as NodeJS.ErrnoException);
        }
        size += bytes.length;
      },
      truncate: async (to) => {
        await shrink(to);
        await handle.sync();
        size = to;
      },
      close: () => handle.close(),
    };
    abandoned.register(file, handle);
    return file;
  }

  async remove(name: string): Promise<void> {
    await rm(join(this.path, name), { force: true });
    // segments must disappear in order: a gap counts as damage
    await syncFolder(this.path);
  }
}
