import { expect, test } from 'vitest';
import { type Entry, EntryKind } from '../raft/types.ts';
import { encodeRecord } from './records.ts';
import { salvageLog } from './salvage.ts';

/** One record for each "term.index"; "x" is an unreadable record. */
const logOf = (text: string) =>
  text.split(' ').flatMap((data, at) => {
    if (data === 'x') return [];
    const [term, index] = data.split('.').map(Number) as [number, number];
    const record = encodeRecord({
      hardState: { term, vote: '', commit: 0 },
      entries: [{ term, index, kind: EntryKind.Normal, data }],
    });
    return [{ index: at + 1, data: record }];
  });
const textOf = (entries: Entry[]) => entries.map(({ data }) => data).join(' ');

test.each([
  ['stops at a gap', ['1.1 1.2 x 1.4'], 0, '1.1 1.2', '1.4'],
  ['fills gaps from other members', ['1.1 x 1.3 2.4', '1.1 1.2 x 2.4'], 0, '1.1 1.2 1.3 2.4', ''],
  ['ignores a gap that the snapshot covers', ['1.1 x 2.3'], 2, '2.3', ''],
  ['prefers a later term to a longer log', ['1.1 1.2 1.3', '1.1 2.2'], 0, '1.1 2.2', ''],
  ['does not join the branches of two leaders', ['1.1 1.2 x 2.3', '1.1 x 2.3'], 0, '1.1 1.2', '2.3'],
  ["skips a single member's lost vote record", ['1.1 x 2.2'], 0, '1.1 2.2', ''],
  ['recovers nothing without the snapshot', ['1.5 1.6'], 0, '', '1.5 1.6'],
])('salvage %s', (_, logs, index, retained, lost) => {
  const { entries, unreachable } = salvageLog(logs.map(logOf), { index, term: index && 1 });
  expect([textOf(entries), textOf(unreachable)]).toEqual([retained, lost]);
});
