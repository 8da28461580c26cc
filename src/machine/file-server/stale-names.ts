// Linux's 9P client never revalidates a file that is in use: a mount's root, a working directory, an open file, and
// their ancestors. When someone else changes one, the node is told to correct its cache with a system call.

import { getOrInsert } from '../../lib/maps.ts';
import type { Inode } from './volume.ts';

/** Paths are relative to the volume's root. */
export interface Invalidation {
  /** Without `moveTo`, stat(2) on it reloads the attributes. */
  path: string;
  /** The name is no longer this file's. rename(2) frees it in the kernel, and changes nothing on the server. */
  moveTo?: string;
}

/** The names under which the client still knows files that are no longer there. It must find them to rename them. */
export class StaleNames<File extends Inode> {
  readonly #files = new Map<string, File>();
  readonly #keys = new Map<Inode, string[]>();

  get(directory: Inode, name: string): File | undefined {
    return this.#files.get(keyOf(directory, name));
  }

  add(directory: Inode, name: string, file: File): void {
    const key = keyOf(directory, name);
    this.#files.set(key, file);
    getOrInsert(this.#keys, file, () => []).push(key);
  }

  move(from: Inode, oldName: string, to: Inode, newName: string): void {
    const file = this.get(from, oldName);
    this.#files.delete(keyOf(from, oldName));
    if (file) this.add(to, newName, file);
  }

  /** Call when the client no longer holds the file. */
  forget(file: Inode): void {
    for (const key of this.#keys.get(file) ?? []) {
      if (this.#files.get(key) === file) this.#files.delete(key);
    }
    this.#keys.delete(file);
  }
}

const keyOf = (directory: Inode, name: string) => `${directory.ino}/${name}`;
