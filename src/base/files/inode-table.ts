// Immutable inodes by canonical path, indexed by parent and by inode number. Callers keep it a valid tree.

import type { Stats } from './file-system.ts';
import { dirname } from './path.ts';

export interface Inode extends Readonly<Pick<Stats, 'type' | 'mode' | 'mtime' | 'ino'>> {
  /** Identifies the content, across tabs. */
  readonly version: number;
  /** A file's bytes or a symbolic link's target. */
  readonly content: Uint8Array;
}

export interface Change {
  path: string;
  before: Inode | undefined;
  after: Inode | undefined;
}

export const noBytes = new Uint8Array();

export function directory(ino: number, mtime: number, mode = 0o755): Inode {
  return { type: 'directory', mode, mtime, ino, version: ino, content: noBytes };
}

export const sameInode = (a: Inode | undefined, b: Inode | undefined): boolean =>
  a?.ino === b?.ino && a?.version === b?.version && a?.mode === b?.mode && a?.mtime === b?.mtime;

const rootIno = 1;
const noPaths: ReadonlySet<string> = new Set();

function index<Key>(sets: Map<Key, Set<string>>, key: Key, path: string): void {
  sets.set(key, (sets.get(key) ?? new Set<string>()).add(path));
}

function unindex<Key>(sets: Map<Key, Set<string>>, key: Key, path: string): void {
  const set = sets.get(key);
  if (set?.delete(path) && set.size === 0) sets.delete(key);
}

export class InodeTable {
  /** Each hard link counts, as it does in an export. */
  bytes = 0;
  files = 0;
  readonly #inodes = new Map<string, Inode>();
  readonly #children = new Map<string, Set<string>>();
  readonly #links = new Map<number, Set<string>>();
  /** Defined during `record`: the inode that each changed path had before. */
  #log: Map<string, Inode | undefined> | undefined;

  constructor(entries: Iterable<[string, Inode]> = []) {
    this.set('/', directory(rootIno, 0));
    for (const [path, inode] of entries) this.set(path, inode);
  }

  get entries(): ReadonlyMap<string, Inode> {
    return this.#inodes;
  }

  get(path: string): Inode | undefined {
    return this.#inodes.get(path);
  }

  children(path: string): ReadonlySet<string> {
    return this.#children.get(path) ?? noPaths;
  }

  links(ino: number): ReadonlySet<string> {
    return this.#links.get(ino) ?? noPaths;
  }

  find(ino: number): Inode | undefined {
    const [path] = this.links(ino);
    return path === undefined ? undefined : this.get(path);
  }

  /** `path` and its descendants, sorted, each directory before its entries. */
  subtree(path: string, paths: string[] = []): string[] {
    paths.push(path);
    for (const child of [...this.children(path)].sort()) this.subtree(child, paths);
    return paths;
  }

  set(path: string, inode: Inode | undefined): void {
    const before = this.get(path);
    if (this.#log && !this.#log.has(path)) this.#log.set(path, before);
    this.bytes += (inode?.content.length ?? 0) - (before?.content.length ?? 0);
    this.files += Number(inode?.type === 'file') - Number(before?.type === 'file');
    if (before) unindex(this.#links, before.ino, path);
    if (inode) {
      this.#inodes.set(path, inode);
      index(this.#links, inode.ino, path);
      if (!before && path !== '/') index(this.#children, dirname(path), path);
    } else {
      this.#inodes.delete(path);
      unindex(this.#children, dirname(path), path);
    }
  }

  /** Replaces an inode under all of its names. */
  update(inode: Inode): void {
    for (const path of [...this.links(inode.ino)]) this.set(path, inode);
  }

  /** Returns the changes that `work` makes, or undoes them if it throws. Calls do not nest. */
  record(work: () => void): Change[] {
    const log = new Map<string, Inode | undefined>();
    this.#log = log;
    try {
      work();
    } catch (error) {
      for (const [path, before] of log) this.set(path, before);
      throw error;
    } finally {
      this.#log = undefined;
    }
    return [...log].map(([path, before]) => ({ path, before, after: this.get(path) }));
  }
}
