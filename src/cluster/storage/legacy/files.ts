// Moves the files that a sandbox had in localStorage to its file system.
//
// Invariants: success means that their content has been read back from IndexedDB; an interrupted run can be repeated;
// no file is overwritten.

import { exportEntries, importEntries } from '../../../base/files/archive.ts';
import { FileError } from '../../../base/files/file-system.ts';
import { FileTree } from '../../../base/files/file-tree.ts';
import { openFileTree, pathsOfFileTree } from '../../../base/files/indexeddb.ts';
import { sameBytes } from '../../../base/lib/encoding/bytes.ts';
import { addNamedFiles, type NamedFile } from '../../sandbox/named-files.ts';
import { standInFiles } from '../files/files.ts';
import { filesDatabaseOf } from '../names.ts';

async function withStoredTree<T>(id: string, work: (tree: FileTree) => T | Promise<T>): Promise<T> {
  const tree = await openFileTree(filesDatabaseOf(id));
  try {
    return await work(tree);
  } finally {
    tree.close();
  }
}

async function store(id: string, files: readonly NamedFile[]): Promise<void> {
  const added = await withStoredTree(id, async (tree) => {
    const byPath = addNamedFiles(tree, files);
    await tree.sync();
    return byPath;
  });
  await withStoredTree(id, (tree) => {
    for (const [path, content] of added) if (!sameBytes(tree.readFile(path), content)) throw new FileError('EIO', path);
  });
}

/** The stored files, as far as they can be read, together with the old ones. */
async function treeInMemory(id: string, files: readonly NamedFile[]): Promise<FileTree> {
  const tree = new FileTree();
  const readStored = async () =>
    (await pathsOfFileTree(filesDatabaseOf(id))).length > 0 ? withStoredTree(id, exportEntries) : [];
  importEntries(tree, await readStored().catch(() => []));
  addNamedFiles(tree, files);
  return tree;
}

/** Resolves with whether the files are stored. If not, the page shows them from memory, so that they can be saved. */
export async function convertFiles(id: string, files: readonly NamedFile[]): Promise<boolean> {
  try {
    if (files.length > 0) await store(id, files);
    return true;
  } catch (error) {
    standInFiles.set(id, { tree: await treeInMemory(id, files), error });
    return false;
  }
}
