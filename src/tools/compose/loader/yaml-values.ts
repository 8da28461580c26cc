// Turns a YAML document into values as Compose does, and records where each value was written.
// An alias yields the very value of its anchor, not a copy.

import { isAlias, isMap, isNode, isScalar, isSeq, type Scalar, type YAMLMap, type YAMLSeq } from 'yaml';
import { bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import type { Path } from './rules.ts';
import { isMapping, printScalar, resolvePlain } from './scalars.ts';

/** A pair of a mapping, or an item of a sequence. */
export interface Entry {
  value: unknown;
  /** Offsets in the text: the start of the key or the item, and the end of the value. */
  start: number;
  end: number;
  /** With either tag, it replaces the value of earlier files. With !reset, its collection omits it. */
  tag: '!reset' | '!override' | undefined;
}

type Tagged = Pick<Entry, 'value' | 'tag'>;

export interface Listener {
  lineAt(offset: number): number;
  fail(message: string, offset: number): never;
}

const entriesByCollection = new WeakMap<object, Map<string | number, Entry>>();

/** The entries of a mapping or a sequence that `ValueBuilder` returned, including those with !reset. */
export function entriesOf(value: unknown): ReadonlyMap<string | number, Entry> {
  return entriesByCollection.get(Object(value)) ?? new Map();
}

/** YAML's own limit on a key without the indicator "?". */
const maxKeyLength = 1024;
const standardTagPrefix = 'tag:yaml.org,2002:';
const typedTags = ['int', 'float', 'bool', 'null', 'timestamp'];

const startOf = (node: unknown) => (isNode(node) ? node.range?.[0] : undefined) ?? 0;
const endOf = (node: unknown) => (isNode(node) ? node.range?.[1] : undefined) ?? 0;
const isMergeKey = (key: unknown) => isScalar(key) && key.type === 'PLAIN' && key.value === '<<';

/** Needs a document that was parsed with the failsafe schema, in which every scalar is a string. */
export class ValueBuilder {
  private readonly anchors = new Map<string, Tagged>();
  private readonly listener: Listener;
  private readonly path: Path = [];

  constructor(listener: Listener) {
    this.listener = listener;
  }

  build(node: unknown): Tagged {
    if (isAlias(node)) return this.anchors.get(node.source) ?? this.build(null);
    if (!isNode(node)) return { value: null, tag: undefined };

    let value: unknown;
    if (isMap(node)) value = this.mapping(node);
    else if (isSeq(node)) value = this.sequence(node);
    else if (isScalar(node)) value = this.scalar(node);

    const tag = node.tag === '!reset' || node.tag === '!override' ? node.tag : undefined;
    if (node.anchor) this.anchors.set(node.anchor, { value, tag });
    return { value, tag };
  }

  private buildChild(node: unknown, step: string | number): Tagged {
    this.path.push(step);
    const child = this.build(node);
    this.path.pop();
    return child;
  }

  /** Any tag that is not a standard one makes a string, even !override. */
  private scalar(node: Scalar): unknown {
    const text = String(node.value ?? '');
    if (!node.tag) return node.type === 'PLAIN' ? resolvePlain(text) : text;

    const type = node.tag.replace(standardTagPrefix, '');
    if (type === 'binary') return this.binary(text, startOf(node));
    if (!typedTags.includes(type)) return text;

    const value = resolvePlain(text);
    if (typeof value === 'string') {
      this.listener.fail(`cannot construct !!str \`${text}\` as a !!${type}: remove the tag`, startOf(node));
    }
    return type === 'float' && typeof value === 'bigint' ? Number(value) : value;
  }

  private binary(base64: string, offset: number): string {
    try {
      return new TextDecoder().decode(bytesOfBase64(base64.replace(/\s/g, '')));
    } catch {
      return this.listener.fail('!!binary value contains invalid base64 data', offset);
    }
  }

  private sequence({ items }: YAMLSeq): unknown[] {
    const all = items.map((item, index) => ({
      ...this.buildChild(item, index),
      start: startOf(item),
      end: endOf(item),
    }));
    const entries = all.filter(({ tag }) => tag !== '!reset');
    const values = entries.map(({ value }) => value);
    entriesByCollection.set(values, new Map(entries.entries()));
    return values;
  }

  private keyName(key: unknown): string {
    const { value } = this.build(key);
    if (Array.isArray(value) || isMapping(value)) {
      this.listener.fail('invalid map key: put quotes around a value that starts with { or [', startOf(key));
    }
    const name = printScalar(value);
    if (name.length > maxKeyLength) this.listener.fail(`a key has over ${maxKeyLength} characters`, startOf(key));
    if (typeof value !== 'string') {
      const where = this.path.length > 0 ? `in ${this.path.join('.')}` : 'at top level';
      this.listener.fail(`non-string key ${where}: ${name}: put it in quotes`, startOf(key));
    }
    return name;
  }

  /** The first of several mappings takes precedence. Compose applies no !reset or !override from a list of them. */
  private mergedEntries(value: unknown, offset: number): Map<string | number, Entry> {
    if (isMapping(value)) return new Map(entriesOf(value));
    if (!Array.isArray(value) || !value.every(isMapping)) {
      this.listener.fail('map merge requires map or sequence of maps as the value', offset);
    }
    const entries = value.toReversed().flatMap((mapping) => [...entriesOf(mapping)]);
    const kept = entries.filter(([, { tag }]) => tag !== '!reset');
    return new Map(kept.map(([name, entry]) => [name, { ...entry, tag: undefined }]));
  }

  private mapping({ items }: YAMLMap): Record<string, unknown> {
    const own = new Map<string, Entry>();
    const entries = new Map<string | number, Entry>();
    let hasMergeKey = false;
    for (const { key, value } of items) {
      const start = startOf(key);
      if (isMergeKey(key)) {
        if (hasMergeKey) this.listener.fail('mapping key "<<" already defined: use <<: [*a, *b]', start);
        hasMergeKey = true;
        for (const [name, entry] of this.mergedEntries(this.build(value).value, start)) entries.set(name, entry);
        continue;
      }
      const name = this.keyName(key);
      const earlier = own.get(name);
      if (earlier) {
        const line = this.listener.lineAt(earlier.start);
        this.listener.fail(`mapping key "${name}" already defined at line ${line}`, start);
      }
      own.set(name, { ...this.buildChild(value, name), start, end: endOf(value) });
    }

    for (const [name, entry] of own) {
      // Compose drops an entry with !reset before it applies the merge key, so the merged value shows through.
      const merged = entries.get(name);
      const showsThrough = entry.tag === '!reset' && merged !== undefined && merged.tag !== '!reset';
      entries.set(name, showsThrough ? { ...merged, tag: '!override' } : entry);
    }
    const kept = [...entries].filter(([, { tag }]) => tag !== '!reset');
    const mapping = Object.fromEntries(kept.map(([name, { value }]) => [name, value]));
    entriesByCollection.set(mapping, entries);
    return mapping;
  }
}
