// Splits edits into groups that can be stored independently, for when they do not all fit.

import { sharedLength } from '../append.ts';
import { dirname } from '../path.ts';
import type { Edit } from './merge.ts';

/** The estimated bytes that a record takes in addition to its content. */
export const entryOverhead = 200;

const hasNewContent = ({ after, base }: Edit) => after?.type === 'file' && after.version !== base?.version;

/** The content that storing the edits writes, for each one that is not a deletion. */
export const writtenBy = (edits: readonly Edit[]): Uint8Array[] =>
  edits.flatMap(({ after, base }) =>
    after ? [after.content.subarray(sharedLength(base?.content, after.content))] : [],
  );

/** Roughly the bytes that storing the edits writes; 0 if they only delete. */
export const weightOf = (edits: readonly Edit[]): number =>
  writtenBy(edits).reduce((sum, { length }) => sum + entryOverhead + length, 0);

/** Lightest first. Edits of one inode stay together, as do all deletions, and all edits without new content. */
export function groupEdits(edits: readonly Edit[]): Edit[][] {
  // A union-find structure over inode numbers. Each group is identified by its leader.
  const leaders = new Map<number, number>();
  function leaderOf(ino: number): number {
    let leader = ino;
    while (leaders.has(leader)) leader = leaders.get(leader)!;
    if (leader !== ino) leaders.set(ino, leader);
    return leader;
  }
  function join(a: number, b: number): void {
    if (leaderOf(a) !== leaderOf(b)) leaders.set(leaderOf(a), leaderOf(b));
  }
  const inoOf = ({ before, after }: Edit) => (after ?? before)?.ino ?? 0;

  const byPath = new Map(edits.map((edit) => [edit.path, edit]));
  for (const edit of edits) {
    if (edit.before) join(edit.before.ino, inoOf(edit));
    // A directory that replaces a file, or the reverse, is inseparable from its entries.
    for (let path = dirname(edit.path); path !== '/'; path = dirname(path)) {
      const { before, after } = byPath.get(path) ?? {};
      if (before && after && before.type !== after.type) join(inoOf(edit), after.ino);
    }
  }

  const writing = new Set(edits.filter(hasNewContent).map((edit) => leaderOf(inoOf(edit))));
  const remaining = new Set(edits.filter((edit) => edit.after).map((edit) => leaderOf(inoOf(edit))));
  const groups = Map.groupBy(edits, (edit) => {
    const leader = leaderOf(inoOf(edit));
    if (writing.has(leader)) return String(leader);
    return remaining.has(leader) ? 'metadata' : 'deletions';
  });
  return [...groups.values()].sort((a, b) => weightOf(a) - weightOf(b));
}
