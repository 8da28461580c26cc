// The `tree` of sandbox format 8: a list of files, folders and symbolic links. The files' bytes follow the JSON.

import { wallNow } from '../../base/env/scaled-clock.ts';
import { type FileEntry, importEntries } from '../../base/files/archive.ts';
import { FileError } from '../../base/files/file-system.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { nameOf, pathOf } from '../../base/files/path.ts';
import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { addNamedFiles, type NamedFile } from './named-files.ts';
import { DamagedSandboxError, damagedSandboxError, isSize } from './sandbox-recipe.ts';

const maxShownPathLength = 200;

/** A file has a `size`, a symbolic link a `target`, and a folder neither. */
interface IndexEntry {
  name: string;
  size?: number | undefined;
  target?: string | undefined;
  mode?: number | undefined;
  mtime?: number | undefined;
}

export const defaultModes = { file: 0o644, directory: 0o755, symlink: 0o777 };

export const fileIndexOf = (entries: readonly FileEntry[], withTimes: boolean): IndexEntry[] =>
  entries.map(({ path, type, mode, mtime, content, target }) => ({
    name: nameOf(path),
    size: content?.length,
    target,
    mode: mode === defaultModes[type] ? undefined : mode,
    mtime: withTimes ? mtime : undefined,
  }));

/** `checkFiles` validates the other fields. */
const isIndexEntry = (entry: unknown): entry is IndexEntry =>
  isObject(entry) && typeof entry['name'] === 'string' && (entry['size'] === undefined || isSize(entry['size']));

function checkSize(bytes: number): void {
  const { capacity } = new FileTree().usage();
  if (bytes > capacity)
    throw new Error(`this sandbox has ${formatMegabytes(bytes)} of files; the limit is ${formatMegabytes(capacity)}`);
}

/** Reads the files that an untrusted index lists. Their total size is checked before any memory is allocated. */
export async function readFiles(index: unknown, take: (size: number) => Promise<Uint8Array>): Promise<FileEntry[]> {
  if (!Array.isArray(index) || !index.every(isIndexEntry)) throw damagedSandboxError();
  checkSize(index.reduce((sum, { size = 0 }) => sum + size, 0));
  const entries: FileEntry[] = [];
  for (const { name, size, target, mode, mtime = wallNow() } of index) {
    let type: FileEntry['type'] = 'directory';
    if (size !== undefined) type = 'file';
    else if (target !== undefined) type = 'symlink';
    entries.push({
      path: pathOf(name),
      type,
      mode: mode ?? defaultModes[type],
      mtime,
      ...(size !== undefined && { content: await take(size) }),
      ...(target !== undefined && { target }),
    });
  }
  return entries;
}

/** Throws a message for the user unless the files form a tree that fits. */
export function checkFiles(entries: readonly FileEntry[], named: readonly NamedFile[]): void {
  const contents = [...entries.map(({ content }) => content), ...named.map(([, content]) => content)];
  checkSize(contents.reduce((sum, content) => sum + (content?.length ?? 0), 0));
  const tree = new FileTree();
  try {
    // Without the contents, which the tree would copy.
    const content = new Uint8Array();
    importEntries(
      tree,
      entries.map((entry) => ({ ...entry, content })),
    );
    addNamedFiles(tree, named);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    if (error.code === 'ENOSPC') throw new Error('this sandbox has too many files and folders');
    throw new DamagedSandboxError(
      `this sandbox is damaged: ${error.path.slice(0, maxShownPathLength)}: ${error.message}`,
    );
  }
}
