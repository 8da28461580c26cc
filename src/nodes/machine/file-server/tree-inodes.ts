// The inodes of a TreeVolume, by their path in the terminal's FileTree.
//
// The tree has two writers: the 9P client, and everyone else (the terminal and the editor). The client updates its own
// cache. After anyone else's change, the files that it holds (has a reference to) behave as on a local file system:
// they follow a rename and survive their deletion. Its cache is then corrected in three steps:
//   1. The file's old name is recorded as stale, so that a lookup still finds it (stale-names.ts).
//   2. An Invalidation tells the node to rename it to "stale-N" in the volume's root, which no container can see.
//   3. That rename frees the name in the node's kernel. Here it moves only the stale name.
// If only the content or mode has changed, the Invalidation merely makes the node reload the attributes.

import type { Stats } from '../../../base/files/file-system.ts';
import { FileTree } from '../../../base/files/file-tree.ts';
import { basename, dirname, isWithin } from '../../../base/files/path.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { type Invalidation, StaleNames } from './stale-names.ts';
import {
  clientName,
  createTreeFile,
  detach,
  isDisplaced,
  isModified,
  type Owner,
  recordState,
  type TreeFile,
} from './tree-file.ts';

/** The name of the source in the volume's root. */
export const sourceName = 'source';

export interface TreeVolumeOptions {
  /** Owns every file that was not created through this volume. */
  owner: Owner;
  now(): number;
  /** The client caches contents and attributes too, for as long as it knows a file. */
  cached?: boolean | undefined;
  /** Called during someone else's change to files that the client holds. */
  invalidate(invalidations: Invalidation[]): void;
}

export class TreeInodes {
  /** The volume's root directory, which is not part of the terminal's tree. */
  readonly root: TreeFile;
  readonly staleNames = new StaleNames<TreeFile>();
  readonly #tree: FileTree;
  readonly #source: string;
  /** The source without a trailing slash: empty for the root directory. */
  readonly #prefix: string;
  readonly #options: TreeVolumeOptions;
  readonly #files = new Map<string, TreeFile>();
  #lastIno = 0;
  #isClientChange = false;

  constructor(tree: FileTree, source: string, options: TreeVolumeOptions) {
    this.#tree = tree;
    this.#source = source;
    this.#prefix = source.replace(/\/$/, '');
    this.#options = options;
    this.root = this.#newFile(new FileTree(), '/', 'directory');
  }

  /** The inode of the file at `path`, if there is one. */
  at(path: string): TreeFile | undefined {
    const type = this.#tree.lstat(path)?.type;
    const existing = this.#files.get(path);
    if (existing && existing.type !== type) {
      // Only the source can be held and missing. It may come back.
      if (existing.holders) return undefined;
      this.#files.delete(path);
    }
    return type && getOrInsert(this.#files, path, () => this.#newFile(this.#tree, path, type));
  }

  /** A new inode for the file that the client has just created at `path`. */
  created(path: string): TreeFile {
    this.#files.delete(path);
    return this.at(path) as TreeFile;
  }

  /** Moves the inode of a file that the client has renamed, and for a directory those of its descendants. */
  renamed(oldPath: string, newPath: string): void {
    const file = this.#files.get(oldPath);
    if (!file) return;
    const candidates = file.type === 'directory' ? [...this.#files.values()] : [file];
    for (const moved of candidates) {
      if (!isWithin(moved.path, oldPath)) continue;
      this.#files.delete(moved.path);
      moved.path = newPath + moved.path.slice(oldPath.length);
      this.#files.set(moved.path, moved);
    }
  }

  /** Makes a change that the client requested, and that therefore needs no Invalidation. */
  changeForClient(change: () => void): void {
    this.#isClientChange = true;
    try {
      change();
    } finally {
      this.#isClientChange = false;
    }
  }

  /** Like `changeForClient`, for a change that deletes or replaces the file at `path`. That file stays usable. */
  removeForClient(path: string, change: () => void): void {
    const file = this.at(path);
    // `onTreeChange` overwrites this with the state of the file that takes its place.
    const lastState = file?.lastState;
    this.changeForClient(change);
    this.#files.delete(path);
    if (!file) return;
    file.lastState = lastState;
    detach(file);
  }

  /** Call after every change to the tree, whoever made it. */
  onTreeChange(paths: readonly string[]): void {
    for (const path of paths) {
      const directory = this.#files.get(dirname(path));
      if (directory) directory.entriesChangedAt = this.#options.now();
    }
    const files = paths.flatMap((path) => this.#files.get(path) ?? []);
    if (!this.#isClientChange) {
      // The source is identified by its path, so it stands for whatever file is there.
      const displaced = new Set(files.filter((file) => file.path !== this.#source && isDisplaced(file)));
      // In this order, because an Invalidation names a file by its old path.
      this.#invalidate(files, displaced);
      this.#relocate(displaced);
    }
    for (const file of files) recordState(file);
  }

  /** `displaced` are those of the changed `files` that were renamed, replaced or deleted. */
  #invalidate(files: TreeFile[], displaced: Set<TreeFile>): void {
    const invalidations: Invalidation[] = [];
    for (const file of files) {
      if (!file.holders || !isWithin(file.path, this.#prefix)) continue;
      const parent = this.#files.get(dirname(file.path));
      // Freeing a directory's name frees all paths below it.
      if (parent && displaced.has(parent)) continue;
      // A caching client reloads nothing, so it has to look the name up again.
      const needsLookup = displaced.has(file) || (this.#options.cached && isModified(file));
      if (parent && needsLookup) invalidations.push(this.#freeName(parent, file));
      else if (isModified(file)) invalidations.push({ path: this.#clientPath(file) });
    }
    if (invalidations.length > 0) this.#options.invalidate(invalidations);
  }

  #freeName(parent: TreeFile, file: TreeFile): Invalidation {
    this.staleNames.add(parent, clientName(basename(file.path)), file);
    // An unused inode number also makes the stale name unique.
    const ino = ++this.#lastIno;
    if (this.#options.cached) file.ino = ino;
    return { path: this.#clientPath(file), moveTo: `stale-${ino}` };
  }

  /** A held file moves to its new path, or to a remaining hard link. Any other is detached from the tree. */
  #relocate(displaced: Set<TreeFile>): void {
    // All old paths go first, because one file may have moved to the old path of another.
    for (const file of displaced) this.#files.delete(file.path);
    for (const file of displaced) {
      const newPath = file.holders && file.lastState ? this.#tree.pathOf(file.lastState.stats.ino) : undefined;
      if (newPath) {
        file.path = newPath;
        this.#files.set(newPath, file);
      } else {
        file.isRefused = this.#tree.wasRefused(file.path);
        detach(file);
      }
    }
  }

  /** The path relative to the volume's root. */
  #clientPath({ path }: TreeFile): string {
    return sourceName + path.slice(this.#prefix.length);
  }

  #newFile(tree: FileTree, path: string, type: Stats['type']): TreeFile {
    const fields = { ...this.#options.owner, tree, path, type, ino: ++this.#lastIno };
    return createTreeFile(fields, (entryPath) => this.at(entryPath) as TreeFile);
  }
}
