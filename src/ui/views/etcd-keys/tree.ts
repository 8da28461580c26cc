// The visible rows of the prefix tree. etcd's keyspace is flat: a prefix is a range of the sorted keys, found by
// binary search.

import { lowerBound } from '../../../base/lib/key-index.ts';
import { prefixRangeEnd } from '../../../cluster/etcd-api.ts';
import type { KeyEntry } from './keyspace.ts';
import { printable } from './values.ts';

/** `path` is a key, a prefix, or for a page link the prefix that it pages. */
export type Row = { id: string; path: string; label: string; level: number } & (
  | { type: 'key'; entry: KeyEntry }
  | { type: 'prefix'; count: number; expanded: boolean }
  | { type: 'page'; page: number }
);

/** The page number of each expanded prefix. The root is ''. */
export type Expansion = ReadonlyMap<string, number>;

const pageSize = 100;

/** The end of the segment after `prefix`, or 0 if it is the last. A leading slash belongs to the first segment. */
const segmentEnd = (key: string, prefix: string) => key.indexOf('/', prefix.length || 1) + 1;

const rangeEnd = (entries: readonly KeyEntry[], prefix: string) =>
  prefix ? lowerBound(entries, prefixRangeEnd(prefix)) : entries.length;

/** The first entry of each child of a prefix. */
function childrenOf(entries: readonly KeyEntry[], prefix: string): KeyEntry[] {
  const children: KeyEntry[] = [];
  let at = lowerBound(entries, prefix);
  const end = rangeEnd(entries, prefix);
  while (at < end) {
    const entry = entries[at]!;
    children.push(entry);
    const length = segmentEnd(entry.key, prefix);
    at = length ? rangeEnd(entries, entry.key.slice(0, length)) : at + 1;
  }
  return children;
}

function keyRow(entry: KeyEntry, prefix: string, level: number): Row {
  const label = printable(entry.key.slice(prefix.length) || entry.key);
  return { type: 'key', id: `key ${entry.key}`, path: entry.key, label, level, entry };
}

function paged(
  children: readonly KeyEntry[],
  path: string,
  wanted: number,
  level: number,
  rowsOf: (entry: KeyEntry) => Row | Row[],
): Row[] {
  const page = Math.max(0, Math.min(wanted, Math.ceil(children.length / pageSize) - 1));
  const from = page * pageSize;
  const to = from + pageSize;
  const link = (name: string, target: number, count: number): Row[] => {
    if (count <= 0) return [];
    const label = `${name} page (${count.toLocaleString('en')} more)`;
    return [{ type: 'page', id: `${name} ${path}`, path, level, page: target, label }];
  };
  return [
    ...link('Previous', page - 1, from),
    ...children.slice(from, to).flatMap(rowsOf),
    ...link('Next', page + 1, children.length - to),
  ];
}

export function treeRows(entries: readonly KeyEntry[], expansion: Expansion, prefix = '', level = 1): Row[] {
  return paged(childrenOf(entries, prefix), prefix, expansion.get(prefix) ?? 0, level, (entry) => {
    const path = entry.key.slice(0, segmentEnd(entry.key, prefix));
    if (!path) return keyRow(entry, prefix, level);
    const expanded = expansion.has(path);
    const count = rangeEnd(entries, path) - lowerBound(entries, path);
    const label = printable(path.slice(prefix.length));
    const row: Row = { type: 'prefix', id: `prefix ${path}`, path, label, level, count, expanded };
    return expanded ? [row, ...treeRows(entries, expansion, path, level + 1)] : row;
  });
}

/** Whole keys, for search results. */
export const flatRows = (entries: readonly KeyEntry[], page: number): Row[] =>
  paged(entries, '', page, 1, (entry) => keyRow(entry, '', 1));

/** The prefixes and pages that make a key visible. */
export function expansionFor(entries: readonly KeyEntry[], key: string): Expansion {
  const expansion = new Map<string, number>();
  let prefix = '';
  do {
    const child = key.slice(0, segmentEnd(key, prefix));
    expansion.set(prefix, Math.floor(lowerBound(childrenOf(entries, prefix), child || key) / pageSize));
    prefix = child;
  } while (prefix);
  return expansion;
}

/** The most recently modified keys, newest first. */
export function latestWrites(entries: readonly KeyEntry[], count: number): KeyEntry[] {
  const latest: KeyEntry[] = [];
  for (const entry of entries) {
    if (entry.modRevision <= (latest[count - 1]?.modRevision ?? 0)) continue;
    const position = latest.findLastIndex(({ modRevision }) => modRevision > entry.modRevision) + 1;
    latest.splice(position, 0, entry);
    if (latest.length > count) latest.pop();
  }
  return latest;
}
