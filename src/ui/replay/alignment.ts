// Relates the rows of two runs that have the same changes of the user, so that they can be stepped together.

import { diffArrays } from 'diff';
import { describeIntents } from '../../base/trace/intent-text.ts';
import type { Row } from '../../explain/sequence/rows.ts';
import type { Recording } from './recording.ts';

export interface Alignment {
  /** By position: the position that the other run has reached by then. */
  counterparts: number[];
  /** The rows that the other run does not have during the same change. */
  unmatched: Set<Row>;
}

/** Revisions and the suffixes of generated names, which shift with every extra write. */
const arbitrary = /\brv \d+|-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g;

/** The same for all replicas of the program. */
function keyOf({ event, messages }: Row): string {
  if (event.gate === 'process') return `${messages[0]?.from.name} ${describeIntents(event)}`;
  return messages.map(({ from, to, text }) => `${from.name} ${to.name} ${text.replace(arbitrary, '')}`).join();
}

/** The positions of the rows of one change. The program's start is change 0. */
function positionsOf({ changes, sequence }: Recording, change: number): number[] {
  const start = change === 0 ? 0 : changes[change - 1];
  if (start === undefined) return [];
  const end = changes[change] ?? sequence.rows.length;
  return Array.from({ length: end - start }, (_, i) => start + i);
}

/** While one run does what the other does not, the other waits. The end of a change corresponds to its end. */
export function align(run: Recording, other: Recording): Alignment {
  const [rows, otherRows] = [run.sequence.rows, other.sequence.rows];
  const counterparts: number[] = [];
  const unmatched = new Set<Row>();
  let reached = 0;
  for (let change = 0; change <= run.changes.length; change++) {
    const [own, others] = [positionsOf(run, change), positionsOf(other, change)];
    const keys = own.map((position) => keyOf(rows[position]!));
    const otherKeys = others.map((position) => keyOf(otherRows[position]!));
    const onlyHere: number[] = [];
    const onlyThere: string[] = [];
    let [i, j] = [0, 0];
    for (const { added, removed, value } of diffArrays(keys, otherKeys)) {
      for (const key of value) {
        if (!removed) reached = others[j++]!;
        if (added) onlyThere.push(key);
        else counterparts[own[i++]!] = reached;
        if (removed) onlyHere.push(own[i - 1]!);
      }
    }
    if (own.length > 0) counterparts[own.at(-1)!] = reached;
    if (own.includes(run.violation)) counterparts[run.violation] = reached;
    // A run that has failed does not reach the later changes.
    if (change > other.changes.length) continue;
    for (const position of onlyHere) {
      // The other run may have it in another order.
      const moved = onlyThere.indexOf(keyOf(rows[position]!));
      if (moved >= 0) onlyThere.splice(moved, 1);
      else if (position !== run.violation) unmatched.add(rows[position]!);
    }
  }
  return { counterparts, unmatched };
}
