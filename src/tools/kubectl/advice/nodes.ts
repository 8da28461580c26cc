// Helpers for YAML nodes and their source ranges.

import { isMap, type Pair, type Scalar, type YAMLMap, type Node as YamlNode } from 'yaml';
import type { Edit } from './finding.ts';

export type Entry = Pair<YamlNode, YamlNode | null>;

export const rangeOf = (node: unknown): [number, number] => {
  const range = (node as { range?: [number, number, number] } | null | undefined)?.range;
  return range ? [range[0], range[1]] : [0, 0];
};
export const keyOf = (pair: Entry): string => String((pair.key as Scalar | null)?.value ?? '');
export const pairsOf = (map: YAMLMap): Entry[] => map.items as Entry[];
export const fieldOf = (map: unknown, name: string): YamlNode | null | undefined =>
  isMap(map) ? pairsOf(map).find((pair) => keyOf(pair) === name)?.value : undefined;

/** The zero-based column of an offset. */
export const columnOf = (text: string, offset: number): number => offset - (text.lastIndexOf('\n', offset - 1) + 1);

/** Inserts a field before the key `before`, or else first. `lines` is its unindented block form. */
export function insertion(text: string, map: YAMLMap, lines: string[], flow: string, before?: string): Edit[] {
  const pairs = pairsOf(map);
  const next = pairs.find((pair) => keyOf(pair) === before) ?? pairs[0];
  if (!next) return [];
  const [start] = rangeOf(next.key);
  if (map.flow) return [{ start, end: start, text: `${flow}, ` }];
  const indent = ' '.repeat(columnOf(text, start));
  const block = lines.join(`\n${indent}`);
  return [{ start, end: start, text: `${block}\n${indent}` }];
}
