// Earlier versions of files, and the policy that bounds them.

import type { Inode } from './inode-table.ts';

export const trashLimits = { age: 7 * 24 * 3_600_000, bytes: 64e6, items: 10_000, versions: 10 };

/** Two overwrites of a file within this many ms suggest that a program rewrites it in a loop. */
const rewriteLoopInterval = 60_000;
const maxVersionsWhenOverfull = 2;

export interface TrashItem {
  /** The content's version, so that two tabs never keep it twice. */
  id: number;
  path: string;
  size: number;
  mode: number;
  time: number;
  reason: 'deleted' | 'overwritten';
}

/** The version that was current for the shortest time, other than the first and the last. */
function briefest(versions: readonly TrashItem[]): TrashItem {
  const lifetime = (at: number) => versions[at]!.time - versions[at - 1]!.time;
  let found = 1;
  for (let at = 2; at < versions.length - 1; at++) if (lifetime(at) < lifetime(found)) found = at;
  return versions[found]!;
}

/** The number of decimal digits of the size. */
const magnitude = ({ size }: TrashItem) => String(size).length;

export class Trash {
  /** Oldest first. */
  readonly items = new Map<number, TrashItem>();
  /** The contents that are not in a store. */
  readonly contents = new Map<number, Uint8Array>();
  readonly #byPath = new Map<string, TrashItem[]>();
  readonly #byMagnitude: (Set<TrashItem> | undefined)[] = [];
  readonly #now: () => number;
  #bytes = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  versions(path: string): readonly TrashItem[] {
    return this.#byPath.get(path) ?? [];
  }

  keep(path: string, { type, version: id, content, mode }: Inode, reason: TrashItem['reason']): void {
    const size = content.length;
    if (type !== 'file' || size > trashLimits.bytes || this.items.has(id)) return;
    if (size === 0 && reason === 'overwritten') return;
    this.prune();
    this.add({ id, path, size, mode, time: this.#now(), reason });
    this.contents.set(id, content);
    // A file's own versions go first, so that rewriting it in a loop does not evict other files.
    while (this.versions(path).length > this.#maxVersions()) {
      this.delete(briefest(this.versions(path)).id);
    }
    const [first, second] = this.versions(path);
    if (first && second && this.#isOverfull()) {
      const isLoop = reason === 'overwritten' && second.time - first.time < rewriteLoopInterval;
      if (isLoop) this.delete(second.id);
      else if (magnitude(first) >= magnitude(second)) this.delete(first.id);
    }
    this.prune();
  }

  add(item: TrashItem): void {
    if (this.items.has(item.id)) return;
    this.items.set(item.id, item);
    this.#byPath.set(item.path, [...this.versions(item.path), item]);
    this.#byMagnitude[magnitude(item)] = (this.#byMagnitude[magnitude(item)] ?? new Set()).add(item);
    this.#bytes += item.size;
  }

  delete(id: number): void {
    const item = this.items.get(id);
    if (!item) return;
    this.items.delete(id);
    this.contents.delete(id);
    this.#byMagnitude[magnitude(item)]?.delete(item);
    this.#bytes -= item.size;
    const others = this.versions(item.path).filter((other) => other !== item);
    if (others.length > 0) this.#byPath.set(item.path, others);
    else this.#byPath.delete(item.path);
  }

  /** The order in which items give up their space: the largest order of magnitude first, and within it the oldest. */
  *evictionOrder(): Iterable<TrashItem> {
    for (const items of this.#byMagnitude.toReversed()) yield* items ?? [];
  }

  /** Drops items until the limits are met. */
  prune(): void {
    for (const item of this.items.values()) {
      if (this.items.size <= trashLimits.items && this.#now() - item.time <= trashLimits.age) break;
      this.delete(item.id);
    }
    for (const item of this.evictionOrder()) {
      if (!this.#isOverfull()) break;
      this.delete(item.id);
    }
  }

  #maxVersions(): number {
    return this.#isOverfull() ? maxVersionsWhenOverfull : trashLimits.versions;
  }

  #isOverfull(): boolean {
    return this.#bytes > trashLimits.bytes || this.items.size > trashLimits.items;
  }
}
