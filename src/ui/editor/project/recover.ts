// Restores deleted and overwritten files from the file tree's trash.

import type { FileTree } from '../../../base/files/file-tree.ts';
import { dirname, nameOf } from '../../../base/files/path.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';

export type Version = ReturnType<FileTree['trash']['list']>[number];

/**
 * The outermost folder that was deleted with a file, and the last version of each file in it. `all` is newest first.
 */
export function deletedFolderOf(tree: FileTree, { path }: Version, all: readonly Version[]) {
  let folder = path;
  while (!tree.lstat(dirname(folder))) folder = dirname(folder);
  // If the folder exists again, offer the files that it still lacks.
  if (folder === path) folder = dirname(path);
  const missing = all.filter(
    (each) => each.reason === 'deleted' && each.path.startsWith(`${folder}/`) && !tree.lstat(each.path),
  );
  const newestByPath = new Map(missing.toReversed().map((each) => [each.path, each]));
  return { path: folder, versions: [...newestByPath.values()] };
}

/** Restores without replacing anything: a file whose name is taken becomes NAME.restored.EXT. Returns the names. */
export async function restore(files: EditorFiles, versions: readonly Version[]): Promise<string[]> {
  const names = await Promise.all(versions.map(async ({ id }) => nameOf(await files.tree.trash.restore(id))));
  await files.tree.sync();
  files.show(names[0] ?? '');
  return names;
}
