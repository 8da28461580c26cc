// Opens the file system of a sandbox.

import { FileTree } from '../../../base/files/file-tree.ts';
import { openFileTree } from '../../../base/files/indexeddb.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { filesDatabaseOf } from '../names.ts';
import { currentSandbox } from '../sandboxes/list.ts';
import { storedKeys } from '../sandboxes/settings.ts';

interface SandboxFiles {
  tree: FileTree;
  /** Why IndexedDB is not in use. `tree` is then only in memory. */
  error?: unknown;
}

/** By ID: the files of a sandbox for which the conversion from an earlier format found no room. */
export const standInFiles = new Map<string, SandboxFiles>();

async function open(id: string): Promise<SandboxFiles & { close(): void }> {
  const standIn = standInFiles.get(id);
  if (standIn) return { ...standIn, close() {} };
  const load = () => openFileTree(filesDatabaseOf(id));
  // One retry, because the page would otherwise show no files until it is reloaded.
  const tree = await load().catch(load);
  return { tree, close: () => tree.close() };
}

let current: Promise<SandboxFiles> | undefined;

/** Forgets the open files, as closing the page does. */
export function closeSandboxFiles(): void {
  current = undefined;
  standInFiles.clear();
}

/** The files of this tab's sandbox. `isNew`: it never had any. */
export async function openSandboxFiles(): Promise<SandboxFiles & { isNew: boolean }> {
  current ??= open(currentSandbox.id).catch((error) => ({ tree: new FileTree(), error }));
  const opened = await current;
  return { ...opened, isNew: opened.tree.usage().files === 0 && storedKeys('files').length === 0 };
}

/** Runs `work` on the files of any sandbox, listed or not. Rejects if its changes cannot be stored. */
export async function withSandboxFiles<T>(
  { id }: Pick<Sandbox, 'id'>,
  work: (tree: FileTree, error: SandboxFiles['error']) => T | Promise<T>,
): Promise<T> {
  const run = async ({ tree, error }: SandboxFiles) => {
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
