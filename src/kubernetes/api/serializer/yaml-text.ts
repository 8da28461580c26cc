// Reads YAML as kubectl and the API server do (YAML 1.1 booleans and octal numbers, merge keys; no timestamps, no
// base-60 numbers), with limits against documents that grow when their aliases are expanded.

import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Tags,
  visit,
  type YAMLMap,
} from 'yaml';
import { bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { parseAllDocuments } from './yaml-parser.ts';

/** Message starts with "yaml: " as upstream's does. */
export class YamlError extends Error {}

function readInteger(text: string): number {
  const negative = text.startsWith('-');
  const digits = text.replace(/^[-+]/, '').replaceAll('_', '').toLowerCase();
  const isOctal = /^0[0-7]+$/.test(digits);
  const value = isOctal ? Number.parseInt(digits, 8) : Number(digits);
  return negative ? -value : value;
}

const differingTags = /(timestamp|binary|omap|pairs|set|int|float)$/;

function isSameInGo(tag: Tags[number]): boolean {
  if (typeof tag === 'string') return true;
  const isNonFiniteFloat = tag.test?.test('.nan');
  return isNonFiniteFloat || !differingTags.test(tag.tag);
}

/** Numbers as go-yaml reads them, and nothing else that YAML 1.1 would: timestamps and base-60 numbers stay strings. */
const goYamlTags = (tags: Tags): Tags => [
  ...tags.filter(isSameInGo),
  {
    tag: 'tag:yaml.org,2002:int',
    default: true,
    test: /^[-+]?(0[xX][0-9a-fA-F_]+|0[bB][01_]+|0[oO][0-7_]+|0[0-7_]*|[1-9][0-9_]*)$/,
    resolve: readInteger,
  },
  {
    tag: 'tag:yaml.org,2002:float',
    default: true,
    test: /^[-+]?(\.[0-9][0-9_]*|[0-9][0-9_]*(\.[0-9_]*)?)([eE][-+]?[0-9]+)?$/,
    resolve: (text: string) => Number(text.replaceAll('_', '')),
  },
  {
    tag: 'tag:yaml.org,2002:binary',
    resolve: (text: string) => new TextDecoder().decode(bytesOfBase64(text.replace(/\s/g, ''))),
  },
];

/** The last of duplicate keys wins. */
export const goYamlOptions = {
  version: '1.1',
  merge: true,
  customTags: goYamlTags,
  uniqueKeys: false,
  logLevel: 'error',
} as const;

export interface YamlDocument {
  value: unknown;
  /** Messages of upstream's strict YAML decoder: `line 3: key "replicas" already set in map`. */
  duplicates: string[];
  /** First line of the document in the text, from 1. */
  line: number;
}

function duplicateKeys(document: Document, lines: LineCounter): string[] {
  const out: string[] = [];
  visit(document, {
    Map(_key, map) {
      if (!isMap(map)) return;
      const seen = new Set<unknown>();
      for (const pair of map.items) {
        if (!isPair(pair) || !isScalar(pair.key)) continue;
        const key = pair.key.value;
        if (key === '<<') continue;
        if (seen.has(key)) {
          const { line } = lines.linePos(pair.key.range?.[0] ?? 0);
          out.push(`line ${line}: key ${JSON.stringify(String(key))} already set in map`);
        }
        seen.add(key);
      }
    },
  });
  return out;
}

function jsonKey(key: unknown): string {
  if (typeof key === 'object' && key !== null) throw new YamlError(`yaml: invalid map key: ${JSON.stringify(key)}`);
  return String(key);
}

function mergedEntries(value: unknown): [string, unknown][] {
  const maps = [value].flat();
  if (!maps.every(isObject)) throw new YamlError('yaml: map merge requires map or sequence of maps as the value');
  return maps.reverse().flatMap(Object.entries);
}

/**
 * The JSON value of a document without errors. Aliases become copies. In go-yaml v2, `<<` overrides the keys before it;
 * `ownKeysWin` selects the standard behaviour of v3. Throws a YamlError.
 */
export function jsonOfDocument(document: Document, { ownKeysWin = false } = {}): unknown {
  const anchors = new Map<string, unknown>();
  const convertMap = ({ items }: YAMLMap) => {
    const defaults: [string, unknown][] = [];
    const entries: [string, unknown][] = [];
    for (const { key, value } of items) {
      const isMerge = isScalar(key) && key.type === 'PLAIN' && key.source === '<<';
      if (isMerge) {
        const target = ownKeysWin ? defaults : entries;
        for (const entry of mergedEntries(convert(value))) target.push(entry);
      } else {
        entries.push([jsonKey(convert(key)), convert(value)]);
      }
    }
    return Object.fromEntries([...defaults, ...entries]);
  };
  const convert = (node: unknown): unknown => {
    if (!isNode(node)) return null;
    if (isAlias(node)) return structuredClone(anchors.get(node.source));
    let value: unknown;
    if (isMap(node)) value = convertMap(node);
    else if (isSeq(node)) value = node.items.map(convert);
    else value = node.value;
    if (typeof value === 'number' && !Number.isFinite(value)) throw new YamlError(`json: unsupported value: ${value}`);
    if (node.anchor) anchors.set(node.anchor, value);
    return value;
  };
  return convert(document.contents);
}

/** Every document of a text; empty ones (nothing between two separators) are left out. Throws a YamlError. */
export function parseYaml(text: string): YamlDocument[] {
  const out: YamlDocument[] = [];
  const lines = new LineCounter();
  lines.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
  for (const document of parseAllDocuments(text, goYamlOptions)) {
    const error = document.errors[0];
    if (error?.code === 'RESOURCE_EXHAUSTION') throw new YamlError(`yaml: ${error.message}`);
    if (error) {
      const { line } = lines.linePos(error.pos[0]);
      const [summary] = error.message.split('\n');
      throw new YamlError(`yaml: line ${line}: ${summary}`);
    }
    const value = jsonOfDocument(document);
    if (value === null) continue;
    out.push({
      value,
      duplicates: duplicateKeys(document, lines),
      line: lines.linePos(document.range?.[0] ?? 0).line,
    });
  }
  return out;
}
