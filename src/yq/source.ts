// Reads a YAML file as yq does: which node owns a comment, and which of the merged keys wins.

import { Document, isAlias, isCollection, isMap, isNode, isPair, isScalar, isSeq, type Pair, visit } from 'yaml';
import { parseAllDocuments } from '../api/serializer/yaml-parser.ts';
import type { Notations } from './notation.ts';

export type Path = (string | number)[];

export interface Source {
  document: Document;
  value: unknown;
  /** The paths in `value` that come from an alias or a merge key, which `..` skips. */
  inherited: Path[];
  /** The path of each alias, and that of its anchor. */
  aliases: [Path, Path][];
  /** The maps with a merge key. `shadows` means that a merged key hides one of the map's own. */
  merges: { value: unknown; inherited: string[]; shadows: boolean }[];
  /** What yq may read differently. */
  uncertain: string[];
  /** The comments and separators that start the file. They stay there whatever is edited. */
  header: string;
  /** The file has nothing but a header. */
  isEmpty: boolean;
}

export const keyOf = ({ key }: Pair) => String(isScalar(key) ? key.value : key);
export const isMergeKey = ({ key }: Pair) => isScalar(key) && typeof key.value === 'symbol';
export const startsWith = (path: Path, prefix: Path) => prefix.every((key, i) => key === path[i]);
export const isInherited = ({ inherited }: Source, path: Path) => inherited.some((each) => startsWith(path, each));
const joinLines = (...lines: (string | null | undefined)[]) => lines.filter(Boolean).join('\n') || null;

/** Gives each comment on a line of its own to the entry below it, so that they move and are deleted together. */
function attachComments(document: Document, text: string): void {
  let pending: string | null | undefined;
  visit(document, {
    Node(position, node, ancestors) {
      const parent = ancestors.at(-1);
      if (pending) [node.commentBefore, pending] = [joinLines(pending, node.commentBefore), null];
      const key = position === 'value' && isPair(parent) && isScalar(parent.key) ? parent.key : undefined;
      const isBlock = isCollection(node) && !node.flow;
      const isBlank =
        key && (isCollection(node) ? node.items.length === 0 : isScalar(node) && node.value === null && !node.source);
      if (!isBlank && (!isBlock || isSeq(parent))) return;
      const lines = joinLines(node.commentBefore, isBlank ? node.comment : null)?.split('\n');
      if (!lines) return;
      const inline = key && /^[^\n]*#/.test(text.slice(key.range?.[1])) ? lines.shift() : undefined;
      if (key) (isBlank ? node : key).comment = inline ?? null;
      [node.commentBefore, pending] = [null, lines.join('\n')];
    },
  });
  document.comment = joinLines(pending, document.comment);
}

/** The last occurrence of a key wins, merged or not. When yq explodes a list of merged maps, it reads it backwards. */
function resolve(document: Document, explodes: boolean): Omit<Source, 'document' | 'header' | 'isEmpty'> {
  const anchors = new Map<string, [unknown, Path]>();
  const aliases: Source['aliases'] = [];
  const inherited: Path[] = [];
  const uncertain: string[] = [];
  const merges: Source['merges'] = [];
  function entriesOf(pairs: Pair[], path: Path): Map<string, unknown> {
    const entries = new Map<string, unknown>();
    const own = new Set<string>();
    for (const pair of pairs) {
      const key = isMergeKey(pair) ? '<<' : String(read(pair.key, path));
      const value = read(pair.value, [...path, key]);
      if (explodes && isMergeKey(pair) && (isSeq(pair.value) ? pair.value.items : [pair.value]).some(isMap))
        uncertain.push('expanding a map written directly after <<');
      const maps = isMergeKey(pair) ? [value].flat() : [new Map([[key, value]])];
      for (const map of explodes ? maps.reverse() : maps) {
        if (!(map instanceof Map)) throw new Error('can only use merge anchors with maps (!!map) or sequences (!!seq)');
        for (const [name, item] of map) {
          entries.set(name, item);
          own.delete(name);
        }
      }
      own.add(key);
    }
    const merged = [...entries.keys()].filter((key) => !own.has(key));
    for (const key of merged) inherited.push([...path, key]);
    if (pairs.some(isMergeKey))
      merges.push({ value: entries, inherited: merged, shadows: pairs.some((pair) => merged.includes(keyOf(pair))) });
    return entries;
  }
  function read(node: unknown, path: Path): unknown {
    if (isAlias(node)) {
      const [value, target] = anchors.get(node.source) ?? [];
      if (!target) throw new Error(`yaml: unknown anchor '${node.source}' referenced`);
      aliases.push([path, target]);
      if (value instanceof Map || Array.isArray(value)) for (const key of value.keys()) inherited.push([...path, key]);
      return value;
    }
    let value: unknown = isScalar(node) ? node.value : null;
    if (isMap(node)) value = entriesOf(node.items, path);
    if (isSeq(node)) value = node.items.map((item, i) => read(item, [...path, i]));
    if (isNode(node) && node.anchor) anchors.set(node.anchor, [value, path]);
    return value;
  }
  return { value: read(document.contents, []), inherited, aliases, merges, uncertain };
}

export function parseFile(content: string, file: string, notations: Notations, explodes = false): Source[] {
  const [header = ''] = /^(?:(?:---|[ \t]*#.*(?!.)|)[ \t\r]*(?:\n|$))*/.exec(content) ?? [];
  const text = header.replace(/[^\n]/g, '') + content.slice(header.length);
  const documents = parseAllDocuments(text, { merge: true, uniqueKeys: false, resolveKnownTags: false });
  const isEmpty = documents.length === 0;
  return (isEmpty ? [new Document()] : documents).map((document, index) => {
    const [error] = document.errors;
    if (error) {
      const line = text.slice(0, error.pos[0]).split('\n').length;
      throw new Error(`bad file '${file}': yaml: line ${line}: ${error.message.split(/ at line|\n/)[0]}`);
    }
    attachComments(document, text);
    notations.collect(document);
    return { document, ...resolve(document, explodes), header: index === 0 ? header : '', isEmpty };
  });
}
