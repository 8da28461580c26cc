// Parses the YAML of one Compose file, and finds the lines and tags of its keys.

import { isAlias, isMap, isNode, isScalar, isSeq, type Scalar, visit } from 'yaml';
import { parseAllDocuments } from '../../api/serializer/yaml-parser.ts';
import { goYamlOptions, jsonOfDocument } from '../../api/serializer/yaml-text.ts';
import type { Path } from './rules.ts';

export interface Place {
  file: string;
  line: number;
}

interface Match {
  /** How many steps of the path exist. */
  depth: number;
  /** The value's YAML tag, such as !reset, if the whole path exists. */
  tag: string | undefined;
  place(): Place;
}

export interface Source {
  value: unknown;
  /** The first syntax error. */
  error: Error | undefined;
  /** Finds a key or an item, or else its nearest ancestor. */
  find(path: Path): Match;
}

/** A pair of a mapping, or an item of a sequence, which serves as its own key. */
interface Entry {
  key: unknown;
  value: unknown;
}

function findPair(node: unknown, name: string | number): Entry | undefined {
  if (!isMap(node)) return undefined;
  return node.items.find(({ key }) => isScalar(key) && key.source === name);
}

/** Follows aliases, and one level of merge keys: all levels could take exponential time. */
function findChild(parent: unknown, step: string | number, anchors: Map<string, unknown>): Entry | undefined {
  const resolve = (node: unknown) => (isAlias(node) ? anchors.get(node.source) : node);
  const node = resolve(parent);
  if (isSeq(node)) {
    const item = node.items[Number(step)];
    return { key: item, value: item };
  }

  const merged = findPair(node, '<<')?.value;
  const mergedMaps = isSeq(merged) ? merged.items : [merged];
  for (const map of [node, ...mergedMaps]) {
    const pair = findPair(resolve(map), step);
    if (pair) return pair;
  }
  return undefined;
}

/** A boolean that is not spelled true or false, such as yes, no, on and off. */
function isLegacyBoolean({ value, source = '' }: Scalar): boolean {
  return typeof value === 'boolean' && !/^[tf]/i.test(source);
}

export function parseSource(file: string, text: string): Source {
  const [document] = parseAllDocuments(text, { ...goYamlOptions, uniqueKeys: true });
  const error = document?.errors[0];
  const defaultOffset = error?.pos[0] ?? 0;

  const anchors = new Map<string, unknown>();
  visit(document ?? null, (_, node) => {
    if (isNode(node) && node.anchor) anchors.set(node.anchor, node);
    // Compose reads these as strings.
    if (isScalar(node) && isLegacyBoolean(node)) node.value = node.source;
  });

  function find(path: Path): Match {
    let node: unknown = document?.contents;
    let offset = defaultOffset;
    let depth = 0;
    for (const step of path) {
      const child = findChild(node, step, anchors);
      if (!child || !isNode(child.key)) break;
      node = child.value;
      offset = child.key.range?.[0] ?? defaultOffset;
      depth++;
    }
    return {
      depth,
      tag: depth === path.length && isNode(node) ? node.tag : undefined,
      place: () => ({ file, line: text.slice(0, offset).split('\n').length }),
    };
  }

  if (!document || error) return { value: {}, error, find };
  return { value: jsonOfDocument(document, { ownKeysWin: true }) || {}, error, find };
}
