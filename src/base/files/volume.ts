// The state behind a FileTree: atomic changes within a capacity, the trash and listeners. StoredVolume persists it.

import { formatSize } from '../lib/encoding/bytes.ts';
import { FileError } from './file-system.ts';
import { type Inode, InodeTable } from './inode-table.ts';
import { Trash, type TrashItem } from './trash.ts';

export interface VolumeOptions {
  now?: () => number;
  /** In bytes. */
  capacity?: number;
  /** Files, directories and links together. */
  maxEntries?: number;
}

export class Volume {
  table = new InodeTable();
  readonly now: () => number;
  readonly capacity: number;
  readonly trash: Trash;
  readonly listeners = new Set<(paths: readonly string[]) => void>();
  readonly errorListeners = new Set<(error: FileError) => void>();
  /** The files that are being written, with the state that is stored in the meantime. */
  readonly holds = new Map<string, { previous: Inode | undefined; count: number }>();
  /** The paths whose last change was undone for lack of space, until a `sync` reports it. */
  readonly refused = new Set<string>();
  /** Called after a change that was a keystroke. */
  onTyped = () => {};
  protected lastId = 1;
  readonly #maxEntries: number;
  /** Defined during a change: what to do once it has succeeded. */
  #effects: (() => void)[] | undefined;

  constructor({ now = Date.now, capacity = 256e6, maxEntries = 50_000 }: VolumeOptions) {
    this.now = now;
    this.capacity = capacity;
    this.#maxEntries = maxEntries;
    this.trash = new Trash(now);
  }

  /** A new inode number or content version. */
  newId(): number {
    return ++this.lastId;
  }

  /** Changes the table, or leaves it as it was if `work` throws or the result does not fit. */
  change(path: string, work: () => void): void {
    const { table } = this;
    const checked = () => {
      // A table that is already over a limit may change, as long as it does not grow. The extra entry is the root.
      const maxBytes = Math.max(table.bytes, this.capacity);
      const maxSize = Math.max(table.entries.size, this.#maxEntries + 1);
      work();
      if (table.bytes <= maxBytes && table.entries.size <= maxSize) return;
      const cause =
        table.bytes > maxBytes
          ? `A sandbox holds at most ${formatSize(this.capacity)} of files.`
          : `A sandbox holds at most ${this.#maxEntries.toLocaleString('en')} files and folders.`;
      const error = new FileError('ENOSPC', path, { cause });
      this.emit(this.errorListeners, error);
      throw error;
    };
    const isNested = this.#effects !== undefined;
    if (isNested) {
      checked();
      return;
    }
    let paths: string[];
    this.#effects = [];
    try {
      paths = table.record(checked).map((change) => change.path);
      for (const effect of this.#effects) effect();
    } finally {
      this.#effects = undefined;
    }
    if (paths.length === 0) return;
    this.markDirty(paths);
    this.notify(paths);
  }

  /** Within a change: keeps a version in the trash. */
  discard(path: string, inode: Inode, reason: TrashItem['reason']): void {
    const isTemporary = this.holds.has(path) && !this.holds.get(path)?.previous;
    if (isTemporary && reason === 'overwritten') return;
    this.#effects?.push(() => this.trash.keep(path, inode, reason));
  }

  /** Within a change: removes a name, which ends any hold on it. */
  unlink(path: string): void {
    this.table.set(path, undefined);
    this.refused.delete(path);
    this.#effects?.push(() => this.holds.delete(path));
  }

  hold(path: string): { release(): void; abort(): void } {
    const hold = this.holds.get(path) ?? { previous: this.table.get(path), count: 0 };
    hold.count++;
    this.holds.set(path, hold);
    let hasEnded = false;
    const end = (abort: boolean) => {
      if (hasEnded || this.holds.get(path) !== hold) return;
      hasEnded = true;
      if (--hold.count === 0) this.holds.delete(path);
      const current = this.table.get(path);
      const paths = current ? [...this.table.links(current.ino)] : [path];
      const undo = abort && current?.type === 'file' && current !== hold.previous;
      if (undo && hold.previous) {
        this.table.update({ ...hold.previous, ino: current.ino });
        this.trash.delete(hold.previous.version);
      } else if (undo) this.table.set(path, undefined);
      this.markDirty(paths);
      if (undo) this.notify(paths);
    };
    return { release: () => end(false), abort: () => end(true) };
  }

  notify(paths: readonly string[]): void {
    this.emit(this.listeners, paths);
  }

  /** A listener that throws must not fail a change that has been made. */
  protected emit<T>(listeners: Set<(value: T) => void>, value: T): void {
    for (const listener of [...listeners]) {
      try {
        listener(value);
      } catch (error) {
        console.error(error);
      }
    }
  }

  protected markDirty(_paths: readonly string[]): void {}

  async sync(_paths?: readonly string[]): Promise<void> {}

  async readTrash(id: number): Promise<Uint8Array | undefined> {
    return this.trash.contents.get(id);
  }
}
