// Opens the file system of a sandbox, and first migrates any files that it has in localStorage.

import type { FileTree } from '../../../files/file-tree.ts';
import { openFileTree } from '../../../files/indexeddb.ts';
import { filesDatabaseOf } from '../names.ts';
import { currentSandbox, keysUnder, type Sandbox, scopedKey } from '../sandboxes/list.ts';

interface SandboxFiles {
  tree: FileTree;
  /** The sandbox never had files. */
  isNew: boolean;
  /** Why IndexedDB is not in use. `tree` then stores its files in localStorage, if it can. */
  error?: unknown;
}

const hasSetting = (prefix: string, id: string) => keysUnder(scopedKey(`drydock/${prefix}`, id)).length > 0;

async function fallBack(id: string, error: unknown) {
  return { tree: (await import('./local-storage-files.ts')).openLocalStorageFiles(id), error, close() {} };
}

/** Resolves with the error, if any. The files are then still in localStorage, and the next call tries again. */
async function migrate(id: string): Promise<unknown> {
  if (!hasSetting('file/', id) && !hasSetting('file-binary/', id)) return undefined;
  return import('./migrate-files.ts').then(({ migrateFiles }) => migrateFiles(id)).catch((error) => error);
}

async function open(id: string): Promise<Omit<SandboxFiles, 'isNew'> & { close(): void }> {
  const error = await migrate(id);
  const load = () => openFileTree(filesDatabaseOf(id));
  // One retry: the fallback cannot show files that are already migrated.
  const tree = await load().catch(load);
  if (!error || tree.usage().files > 0) return { tree, close: () => tree.close() };
  tree.close();
  return fallBack(id, error);
}

async function openCurrent(): Promise<SandboxFiles> {
  const { id } = currentSandbox;
  const opened = await open(id).catch((error) => fallBack(id, error));
  return { ...opened, isNew: opened.tree.usage().files === 0 && !hasSetting('files', id) };
}

let current: Promise<SandboxFiles> | undefined;

/** The files of this tab's sandbox. */
export function openSandboxFiles(): Promise<SandboxFiles> {
  current ??= openCurrent();
  return current;
}

/** Runs `work` on the files of any sandbox, listed or not. Rejects if its changes cannot be stored. */
export async function withSandboxFiles<T>(
  { id }: Pick<Sandbox, 'id'>,
  work: (tree: FileTree, error: SandboxFiles['error']) => T | Promise<T>,
): Promise<T> {
  const run = async ({ tree, error }: Omit<SandboxFiles, 'isNew'>) => {
    let hasChanged = false;
    const unsubscribe = tree.subscribe(() => {
      hasChanged = true;
    });
    try {
      const result = await work(tree, error);
      // Reading must work when storage does not, so that the files can still be saved.
      if (hasChanged) await tree.sync();
      return result;
    } finally {
      unsubscribe();
    }
  };
  if (current && id === currentSandbox.id) return run(await current);
  const opened = await open(id);
  return run(opened).finally(opened.close);
}
