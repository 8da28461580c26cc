// Converts between YAML documents and jq's JSON. Results are printed by patching the nodes that they came from, which
// keeps comments, quoting, anchors and number formats. Objects are Maps, so that keys such as "80" keep their order.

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
import type { Effect } from './expression.ts';
import { dependsOnQuotes, type Notations, Numeral, numeralTags } from './notation.ts';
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

/** With an `indent`, even 0, this is output for the user. Without one, it is input for jq. */
export function toJson(value: unknown, indent?: number, margin = '\n'): string {
  if (value instanceof Numeral) return indent === undefined ? value.literal : value.json;
  const inner = indent ? margin + ' '.repeat(indent) : '';
  const join = (items: string[]) => (items.length > 0 ? inner + items.join(`,${inner}`) + (indent ? margin : '') : '');
  if (Array.isArray(value)) return `[${join(value.map((item) => toJson(item, indent, inner)))}]`;
  if (value?.constructor === Object) return toJson(new Map(Object.entries(value)), indent, margin);
  if (!(value instanceof Map)) return JSON.stringify(value ?? null);
  const colon = indent ? ': ' : ':';
  return `{${join([...value].map(([key, item]) => JSON.stringify(`${key}`) + colon + toJson(item, indent, inner)))}}`;
}

/** Parses compact JSON. A prefix keeps JSON.parse from sorting keys and from rounding numbers. */
export function fromJson(text: string, notations: Notations): unknown {
  const prefixed = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|(-?\d[\w.+-]*)/g, (token, number) =>
    number ? `"#${number}"` : `"_${token.slice(1)}`,
  );
  return JSON.parse(prefixed, (_, value) => {
    if (typeof value === 'string') return value[0] === '#' ? notations.decode(value.slice(1)) : value.slice(1);
    if (value?.constructor !== Object) return value;
    return new Map(Object.entries(value).map(([key, item]) => [key.slice(1), item]));
  });
}

export const childOf = (value: unknown, key: string | number) =>
  value instanceof Map ? value.get(key) : Array.isArray(value) ? value.at(Number(key)) : undefined;

/** Equal values take their nodes in turn. */
function takeCopy(id: string, { copies }: YamlStyle): Node | Pair | undefined {
  const nodes = copies.get(id) ?? [];
  return nodes.length > 1 ? nodes.shift() : nodes[0];
}

function create(value: unknown, style: YamlStyle): Node {
  const copy = style.copies.size > 0 && takeCopy(toJson(value), style);
  if (isNode(copy)) return patch(copy.clone(), value, value, { ...style, copies: new Map() });
  if (value instanceof Map) return patch(new YAMLMap(), new Map(), value, style);
  if (Array.isArray(value)) return patch(new YAMLSeq(), [], value, style);
  const scalar = new Scalar(value);
  if (style.notations.needsQuotes(value)) scalar.type = Scalar.QUOTE_DOUBLE;
  else if (typeof value === 'string' && /^(?=.*$)([!&*{[@%#|>]|.*(: | #))/.test(value))
    scalar.type = Scalar.QUOTE_SINGLE;
  return scalar;
}

const entryId = (key: string, value: unknown) => `${toJson(key)}:${toJson(value)}`;

function createPair(key: string, value: unknown, isAssigned: boolean, style: YamlStyle): Pair {
  const copy = style.copies.size > 0 && takeCopy(entryId(key, value), style);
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

/** Pairs each new item with an equal old one, or else with a similar or the next unclaimed one. */
function patchItems(nodes: unknown[], before: unknown[], after: unknown[], style: YamlStyle): Node[] {
  const unclaimed: (string | undefined)[] = before.map((item) => toJson(item));
  const claim = (at: number) => {
    if (at >= 0) unclaimed[at] = undefined;
    return at;
  };
  const firstEntry = (item: unknown) => item instanceof Map && toJson([...item][0]);
  const names = before.map(firstEntry);
  const similar = (name: string | false) => (name ? names.findIndex((each, at) => each === name && unclaimed[at]) : -1);
  return after
    .map((item) => claim(unclaimed.indexOf(toJson(item))))
    .map((at, i) => (at < 0 ? claim(similar(firstEntry(after[i]))) : at))
    .map((at, i) => (at < 0 && !style.copies.has(toJson(after[i])) ? claim(unclaimed.findIndex(Boolean)) : at))
    .map((at, i) => patch(nodes[at], before[at], after[i], style));
}

/** Changes `node`, whose value is `before`, to have the value `after`. */
function patch(node: unknown, before: unknown, after: unknown, style: YamlStyle): Node {
  if (!isNode(node)) return create(after, style);
  const { explode } = style;
  if (explode) delete node.anchor;
  if ((!explode || isScalar(node)) && toJson(explode && isScalar(node) ? node.value : before) === toJson(after))
    return node;
  if (isCollection(node) && node.items.length === 0) node.flow = false;
  if (isSeq(node) && Array.isArray(before) && Array.isArray(after)) {
    const last = node.items.at(-1);
    node.items = patchItems(node.items, before, after, style);
    if (style.used.has('appendString') && isScalar(last) && last.type?.startsWith('QUOTE'))
      for (const item of node.items.slice(before.length))
        if (isScalar(item) && typeof item.value === 'string') item.type = last.type;
    return node;
  }
  if (isMap(node) && before instanceof Map && after instanceof Map) {
    const pairs = new Map(node.items.map((pair) => [keyOf(pair), pair]));
    const merges = explode ? [] : [...node.items.entries()].filter(([, pair]) => isMergeKey(pair));
    const retainedBefore = (at: number) =>
      node.items.slice(0, at).filter((pair) => isMergeKey(pair) || after.has(keyOf(pair)));
    const items: Pair[] = [];
    // Merging changes the order of the keys, and their position relative to a merge key decides which value wins.
    for (const key of new Set([...(merges.length > 0 ? pairs.keys() : []), ...after.keys()])) {
      if (!after.has(key)) continue;
      const [pair, value] = [pairs.get(key), after.get(key)];
      if (pair) items.push(new Pair(pair.key, patch(pair.value, before.get(key), value, style)));
      else if (explode || !before.has(key) || toJson(before.get(key)) !== toJson(value))
        items.push(createPair(key, value, Boolean(node.range), style));
    }
    if (style.used.has('withentries') && items.length === node.items.length)
      for (const [at, { key }] of items.entries()) {
        const old = node.items[at]!.key;
        if (isNode(key) && isNode(old) && !key.range)
          [key.commentBefore, key.comment] = [old.commentBefore ?? null, old.comment ?? null];
      }
    for (const [at, pair] of merges) items.splice(retainedBefore(at).length, 0, pair);
    node.items = items;
    return node;
  }
  if (node.tag?.startsWith('!')) throw new Error(`changing a value with the tag ${node.tag} ${unsupported}`);
  const { comment, commentBefore, anchor } = node;
  const keepsQuotes = isScalar(node) && typeof after === 'string' && node.type !== Scalar.PLAIN;
  const created = create(after, style);
  return Object.assign(
    created,
    { comment: created.comment ?? comment, commentBefore, anchor },
    keepsQuotes && { type: node.type },
  );
}

function childNode(node: unknown, key: string | number): unknown {
  return isMap(node)
    ? node.items.findLast((pair) => keyOf(pair) === key)?.value
    : isSeq(node) && childOf(node.items, key);
}

function locate(source: Source, path: Path) {
  const { document, value } = source;
  const node = !isInherited(source, path) && path.reduce<unknown>(childNode, document.contents);
  return { node: isNode(node) ? (node.clone() as Node) : undefined, before: path.reduce(childOf, value) };
}

/** Adds the node at `path` to `style.copies`, with the parts of it that a merge or concatenation copies. */
export function addCopies(source: Source, path: Path, style: YamlStyle): void {
  function push(id: string, node: Node | Pair): void {
    if (!style.copies.get(id)?.push(node)) style.copies.set(id, [node]);
  }
  function add(node: unknown, value: unknown, isWhole: boolean): void {
    if (isWhole && isNode(node) && !dependsOnQuotes(value)) push(toJson(value), node);
    if (isSeq(node)) for (const [i, item] of node.items.entries()) add(item, childOf(value, i), true);
    if (!isMap(node) || node.items.some(isMergeKey)) return;
    for (const pair of node.items) {
      const child = childOf(value, keyOf(pair));
      if (!dependsOnQuotes(child)) push(entryId(keyOf(pair), child), pair);
      add(pair.value, child, false);
    }
  }
  const { node, before } = locate(source, path);
  if (node) add(patch(node, before, before, { ...style, copies: new Map() }), before, true);
}

function restyle(node: Node, { stripComments, resetStyle }: Partial<YamlStyle>): void {
  visit(node, {
    Node(_, each) {
      each.spaceBefore = false;
      if (stripComments) each.comment = each.commentBefore = null;
      if (resetStyle && isCollection(each)) each.flow = false;
      if (isCollection(each) && each.items.length === 0) each.flow = true;
      if (resetStyle && isScalar(each) && !dependsOnQuotes(each.value)) delete each.type;
    },
    Pair(_, { key, value }) {
      // The comment after "key:" belongs after a value that is now on the same line.
      if (!isNode(key) || !key.comment || !isNode(value) || (isCollection(value) && value.items.length > 0)) return;
      [value.comment, key.comment] = [key.comment, null];
    },
  });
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
  for (const [effect, at] of style.parts) {
    const [part, partValue] = [at.reduce<unknown>(childNode, contents), at.reduce(childOf, value)];
    if (!isNode(part)) continue;
    restyle(part, { stripComments: effect === 'comments', resetStyle: effect === 'style' });
    const exploded = effect === 'explode' ? patch(part, partValue, partValue, { ...style, explode: true }) : part;
    if (exploded !== part) visit(contents, { Node: (_, each) => (each === part ? exploded : undefined) });
  }
  restyle(contents, style);
  output.schema.tags = [...numeralTags, ...output.schema.tags];
  const text = output.toString({
    indent: Math.max(2, style.indent),
    lineWidth: 0,
    doubleQuotedMinMultiLineLength: Number.POSITIVE_INFINITY,
    flowCollectionPadding: false,
    verifyAliasOrder: false,
  });
  const footer = isRoot && !style.stripComments && source.document.comment;
  return footer ? `${text}${footer.replace(/^(?=.)/gm, '#')}\n` : text;
}
