// Moves a sandbox's files from localStorage to its file system.
//
// Invariants: a key is removed only after its content has been read back from IndexedDB; an interrupted run can be
// repeated; no file is overwritten.

import { FileError } from '../../../files/file-system.ts';
import type { FileTree } from '../../../files/file-tree.ts';
import { openFileTree } from '../../../files/indexeddb.ts';
import { sameBytes } from '../../../lib/encoding/bytes.ts';
import { filesDatabaseOf } from '../names.ts';
import { scopedKey } from '../sandboxes/list.ts';
import { siteStorage } from '../site/site-storage.ts';
import { addNamedFiles, binaryPrefix, filesInSettings, textPrefix } from './legacy-files.ts';
import { fileSettings } from './local-storage-files.ts';

async function withStoredTree<T>(id: string, work: (tree: FileTree) => Promise<T>): Promise<T> {
  const tree = await openFileTree(filesDatabaseOf(id));
  return work(tree).finally(() => tree.close());
}

function removeMigrated(id: string, migrated: Record<string, string>): void {
  const current = fileSettings(id);
  for (const key of Object.keys(migrated)) {
    const name = key.slice((key.startsWith(textPrefix) ? textPrefix : binaryPrefix).length);
    // The text goes first: without its bytes, it would be migrated again as a different file.
    const keys = [textPrefix + name, binaryPrefix + name];
    // A tab whose IndexedDB failed keeps its files here, and may have edited this one meanwhile.
    if (keys.some((each) => current[each] !== migrated[each])) continue;
    for (const each of keys) siteStorage.removeItem(scopedKey(each, id));
  }
}

/**
 * Rejects only if nothing was removed from localStorage. Trees that are open see the files as another tab's changes.
 */
export async function migrateFiles(id: string): Promise<void> {
  await navigator.locks.request(`migrate ${filesDatabaseOf(id)}`, async () => {
    const settings = fileSettings(id);
    if (Object.keys(settings).length === 0) return;
    const files = await withStoredTree(id, async (tree) => {
      const added = addNamedFiles(tree, filesInSettings(settings));
      await tree.sync();
      return added;
    });
    await withStoredTree(id, async (tree) => {
      for (const [path, content] of files)
        if (!sameBytes(tree.readFile(path), content)) throw new FileError('EIO', path);
    });
    try {
      removeMigrated(id, settings);
    } catch {
      // The next run removes the rest.
    }
  });
}
