// A temporary file system, for the scripts of lessons and for tests.

import { FileTree } from './file-tree.ts';
import { scriptMode } from './mode.ts';
import { home, pathOf } from './path.ts';
import { type ShellFiles, shellFilesOf } from './shell-files.ts';

/** Relative names are in the home directory. */
export function memoryFiles(contents: Record<string, string | Uint8Array> = {}): ShellFiles {
  const tree = new FileTree();
  tree.mkdir(home, { recursive: true });
  for (const [name, content] of Object.entries(contents))
    tree.writeFile(pathOf(name), content, { parents: true, ...scriptMode(content) });
  return shellFilesOf(tree);
}
