// Three-way merge of one tab's edits into a table that another tab may have changed.
//
// Invariant: the result is a valid tree, and content that the editing tab has not seen is kept or passed to `discard`.

import { type Change, directory, type Inode, type InodeTable } from '../inode-table.ts';
import { dirname, unusedPath } from '../path.ts';

export interface Edit extends Change {
  /** The earlier state of the inode `after`, under any name. */
  base: Inode | undefined;
}

export function merge(
  table: InodeTable,
  edits: readonly Edit[],
  newId: () => number,
  discard: (path: string, inode: Inode) => void = () => {},
): void {
  const sorted = edits.toSorted((a, b) => a.path.length - b.path.length);
  /** For each inode that the edits write, its state in the table before the merge. */
  const theirs = new Map(edits.flatMap(({ after }) => (after ? [[after.ino, table.find(after.ino)]] : [])));

  function combine(path: string, ours: Inode, base: Inode | undefined): Inode {
    const other = theirs.get(ours.ino);
    if (!other) return ours;
    const mode = ours.mode === base?.mode ? other.mode : ours.mode;
    if (other.version === base?.version || other.version === ours.version) return { ...ours, mode };
    if (ours.version === base?.version) return { ...other, mode };
    const [winner, loser] = other.mtime > ours.mtime ? [other, ours] : [ours, other];
    discard(path, loser);
    return { ...winner, mode };
  }

  /** Recreates missing parents. Where a file and a directory compete for a name, the file gets another one. */
  function place(path: string, inode: Inode): void {
    if (table.get(dirname(path))?.type !== 'directory') place(dirname(path), directory(newId(), inode.mtime));
    const current = table.get(path);
    if (current && (current.type === 'directory') !== (inode.type === 'directory')) {
      const [folder, file] = inode.type === 'directory' ? [inode, current] : [current, inode];
      const conflictPath = unusedPath(path, 'conflict', (each) => table.entries.has(each));
      table.set(conflictPath, file);
      table.set(path, folder);
      return;
    }
    if (current && current.ino !== inode.ino) discard(path, current);
    table.set(path, inode);
  }

  // First remove the names that the edits deleted or replaced, entries before their directories.
  for (const { path, before, after } of sorted.toReversed()) {
    if (!before || before.ino === after?.ino) continue;
    const current = table.get(path);
    if (current?.ino !== before.ino || table.children(path).size > 0) continue;
    const isMoved = theirs.has(before.ino);
    if (isMoved || current.version === before.version) table.set(path, undefined);
  }

  // Then write the new states, directories before their entries.
  for (const { path, before, after, base } of sorted) {
    if (!after) continue;
    let inode = combine(path, after, base);
    const isLinked = table.links(inode.ino).size > 0;
    // An edit in place follows the other tab's rename, and only new content undoes its deletion.
    if (before?.ino !== after.ino || (!isLinked && after.version !== before.version)) {
      // The other tab put a newer file here, perhaps long after this edit was journaled.
      const current = table.get(path);
      const isWritten = inode.type === 'file' && after.version !== base?.version;
      if (isWritten && current?.type === 'file' && current.ino !== inode.ino && current.mtime > inode.mtime) {
        discard(path, inode);
        continue;
      }
      if (inode.type === 'directory' && isLinked && table.get(path)?.ino !== inode.ino)
        inode = { ...inode, ino: newId() };
      place(path, inode);
    }
    table.update(inode);
  }
}
