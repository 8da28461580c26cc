// Prints a result as YAML by patching the nodes that it came from, which keeps comments, quoting, anchors and number
// formats.

import {
  Document,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  Pair,
  Scalar,
  visit,
  YAMLMap,
  YAMLSeq,
} from 'yaml';
import { pushTo } from '../../base/lib/maps.ts';
import type { Effect } from './expression.ts';
import { childOf, toJson } from './json.ts';
import { dependsOnQuotes, type Notations, numeralTags } from './notation.ts';
import { unsupported } from './prelude.ts';
import { isInherited, isMergeKey, keyOf, type Path, type Source } from './source.ts';

/** The nodes that an expression copies, by their value as JSON, and the map entries in them, by `entryId`. */
type Copies = Map<string, (Node | Pair)[]>;

export interface YamlStyle {
  indent: number;
  unwrapScalars: boolean;
  resetStyle: boolean;
  stripComments: boolean;
  explode: boolean;
  notations: Notations;
  /** The operators in the expression. */
  used: Set<string>;
  copies: Copies;
  /** Effects on parts of the result, by their path in it. */
  parts: [Effect, Path][];
}

/** A single line that starts with a YAML indicator, or seems to have a key or a comment. */
const looksLikeSyntax = /^(?=.*$)([!&*{[@%#|>]|.*(: | #))/;

/** If several nodes have the same value, each call takes the next one, and the last is reused. */
function takeCopy(id: string, { copies }: YamlStyle): Node | Pair | undefined {
  const nodes = copies.get(id) ?? [];
  return nodes.length > 1 ? nodes.shift() : nodes[0];
}

function create(value: unknown, style: YamlStyle): Node {
  const copy = style.copies.size > 0 ? takeCopy(toJson(value), style) : undefined;
  if (isNode(copy)) return patch(copy.clone(), value, value, { ...style, copies: new Map() });
  if (value instanceof Map) return patch(new YAMLMap(), new Map(), value, style);
  if (Array.isArray(value)) return patch(new YAMLSeq(), [], value, style);
  const scalar = new Scalar(value);
  if (style.notations.needsQuotes(value)) scalar.type = Scalar.QUOTE_DOUBLE;
  else if (typeof value === 'string' && looksLikeSyntax.test(value)) scalar.type = Scalar.QUOTE_SINGLE;
  return scalar;
}

const entryId = (key: string, value: unknown) => `${toJson(key)}:${toJson(value)}`;

function createPair(key: string, value: unknown, isAssigned: boolean, style: YamlStyle): Pair {
  const copy = style.copies.size > 0 ? takeCopy(entryId(key, value), style) : undefined;
  if (isPair(copy)) {
    const pair: Pair = copy.clone();
    // A merge builds maps entry by entry.
    if (style.used.has('merge') && isMap(pair.value)) pair.value.flow = false;
    return new Pair(pair.key, patch(pair.value, value, value, style));
  }
  const node = create(value, style);
  if (isAssigned) delete node.anchor;
  return new Pair(new Scalar(key), node);
}

/** Maps count as similar if their first entries, such as `name: web`, are equal. */
function firstEntryOf(item: unknown): string | undefined {
  return item instanceof Map ? toJson([...item][0]) : undefined;
}

/**
 * Pairs each new item with an equal old one, or else with a similar or the next unclaimed one. Returns the old
 * indexes by the new ones.
 */
function matchItems(before: unknown[], after: unknown[], { copies }: YamlStyle): Map<number, number> {
  const unclaimed: (string | undefined)[] = before.map((item) => toJson(item));
  const firstEntries = before.map(firstEntryOf);

  const findEqual = (item: unknown) => unclaimed.indexOf(toJson(item));
  const findSimilar = (item: unknown) => {
    const wanted = firstEntryOf(item);
    return wanted ? firstEntries.findIndex((entry, at) => entry === wanted && unclaimed[at]) : -1;
  };
  const findNext = (item: unknown) => (copies.has(toJson(item)) ? -1 : unclaimed.findIndex(Boolean));

  const matches = new Map<number, number>();
  for (const find of [findEqual, findSimilar, findNext]) {
    for (const [index, item] of after.entries()) {
      if (matches.has(index)) continue;
      const oldIndex = find(item);
      if (oldIndex === -1) continue;
      matches.set(index, oldIndex);
      unclaimed[oldIndex] = undefined;
    }
  }
  return matches;
}

function patchSequence(node: YAMLSeq, before: unknown[], after: unknown[], style: YamlStyle): Node {
  const oldNodes = node.items;
  const matches = matchItems(before, after, style);
  node.items = after.map((item, index) => {
    const oldIndex = matches.get(index);
    if (oldIndex === undefined) return create(item, style);
    return patch(oldNodes[oldIndex], before[oldIndex], item, style);
  });

  // An appended string takes the quotes of the item before it.
  const last = oldNodes.at(-1);
  if (style.used.has('appendString') && isScalar(last) && last.type?.startsWith('QUOTE')) {
    for (const item of node.items.slice(before.length)) {
      if (isScalar(item) && typeof item.value === 'string') item.type = last.type;
    }
  }
  return node;
}

/** A key that with_entries renamed keeps the comments of the key that was at its position. */
function copyKeyComments(oldPairs: Pair[], newPairs: Pair[]): void {
  for (const [index, { key }] of newPairs.entries()) {
    const oldKey = oldPairs[index]!.key;
    if (!isNode(key) || !isNode(oldKey) || key.range) continue;
    key.commentBefore = oldKey.commentBefore ?? null;
    key.comment = oldKey.comment ?? null;
  }
}

function patchMap(node: YAMLMap, before: Map<string, unknown>, after: Map<string, unknown>, style: YamlStyle): Node {
  const oldPairs = new Map(node.items.map((pair) => [keyOf(pair), pair]));
  const keepsMergeKeys = !style.explode && node.items.some(isMergeKey);
  // Merging changes the order of the keys, and their position relative to a merge key decides which value wins.
  const keys = keepsMergeKeys ? new Set([...oldPairs.keys(), ...after.keys()]) : after.keys();

  const items: Pair[] = [];
  for (const key of keys) {
    if (!after.has(key)) continue;
    const value = after.get(key);
    const pair = oldPairs.get(key);
    if (pair) {
      items.push(new Pair(pair.key, patch(pair.value, before.get(key), value, style)));
      continue;
    }
    const staysInherited = !style.explode && before.has(key) && toJson(before.get(key)) === toJson(value);
    if (!staysInherited) items.push(createPair(key, value, Boolean(node.range), style));
  }
  if (style.used.has('withentries') && items.length === node.items.length) copyKeyComments(node.items, items);

  if (keepsMergeKeys) {
    const retained = node.items.filter((pair) => isMergeKey(pair) || after.has(keyOf(pair)));
    for (const [index, pair] of retained.entries()) {
      if (isMergeKey(pair)) items.splice(index, 0, pair);
    }
  }
  node.items = items;
  return node;
}

/** A new node for `value`, with the comments, anchor and quotes of the old one. */
function replace(node: Node, value: unknown, style: YamlStyle): Node {
  if (node.tag?.startsWith('!')) throw new Error(`changing a value with the tag ${node.tag} ${unsupported}`);
  const { comment, commentBefore, anchor } = node;
  const created = create(value, style);
  Object.assign(created, { comment: created.comment ?? comment, commentBefore, anchor });

  const keepsQuotes = isScalar(node) && typeof value === 'string' && node.type !== Scalar.PLAIN;
  if (keepsQuotes) Object.assign(created, { type: node.type });
  return created;
}

/** Changes `node`, whose value is `before`, to have the value `after`. */
function patch(node: unknown, before: unknown, after: unknown, style: YamlStyle): Node {
  if (!isNode(node)) return create(after, style);
  if (style.explode) {
    delete node.anchor;
    // Any other node may contain aliases, even if its value is unchanged.
    if (isScalar(node) && toJson(node.value) === toJson(after)) return node;
  } else if (toJson(before) === toJson(after)) {
    return node;
  }

  if (isCollection(node) && node.items.length === 0) node.flow = false;
  if (isSeq(node) && Array.isArray(before) && Array.isArray(after)) return patchSequence(node, before, after, style);
  if (isMap(node) && before instanceof Map && after instanceof Map) return patchMap(node, before, after, style);
  return replace(node, after, style);
}

function childNode(node: unknown, key: string | number): unknown {
  if (isMap(node)) return node.items.findLast((pair) => keyOf(pair) === key)?.value;
  return isSeq(node) ? childOf(node.items, key) : undefined;
}

function locate(source: Source, path: Path) {
  const { document, value } = source;
  const node = isInherited(source, path) ? undefined : path.reduce<unknown>(childNode, document.contents);
  return { node: isNode(node) ? (node.clone() as Node) : undefined, before: path.reduce(childOf, value) };
}

/** Adds the node at `path` to `style.copies`, with the parts of it that a merge or concatenation copies. */
export function addCopies(source: Source, path: Path, style: YamlStyle): void {
  function add(node: unknown, value: unknown, { isWhole }: { isWhole: boolean }): void {
    if (isWhole && isNode(node) && !dependsOnQuotes(value)) pushTo(style.copies, toJson(value), node);
    if (isSeq(node)) {
      for (const [i, item] of node.items.entries()) add(item, childOf(value, i), { isWhole: true });
    }
    if (!isMap(node) || node.items.some(isMergeKey)) return;
    for (const pair of node.items) {
      const child = childOf(value, keyOf(pair));
      if (!dependsOnQuotes(child)) pushTo(style.copies, entryId(keyOf(pair), child), pair);
      add(pair.value, child, { isWhole: false });
    }
  }
  const { node, before } = locate(source, path);
  if (node) add(patch(node, before, before, { ...style, copies: new Map() }), before, { isWhole: true });
}

function restyle(node: Node, { stripComments, resetStyle }: Partial<YamlStyle>): void {
  visit(node, {
    Node(_, each) {
      each.spaceBefore = false;
      if (stripComments) {
        each.comment = null;
        each.commentBefore = null;
      }
      if (resetStyle && isCollection(each)) each.flow = false;
      if (isCollection(each) && each.items.length === 0) each.flow = true;
      if (resetStyle && isScalar(each) && !dependsOnQuotes(each.value)) delete each.type;
    },
    Pair(_, { key, value }) {
      // The comment after "key:" belongs after a value that is now on the same line.
      if (!isNode(key) || !key.comment || !isNode(value) || (isCollection(value) && value.items.length > 0)) return;
      value.comment = key.comment;
      key.comment = null;
    },
  });
}

function restyleParts(contents: Node, value: unknown, style: YamlStyle): void {
  for (const [effect, at] of style.parts) {
    const part = at.reduce<unknown>(childNode, contents);
    const partValue = at.reduce(childOf, value);
    if (!isNode(part)) continue;
    restyle(part, { stripComments: effect === 'comments', resetStyle: effect === 'style' });
    const exploded = effect === 'explode' ? patch(part, partValue, partValue, { ...style, explode: true }) : part;
    if (exploded !== part) visit(contents, { Node: (_, each) => (each === part ? exploded : undefined) });
  }
}

/** `path` is where in `source` the value came from, if that is known. The file's header is not included. */
export function toYaml(value: unknown, source: Source, path: Path | null, style: YamlStyle): string {
  const { node, before } = (path && locate(source, path)) ?? {};
  const isRoot = path?.length === 0;
  if (typeof value === 'string' && style.unwrapScalars) return `${value}\n`;
  if (isRoot && value === null && source.isEmpty) return source.header.endsWith('\n') ? '' : '\n';

  const contents = patch(node, before, value, style);
  if (isScalar(contents) && style.unwrapScalars) return `${contents.source ?? value}\n`;

  const output = new Document(null, { merge: true });
  output.contents = contents;
  if (isRoot && !style.stripComments) output.commentBefore = source.document.commentBefore;
  restyleParts(contents, value, style);
  restyle(contents, style);

  output.schema.tags = [...numeralTags, ...output.schema.tags];
  const text = output.toString({
    indent: Math.max(2, style.indent),
    lineWidth: 0,
    doubleQuotedMinMultiLineLength: Number.POSITIVE_INFINITY,
    flowCollectionPadding: false,
    verifyAliasOrder: false,
  });
  const { comment } = source.document;
  if (!isRoot || style.stripComments || !comment) return text;
  const footer = comment.replace(/^(?=.)/gm, '#');
  return `${text}${footer}\n`;
}
