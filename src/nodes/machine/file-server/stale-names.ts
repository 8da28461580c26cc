// Linux's 9P client never revalidates a file that is in use: a mount's root, a working directory, an open file, and
// their ancestors. When someone else changes one, the node is told to correct its cache with a system call.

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
  readonly #directories = new WeakMap<Inode, Map<string, File>>();
  readonly #places = new WeakMap<Inode, { directory: Inode; name: string }[]>();

  get(directory: Inode, name: string): File | undefined {
    return this.#directories.get(directory)?.get(name);
  }

  add(directory: Inode, name: string, file: File): void {
    const names = this.#directories.get(directory) ?? new Map<string, File>();
    this.#directories.set(directory, names.set(name, file));
    this.#places.set(file, [...(this.#places.get(file) ?? []), { directory, name }]);
  }

  move(from: Inode, oldName: string, to: Inode, newName: string): void {
    const file = this.get(from, oldName);
    this.#directories.get(from)?.delete(oldName);
    if (file) this.add(to, newName, file);
  }

  /** Call when the client no longer holds the file. */
  forget(file: Inode): void {
    for (const { directory, name } of this.#places.get(file) ?? []) {
      if (this.get(directory, name) === file) this.#directories.get(directory)?.delete(name);
    }
    this.#places.delete(file);
  }
}
