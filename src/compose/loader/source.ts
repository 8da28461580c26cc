// One Compose file: its YAML, the lines of its keys, and how it overrides the files before it.

import { isAlias, isMap, isNode, isScalar, isSeq, visit } from 'yaml';
import { parseAllDocuments } from '../../api/serializer/yaml-parser.ts';
import { goYamlOptions, jsonOfDocument } from '../../api/serializer/yaml-text.ts';
import { isObject } from '../../lib/is-object.ts';
import { mapValues, type Path } from './rules.ts';

export function parseSource(file: string, text: string) {
  const [document] = parseAllDocuments(text, { ...goYamlOptions, uniqueKeys: true });
  const [error] = document?.errors ?? [];
  const anchors = new Map<string, unknown>();
  visit(document ?? null, (_, node) => {
    if (isNode(node) && node.anchor) anchors.set(node.anchor, node);
    // Compose reads yes, no, on and off as strings.
    if (isScalar(node) && typeof node.value === 'boolean' && !/^[tf]/i.test(`${node.source}`)) node.value = node.source;
  });
  const resolved = (node: unknown) => (isAlias(node) ? anchors.get(node.source) : node);
  const pair = (map: unknown, name: unknown) =>
    isMap(map) ? map.items.find(({ key }) => isScalar(key) && key.source === name) : undefined;

  /** Follows aliases, and one level of merge keys: all levels could take exponential time. */
  function child(parent: unknown, step: string | number): { key: unknown; value: unknown } | undefined {
    const node = resolved(parent);
    if (isSeq(node)) return { key: node.items[Number(step)], value: node.items[Number(step)] };
    const merged = pair(node, '<<')?.value;
    return [node, ...(isSeq(merged) ? merged.items : [merged])].map((each) => pair(resolved(each), step)).find(Boolean);
  }

  /** A key or item, or else its nearest ancestor. `depth` counts the steps that exist. */
  function find(path: Path, node: unknown = document?.contents, offset = error?.pos[0] ?? 0, depth = 0) {
    const { key, value } = (depth < path.length && child(node, path[depth]!)) || {};
    if (isNode(key)) return find(path, value, key.range?.[0], depth + 1);
    const tag = depth === path.length && isNode(node) ? node.tag : undefined;
    return { depth, tag, place: () => ({ file, line: text.slice(0, offset).split('\n').length }) };
  }

  function merge(base: unknown, own: unknown, path: Path = []): unknown {
    const tag = base === undefined ? undefined : find(path).tag;
    if (tag === '!reset' || tag === '!override') return tag === '!reset' ? undefined : own;
    const key = String(path.at(-1));
    if (isObject(own) && isObject(base)) {
      return { ...base, ...mapValues(own, (value, name) => merge(base[name], value, [...path, name])) };
    }
    if (!Array.isArray(own) || !Array.isArray(base) || /^(command|entrypoint|test)$/.test(key)) {
      return own === null && isObject(base) ? base : own;
    }
    // Mounts with the same target replace each other.
    const identity = (item: { target?: string }) => (key !== 'ports' && item?.target) || JSON.stringify(item);
    return [...new Map([...base, ...own].map((item) => [identity(item), item])).values()];
  }

  const value = (document && !error && jsonOfDocument(document, { ownKeysWin: true })) || {};
  return { value, error, find, merge };
}
