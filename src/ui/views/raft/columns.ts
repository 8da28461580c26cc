// Chooses the log indexes that fit the view. Lease renewals append an entry about every second, so the newest entries
// alone would push everything of interest out of sight. Skipped ranges become gaps.

import type { EntrySummary } from '../../../cluster/cluster.ts';
import { type Frame, progressOf, termAt } from './frame.ts';

/** One index, or a gap that stands for the indexes from `from` to `index`. */
export interface Column {
  index: number;
  from?: number;
}

export interface ColumnOptions {
  /** The available width, in entries. */
  room: number;
  /** Shows consecutive entries up to this index instead. */
  until?: number | undefined;
  summaryOf(index: number, term: number): EntrySummary | undefined;
  isSelected(entry: EntrySummary): boolean;
  inNamespace(namespace: string): boolean;
}

/** Relative to an entry. */
export const gapWidth = 0.4;
/** How many of the newest entries are searched for notable ones. */
export const searchDepth = 300;
/** How many of each member's oldest uncommitted entries have priority. */
const maxUncommitted = 8;

/** Up to `count` indexes that end at `last`, newest first. */
export const countDown = (last: number, count: number): number[] =>
  Array.from({ length: Math.max(0, Math.min(Math.floor(count), last)) }, (_, i) => last - i);

export function chooseColumns(frame: Frame, options: ColumnOptions): Column[] {
  // Replaced entries can lie beyond the end of every log.
  const last = Math.max(
    0,
    ...frame.members.flatMap(({ lastIndex, replaced }) => [lastIndex, replaced?.entries.at(-1)?.index ?? 0]),
  );
  const first = Math.min(...frame.members.map(({ terms }) => terms[0]?.index ?? Infinity));
  const { room, until } = options;
  const wanted = until ? countDown(Math.max(first, Math.min(until, last)), room) : byPriority(frame, last, options);
  const chosen: number[] = [];
  for (const index of new Set(wanted)) {
    if (index < first || index > last) continue;
    const columns = withGaps([...chosen, index], first, last);
    const width = columns.reduce((sum, { from }) => sum + (from ? gapWidth : 1), 0);
    if (chosen.length === 0 || width <= room) chosen.push(index);
  }
  return withGaps(chosen, first, last);
}

function byPriority(frame: Frame, last: number, options: ColumnOptions): number[] {
  const { members } = frame;
  const recent: EntrySummary[] = [];
  for (const index of countDown(last, searchDepth)) {
    const term = members.map((member) => termAt(member, index)).find(Boolean);
    const summary = term ? options.summaryOf(index, term) : undefined;
    if (summary) recent.push(summary);
  }

  const newest = (matches: (entry: EntrySummary) => boolean, count: number) =>
    recent
      .filter(matches)
      .slice(0, count)
      .map(({ index }) => index);
  const isNotable = ({ object, operation }: EntrySummary) => {
    if (!object) return !operation.startsWith('lease');
    if (['Lease', 'Event', 'Node'].includes(object.kind)) return false;
    return !object.namespace || options.inNamespace(object.namespace);
  };
  const contested = members.map(({ replaced, commit, lastIndex }) => {
    const replacedIndexes = replaced?.entries.map(({ index }) => index) ?? [];
    const count = Math.min(lastIndex - commit, maxUncommitted);
    const uncommitted = countDown(commit + count, count).reverse();
    return [...replacedIndexes, ...uncommitted];
  });

  return [
    last,
    ...contested.flatMap((indexes) => indexes.slice(0, 2)),
    ...newest(options.isSelected, 1),
    ...newest(({ isConfiguration }) => !!isConfiguration, 2),
    ...members.flatMap(({ commit, lastIndex, name }) => [commit, lastIndex, progressOf(frame, name)?.match ?? 0]),
    ...newest(isNotable, 1),
    ...contested.flat(),
    ...contested.map(([index = 0]) => index - 1),
    ...newest(isNotable, options.room),
    ...countDown(last, options.room),
  ];
}

function withGaps(indexes: number[], first: number, last: number): Column[] {
  const columns: Column[] = [];
  let from = first;
  for (const index of indexes.sort((a, b) => a - b)) {
    if (index > from) columns.push({ from, index: index - 1 });
    columns.push({ index });
    from = index + 1;
  }
  return from <= last ? [...columns, { from, index: last }] : columns;
}
