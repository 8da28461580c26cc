// A sandbox's files in localStorage, as in storage format 1. They are used there while IndexedDB is full or
// unavailable. Only the contents of regular files are stored.

import { FileError } from '../../../files/file-system.ts';
import { FileTree } from '../../../files/file-tree.ts';
import { nameOf } from '../../../files/path.ts';
import { Volume } from '../../../files/volume.ts';
import { base64OfBytes } from '../../../lib/encoding/base64.ts';
import { sameBytes, toBytes } from '../../../lib/encoding/bytes.ts';
import { keysUnder, scopedKey, unscopedKey } from '../sandboxes/list.ts';
import { siteStorage } from '../site/site-storage.ts';
import { addNamedFiles, binaryPrefix, filesInSettings, textPrefix } from './legacy-files.ts';

/** The settings that hold a sandbox's files, by unscoped key. */
export function fileSettings(id: string): Record<string, string> {
  const settings: Record<string, string> = {};
  for (const key of [textPrefix, binaryPrefix].flatMap((prefix) => keysUnder(scopedKey(prefix, id)))) {
    const value = siteStorage.getItem(key);
    if (value !== null) settings[unscopedKey(key, id)!] = value;
  }
  return settings;
}

/** Stores a file as text and, if it is binary, also as base64. Without `content`, removes the file. */
function store(id: string, name: string, content: Uint8Array | undefined): void {
  const textKey = scopedKey(textPrefix + name, id);
  const binaryKey = scopedKey(binaryPrefix + name, id);
  const set = (key: string, value: string | null) =>
    value === null ? siteStorage.removeItem(key) : siteStorage.setItem(key, value);
  const text = new TextDecoder().decode(content);
  const previous = siteStorage.getItem(textKey);
  set(textKey, content ? JSON.stringify(text) : null);
  try {
    // Content is binary if decoding it as UTF-8 and encoding it again changes its bytes.
    const isBinary = content !== undefined && !sameBytes(toBytes(text), content);
    set(binaryKey, isBinary ? JSON.stringify(base64OfBytes(content)) : null);
  } catch (error) {
    set(textKey, previous);
    throw error;
  }
}

class LocalStorageVolume extends Volume {
  /** The sandbox's ID. It is set once the stored files are loaded. */
  id: string | undefined;
  /** The paths that were not stored because localStorage was full, until `sync` reports them. */
  readonly #overQuota = new Set<string>();

  protected override markDirty(paths: readonly string[]): void {
    if (this.id === undefined) return;
    const contentOf = (path: string) => {
      const inode = this.table.get(path);
      return inode?.type === 'file' ? inode.content : undefined;
    };
    // A file that is still being written is stored when its writer releases it.
    const isBeingWritten = (path: string) => this.holds.has(path);
    const changed = paths.filter((path) => !isBeingWritten(path));
    // Removals come last, so that a renamed file is always stored under one of its names.
    const pending = [...changed.filter(contentOf), ...changed.filter((path) => !contentOf(path))];
    for (const [index, path] of pending.entries()) {
      try {
        store(this.id, nameOf(path), contentOf(path));
        this.#overQuota.delete(path);
      } catch (cause) {
        // Where the user has blocked storage, commands succeed in memory.
        if ((cause as Error).name === 'QuotaExceededError')
          for (const each of pending.slice(index)) this.#overQuota.add(each);
        this.emit(this.errorListeners, new FileError('EIO', path, { cause }));
        return;
      }
    }
  }

  /** Writes are synchronous, so there is nothing to flush. This only reports, once, that some of `paths` did not fit. */
  override async sync(paths: readonly string[] = [...this.#overQuota]): Promise<void> {
    const firstFailure = paths.find((path) => this.#overQuota.has(path));
    for (const path of paths) this.#overQuota.delete(path);
    if (firstFailure) throw new FileError('ENOSPC', firstFailure);
  }
}

export function openLocalStorageFiles(id: string): FileTree {
  const volume = new LocalStorageVolume({});
  const tree = new FileTree(volume);
  addNamedFiles(tree, filesInSettings(fileSettings(id)));
  volume.id = id;
  return tree;
}
