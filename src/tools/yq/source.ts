// Reads a YAML file as yq does: which node owns a comment, and which of the merged keys wins.

import { Document, isAlias, isCollection, isMap, isNode, isPair, isScalar, isSeq, type Pair, visit } from 'yaml';
import { parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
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

/** Any number of separators, comments and blank lines. */
const fileHeader = /^(?:(?:---|[ \t]*#.*(?!.)|)[ \t\r]*(?:\n|$))*/;
const commentOnFirstLine = /^[^\n]*#/;

/** An empty collection, or a null that is written as nothing. */
function isEmptyNode(node: unknown): boolean {
  if (isCollection(node)) return node.items.length === 0;
  return isScalar(node) && node.value === null && !node.source;
}

/** Gives each comment on a line of its own to the entry below it, so that they move and are deleted together. */
function attachComments(document: Document, text: string): void {
  let pending: string | null | undefined;
  visit(document, {
    Node(position, node, ancestors) {
      const parent = ancestors.at(-1);
      if (pending) {
        node.commentBefore = joinLines(pending, node.commentBefore);
        pending = null;
      }

      const key = position === 'value' && isPair(parent) && isScalar(parent.key) ? parent.key : undefined;
      const isBlock = isCollection(node) && !node.flow;
      const isBlank = key !== undefined && isEmptyNode(node);
      if (!isBlank && (!isBlock || isSeq(parent))) return;
      const lines = joinLines(node.commentBefore, isBlank ? node.comment : null)?.split('\n');
      if (!lines) return;

      if (key) {
        // A comment on the key's own line stays there.
        const isInline = commentOnFirstLine.test(text.slice(key.range?.[1]));
        const inline = isInline ? lines.shift() : undefined;
        const owner = isBlank ? node : key;
        owner.comment = inline ?? null;
      }
      node.commentBefore = null;
      pending = lines.join('\n');
    },
  });
  document.comment = joinLines(pending, document.comment);
}

/** The last occurrence of a key wins, merged or not. When yq explodes a list of merged maps, it reads it backwards. */
function resolve(document: Document, explodes: boolean): Omit<Source, 'document' | 'header' | 'isEmpty'> {
  const anchors = new Map<string, { value: unknown; path: Path }>();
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
      if (!isMergeKey(pair)) {
        entries.set(key, value);
        own.add(key);
        continue;
      }

      const nodes = isSeq(pair.value) ? pair.value.items : [pair.value];
      if (explodes && nodes.some(isMap)) uncertain.push('expanding a map written directly after <<');
      const maps = [value].flat();
      if (explodes) maps.reverse();
      for (const map of maps) {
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
    if (pairs.some(isMergeKey)) {
      const mergedKeys = new Set(merged);
      const shadows = pairs.some((pair) => mergedKeys.has(keyOf(pair)));
      merges.push({ value: entries, inherited: merged, shadows });
    }
    return entries;
  }

  function read(node: unknown, path: Path): unknown {
    if (isAlias(node)) {
      const anchor = anchors.get(node.source);
      if (!anchor) throw new Error(`yaml: unknown anchor '${node.source}' referenced`);
      aliases.push([path, anchor.path]);
      const { value } = anchor;
      if (value instanceof Map || Array.isArray(value)) {
        for (const key of value.keys()) inherited.push([...path, key]);
      }
      return value;
    }
    let value: unknown = isScalar(node) ? node.value : null;
    if (isMap(node)) value = entriesOf(node.items, path);
    if (isSeq(node)) value = node.items.map((item, i) => read(item, [...path, i]));
    if (isNode(node) && node.anchor) anchors.set(node.anchor, { value, path });
    return value;
  }
  return { value: read(document.contents, []), inherited, aliases, merges, uncertain };
}

export function parseFile(content: string, file: string, notations: Notations, explodes = false): Source[] {
  const [header = ''] = fileHeader.exec(content) ?? [];
  // The header's line breaks stay, so that errors have the right line numbers.
  const text = header.replace(/[^\n]/g, '') + content.slice(header.length);
  const documents = parseAllDocuments(text, { merge: true, uniqueKeys: false, resolveKnownTags: false });
  const isEmpty = documents.length === 0;
  return (isEmpty ? [new Document()] : documents).map((document, index) => {
    const [error] = document.errors;
    if (error) {
      const line = text.slice(0, error.pos[0]).split('\n').length;
      const [problem] = error.message.split(/ at line|\n/);
      throw new Error(`bad file '${file}': yaml: line ${line}: ${problem}`);
    }
    attachComments(document, text);
    notations.collect(document);
    return { document, ...resolve(document, explodes), header: index === 0 ? header : '', isEmpty };
  });
}
