// The trash as users of a FileTree see it.

import { FileError } from './file-system.ts';
import type { FileTree } from './file-tree.ts';
import { divertPath } from './path.ts';
import type { TrashItem } from './trash.ts';
import type { Volume } from './volume.ts';

/** A version outside of a tree, as in a saved sandbox. */
export interface TrashEntry extends Omit<TrashItem, 'id' | 'size'> {
  content: Uint8Array;
}

export class TrashView {
  readonly #tree: FileTree;
  readonly #volume: Volume;

  constructor(tree: FileTree, volume: Volume) {
    this.#tree = tree;
    this.#volume = volume;
  }

  /** Newest first. */
  list(): TrashItem[] {
    this.#volume.trash.prune();
    return [...this.#volume.trash.items.values()].reverse();
  }

  async read(id: number): Promise<Uint8Array> {
    const item = this.#volume.trash.items.get(id);
    const content = item && (await this.#volume.readTrash(id));
    if (!content) throw new FileError('ENOENT', item?.path ?? '');
    return content;
  }

  /** Moves a version out of the trash and returns its path: `a.restored.yaml` if `a.yaml` exists. */
  async restore(id: number, path?: string): Promise<string> {
    const item = this.#volume.trash.items.get(id);
    if (!item) throw new FileError('ENOENT', path ?? '');
    const content = await this.read(id);
    const target = this.#unusedPath(path ?? item.path);
    this.#tree.writeFile(target, content, { mode: item.mode, parents: true });
    await this.#tree.sync([target]);
    await this.#delete([id]);
    return target;
  }

  /** Oldest first. Leaves out a version that has been dropped meanwhile or is unreadable. */
  async export(): Promise<TrashEntry[]> {
    const entries: TrashEntry[] = [];
    for (const { id, size: _, ...item } of this.list().reverse()) {
      const content = await this.read(id).catch(() => undefined);
      if (content) entries.push({ ...item, content });
    }
    return entries;
  }

  /** Adds versions, oldest first. They expire when they would have in their original tree. */
  import(entries: readonly TrashEntry[]): void {
    const { trash } = this.#volume;
    for (const { content, ...item } of entries) {
      const id = this.#volume.newId();
      trash.add({ ...item, id, size: content.length, time: Math.min(item.time, this.#volume.now()) });
      trash.contents.set(id, content);
    }
    trash.prune();
    this.#volume.notify([]);
  }

  empty(): Promise<void> {
    return this.#delete([...this.#volume.trash.items.keys()]);
  }

  #delete(ids: number[]): Promise<void> {
    for (const id of ids) this.#volume.trash.delete(id);
    this.#volume.notify([]);
    return this.#volume.sync([]);
  }

  /** Renames the component that is in the way, which may be a file that has replaced a parent directory. */
  #unusedPath(path: string): string {
    const isTaken = (each: string, isLast: boolean) =>
      this.#tree.lstat(each) !== undefined && (isLast || this.#tree.stat(each)?.type !== 'directory');
    return divertPath(path, 'restored', isTaken);
  }
}
