// Rebuilds one log from the readable records of all members. By Raft's log matching property, index and term identify
// an entry and everything before it, so one member's entry can fill a gap in another's log.
//
// Invariant: the result is a prefix of a log that some leader had; it never skips an entry.

import type { LogRecord } from '../../../base/env/disk.ts';
import type { Entry } from '../raft/types.ts';
import { decodeRecord } from './records.ts';

type Position = Pick<Entry, 'index' | 'term'>;

interface Link {
  entry: Entry;
  /** The term of the entry before it, if any log shows that. */
  previousTerm: number | undefined;
}

export interface Salvaged {
  /** Entries from the snapshot to the first gap, even past the stored commit index, which lags acknowledgements. */
  entries: Entry[];
  /** Readable entries beyond the gap. */
  unreachable: Entry[];
}

const keyOf = ({ index, term }: Position) => `${term}.${index}`;
const compare = (a: Position, b: Position) => a.term - b.term || a.index - b.index;

export function salvageLog(logs: readonly (readonly LogRecord[])[], snapshot: Position): Salvaged {
  const links = linksOf(logs).sort((a, b) => compare(a.entry, b.entry));
  type Chain = { entry: Entry; previous: Chain | undefined };
  const reachable = new Map<string, Chain>();
  let tip: Chain | undefined;
  for (const { entry, previousTerm = entry.term } of links) {
    const previous = reachable.get(keyOf({ index: entry.index - 1, term: previousTerm }));
    const followsSnapshot = entry.index === snapshot.index + 1 && entry.term >= snapshot.term;
    if (!previous && !followsSnapshot) continue;
    tip = { entry, previous };
    reachable.set(keyOf(entry), tip);
  }
  const entries: Entry[] = [];
  for (let at = tip; at; at = at.previous) entries.push(at.entry);
  const last = tip?.entry ?? snapshot;
  const unreachable = links.map(({ entry }) => entry).filter((entry) => compare(entry, last) > 0);
  return { entries: entries.reverse(), unreachable };
}

function linksOf(logs: readonly (readonly LogRecord[])[]): Link[] {
  const links = new Map<string, Link>();
  for (const log of logs) {
    const terms = new Map<number, number>();
    for (const [at, { index, data }] of log.entries()) {
      const { entries, reset } = decodeRecord(data);
      // a lost record may have replaced earlier entries with another leader's
      const followsGap = log[at - 1]?.index !== index - 1;
      if (reset || (logs.length > 1 && followsGap)) terms.clear();
      if (reset) terms.set(reset.index, reset.term);
      for (const entry of entries) {
        links.set(keyOf(entry), {
          entry,
          previousTerm: links.get(keyOf(entry))?.previousTerm ?? terms.get(entry.index - 1),
        });
        terms.set(entry.index, entry.term);
      }
    }
  }
  return [...links.values()];
}
