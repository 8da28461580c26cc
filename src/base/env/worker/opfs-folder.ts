// A folder of the origin private file system. Only workers can open its files. Any thread can list, read and remove them.

import { FullDiskError } from '../disk.ts';
import type { SegmentFile, SegmentFolder } from '../disk-segments.ts';

/** The retry delay in ms, and the number of attempts. A terminated worker may hold its files for two more seconds. */
const retryDelay = 50;
const maxAttempts = 200;

/** Waits for exclusive access to a file. Rejects with NoModificationAllowedError after a timeout. */
async function openAccess(file: FileSystemFileHandle): Promise<FileSystemSyncAccessHandle> {
  for (let tries = 1; ; tries++) {
    try {
      return await file.createSyncAccessHandle();
    } catch (error) {
      const held = error instanceof DOMException && error.name === 'NoModificationAllowedError';
      if (!held || tries === maxAttempts) throw error;
      await new Promise((resolve) => setTimeout(resolve, retryDelay));
    }
  }
}

export class OpfsFolder implements SegmentFolder {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  async handle(): Promise<FileSystemDirectoryHandle> {
    return (await navigator.storage.getDirectory()).getDirectoryHandle(this.name, { create: true });
  }

  locate(name: string): string {
    return `${this.name}/${name}`;
  }

  async list(): Promise<string[]> {
    const names: string[] = [];
    for await (const name of (await this.handle()).keys()) names.push(name);
    return names;
  }

  async peek(name: string): Promise<Uint8Array> {
    const file = await (await this.handle()).getFileHandle(name);
    return new Uint8Array(await (await file.getFile()).arrayBuffer());
  }

  async open(name: string): Promise<SegmentFile> {
    const file = await (await this.handle()).getFileHandle(name, { create: true });
    const access = await openAccess(file);
    let size = access.getSize();
    return {
      size: () => size,
      readAll: () => {
        const bytes = new Uint8Array(size);
        access.read(bytes, { at: 0 });
        return bytes;
      },
      append: (bytes) => {
        if (access.write(bytes, { at: size }) !== bytes.length) throw new FullDiskError();
        size += bytes.length;
        access.flush();
      },
      truncate: (to) => {
        access.truncate(to);
        access.flush();
        size = to;
      },
      close: () => access.close(),
    };
  }

  /**
   * Rejects if the file is open. A worker first empties it, because Chromium would subtract bytes from the site's usage
   * that it never added (opfs-repair.ts).
   */
  async remove(name: string): Promise<void> {
    const folder = await this.handle();
    const access = await (await folder.getFileHandle(name)).createSyncAccessHandle?.();
    try {
      access?.truncate(0);
    } finally {
      access?.close();
    }
    await folder.removeEntry(name);
  }
}
