// The rows of the file tree: the home directory's entries, then other top-level folders that the user has written to.

import {
  basename,
  dirname,
  home,
  isWithin,
  lessonStash,
  pathOf,
  standardDirectories,
} from '../../../base/files/path.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';

interface Entry {
  path: string;
  label: string;
  isFolder: boolean;
}

export interface Row extends Entry {
  /** As in ARIA, `level` and `position` start at 1. */
  level: number;
  position: number;
  siblings: number;
}

const { compare } = new Intl.Collator('en', { numeric: true });

/** The entries of each folder. */
export function indexFolders({ tree, names }: EditorFiles): Map<string, Entry[]> {
  const folders = new Map<string, Entry[]>();
  const seen = new Set(['/', home]);
  function add(path: string, isFolder: boolean) {
    if (seen.has(path)) return;
    seen.add(path);
    const parent = dirname(path);
    if (!folders.has(parent)) folders.set(parent, []);
    folders.get(parent)!.push({ path, label: parent === '/' ? path : basename(path), isFolder });
    add(parent, true);
  }
  const system = [...standardDirectories, lessonStash];
  for (const [path, { type }] of tree.walk('/')) {
    if (type === 'file' || isWithin(path, lessonStash)) continue;
    const containsSystemDirectory = system.some((each) => isWithin(each, path));
    if (!containsSystemDirectory) add(path, type === 'directory');
  }
  for (const name of names) add(pathOf(name), false);
  return folders;
}

/** Folders come first, and numbers sort by value. */
function compareEntries(a: Entry, b: Entry): number {
  if (a.isFolder !== b.isFolder) return a.isFolder ? -1 : 1;
  return compare(a.label, b.label);
}

export function visibleRows(folders: Map<string, Entry[]>, expanded: ReadonlySet<string>): Row[] {
  const sorted = (folder: string) => (folders.get(folder) ?? []).sort(compareEntries);
  const rows: Row[] = [];
  function addRows(entries: Entry[], level: number): void {
    for (const [at, entry] of entries.entries()) {
      rows.push({ ...entry, level, position: at + 1, siblings: entries.length });
      if (entry.isFolder && expanded.has(entry.path)) addRows(sorted(entry.path), level + 1);
    }
  }
  addRows([...sorted(home), ...sorted('/')], 1);
  return rows;
}
