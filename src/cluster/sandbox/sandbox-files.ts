// Puts a file system into the content of a sandbox file or link, and takes it out of one of any format.

import { exportEntries, type FileEntry, importEntries } from '../../base/files/archive.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { scriptMode } from '../../base/files/mode.ts';
import { dirname, nameOf, standardDirectories } from '../../base/files/path.ts';
import { sameBytes, toBytes } from '../../base/lib/encoding/bytes.ts';
import { defaultModes } from './file-index.ts';
import { addNamedFiles, binaryPrefix, namedFilesOf, textPrefix } from './named-files.ts';
import type { SandboxContent } from './sandbox-file.ts';
import type { SandboxRecipe } from './sandbox-recipe.ts';

export const isLegacyFileKey = (key: string): boolean => key.startsWith(textPrefix) || key.startsWith(binaryPrefix);

/** The file system of a sandbox, for `importEntries`. */
export function entriesOf(content: SandboxContent | SandboxRecipe): FileEntry[] {
  const { entries = [] } = content;
  const named = namedFilesOf(content);
  if (named.length === 0) return entries;
  const tree = new FileTree();
  importEntries(tree, entries);
  addNamedFiles(tree, named);
  return exportEntries(tree);
}

/** Replaces the file system of a sandbox. */
export function withEntries<T extends SandboxContent | SandboxRecipe>(content: T, entries: readonly FileEntry[]): T {
  if (!('kept' in content)) return { ...content, ...recipeFiles(entries) };
  const retained = Object.fromEntries(Object.entries(content.kept).filter(([key]) => !isLegacyFileKey(key)));
  return { ...content, kept: retained, entries };
}

/** Keeps links short: plain text goes into `files`, which every format has, and implied folders are omitted. */
function recipeFiles(all: readonly FileEntry[]): Pick<SandboxRecipe, 'files' | 'entries'> {
  const implied = new Set([...standardDirectories, ...all.map(({ path }) => dirname(path))]);
  const texts: [string, string][] = [];
  const entries: FileEntry[] = [];
  for (const entry of all) {
    const { path, type, mode, content } = entry;
    const hasDefaultMode = mode === (scriptMode(content ?? '').mode ?? defaultModes[type]);
    if (type === 'directory' && hasDefaultMode && implied.has(path)) continue;
    const text = content && hasDefaultMode ? plainText(content) : undefined;
    if (text === undefined) entries.push(entry);
    else texts.push([nameOf(path), text]);
  }
  return { files: Object.fromEntries(texts), entries };
}

function plainText(content: Uint8Array): string | undefined {
  if (content.includes(0)) return undefined;
  const text = new TextDecoder().decode(content);
  return sameBytes(toBytes(text), content) ? text : undefined;
}
