// Reads typed values from course.yaml with their lines, and collects the errors.

import { Document, isAlias, isMap, isNode, isScalar, isSeq, LineCounter } from 'yaml';
import { plainLines } from '../../base/lib/encoding/text.ts';
import { closestMatch } from '../../explain/explanation.ts';
import { parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { LessonError } from '../format/lesson-error.ts';
import type { LessonWarning } from '../format/lesson-warning.ts';
import { cutValues } from '../format/near-misses/yaml.ts';

/** `node` is undefined if the value is missing or null. `name` refers to it in messages. */
export interface Field {
  name: string;
  node: unknown;
  line: number;
}

export const courseError = (line: number, problem: string) => new LessonError('course.yaml', line, problem);

const minSubstringLength = 3;

/** Suggests a similar name, or else gives the advice. */
export function unknownName(
  kind: string,
  name: string,
  known: readonly string[],
  advice = `choose from ${known.join(', ')}`,
): string {
  const containing =
    name.length >= minSubstringLength ? known.find((each) => each.includes(name.toLowerCase())) : undefined;
  const similar = closestMatch(name, known) ?? containing;
  const hint = similar ? `did you mean "${similar}"?` : advice;
  return `unknown ${kind} "${name}": ${hint}`;
}

/** An unquoted title or description that contains ": " before any comment. */
const proseWithColon =
  /^(?<key>[ -]*(?:title|description): +)(?<value>[^\s"'[{|>&!#](?:(?! #).)*: .*?)(?<comment> +#.*)?$/gm;

/** YAML rejects "title: Week 1: Pods", although it has only one meaning. */
const quoteProse = (source: string) =>
  source.replace(proseWithColon, (_, key: string, value: string) => key + JSON.stringify(value.trim()));

export class YamlReader {
  readonly errors: LessonError[] = [];
  readonly warnings: LessonWarning[];
  readonly root: Field;
  readonly #document: Document;
  readonly #lines = new LineCounter();

  constructor(text: string) {
    const parse = (source: string) => ({ source, documents: parseAllDocuments(source, { uniqueKeys: false }) });
    const asWritten = parse(plainLines(text).replaceAll('\u00a0', ' '));
    const hasSyntaxErrors = Boolean(asWritten.documents[0]?.errors.length);
    const { source, documents } = hasSyntaxErrors ? parse(quoteProse(asWritten.source)) : asWritten;
    this.#lines.addNewLine(0);
    for (const { index } of source.matchAll(/\n/g)) this.#lines.addNewLine(index + 1);

    const [document = new Document(), ...others] = documents;
    this.#document = document;
    this.warnings = cutValues('course.yaml', asWritten.source, source, document);
    this.root = this.#field('the course', document.contents);

    this.#reportSyntaxError(source);
    const extra = others.map(({ contents }) => this.#field('', contents)).find(({ node }) => node);
    if (extra) this.fail(extra, 'expected one YAML document: remove the "---" above this line');
  }

  #reportSyntaxError(source: string): void {
    const [error] = this.#document.errors;
    if (!error) return;
    const fence = /^```/m.exec(source);
    if (fence) {
      this.fail(this.#lines.linePos(fence.index), 'this is a Markdown code fence: remove the lines with "```"');
      return;
    }
    const advice = error.code === 'BAD_DQ_ESCAPE' ? '. Write paths with "/"' : '';
    this.fail(this.#lines.linePos(error.pos[0]), `invalid YAML: ${error.message.split('\n')[0]}${advice}`);
  }

  #field(name: string, value: unknown, position = value): Field {
    const node = isAlias(value) ? value.resolve(this.#document) : value;
    const offset = isNode(position) ? position.range?.[0] : undefined;
    const { line } = this.#lines.linePos(offset ?? 0);
    const isNull = node === null || (isScalar(node) && node.value === null);
    return { name, line, node: isNull ? undefined : node };
  }

  fail({ line }: { line: number }, problem: string): undefined {
    this.errors.push(courseError(line, problem));
  }

  /** A scalar as it is written, so that 1.10 keeps its digits. */
  string(field: Field): string | undefined {
    const { name, node } = field;
    if (isScalar(node)) return (node.source ?? String(node.value)).trim();
    if (!node) return undefined;
    const actual = isSeq(node) ? 'list' : 'map';
    return this.fail(field, `${name} must be a string, not a ${actual}`);
  }

  required(field: Field): string | undefined {
    const value = field.node ? this.string(field) : '';
    return value === '' ? this.fail(field, `${field.name} is missing`) : value;
  }

  choice<T extends string>(field: Field, kind: string, known: readonly T[]): T | undefined {
    const value = this.required(field);
    if (value === undefined) return undefined;
    return known.find((each) => each === value) ?? this.fail(field, unknownName(kind, value, known));
  }

  /** Leaves out the items for which `read` returns undefined. */
  list<T>(field: Field, example: string, read: (item: Field) => T | undefined): T[] {
    const { name, node } = field;
    if (isSeq(node)) return node.items.flatMap((item) => read(this.#field(`an item of ${name}`, item)) ?? []);
    if (node) this.fail(field, `${name} must be a list, such as ${example}`);
    return [];
  }

  /** The values of a map, named by their keys as they are written. */
  pairs(field: Field, example: string): Field[] {
    const { name, node } = field;
    if (node && !isMap(node)) this.fail(field, `${name} must be a map, such as ${example}`);
    const written = (key: unknown) => (isScalar(key) ? key.source : undefined) ?? String(key);
    const fields = isMap(node) ? node.items.map(({ key, value }) => this.#field(written(key), value, key)) : [];
    return this.unique(fields, (each) => `key "${each.name}"`);
  }

  /** A map with fixed keys. Those in `ignored` are accepted, but never suggested. */
  fields<K extends string>(
    field: Field,
    keys: readonly K[],
    example: string,
    ignored: readonly string[] = [],
  ): Record<K, Field> {
    const fields = new Map<string, Field>(keys.map((name) => [name, { name, node: undefined, line: field.line }]));
    for (const pair of this.pairs(field, example)) {
      if (fields.has(pair.name)) fields.set(pair.name, pair);
      else if (!ignored.includes(pair.name)) this.fail(pair, unknownName('key', pair.name, keys));
    }
    return Object.fromEntries(fields) as Record<K, Field>;
  }

  /** Reports and drops each item that has the label of an earlier one. */
  unique<T extends { line: number }>(items: readonly T[], labelOf: (item: T) => string): T[] {
    const seen = new Map<string, T>();
    for (const item of items) {
      const first = seen.get(labelOf(item));
      if (first) this.fail(item, `duplicate ${labelOf(item)}: it is already on line ${first.line}`);
      else seen.set(labelOf(item), item);
    }
    return [...seen.values()];
  }
}
