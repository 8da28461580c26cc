// Checks a document against its kind's schema for unknown fields, wrong types and missing fields. Findings may propose
// a fix, which the caller must verify.

import { isAlias, isMap, isScalar, isSeq, type Scalar, type YAMLMap, type Node as YamlNode } from 'yaml';
import { parseQuantity } from '../../../kubernetes/api/quantity.ts';
import {
  elementShape,
  type FieldSchema,
  type Shape,
  type TypeSchema,
  typeSchema,
} from '../../../kubernetes/api/schema/schema.ts';
import { closest, type Edit, type Finding } from './finding.ts';
import { type Entry, fieldOf, insertion, keyOf, pairsOf, rangeOf } from './nodes.ts';
import { rewrittenField } from './rewrites.ts';

const shellSyntax = /["'$|&;<>()`\\*]/;
const base64Text = /^[A-Za-z\d+/]*={0,2}$/;

const nouns: Record<string, string> = {
  Container: 'a container',
  PodSpec: 'a pod’s spec',
  ObjectMeta: 'metadata',
};

function nounOf(type: TypeSchema): string {
  const article = /^[AEIOU]/.test(type.goName) ? 'an' : 'a';
  return nouns[type.name] ?? `${article} ${type.goName}`;
}

/** Offered only if it has both a label and edits. */
type Fix = Pick<Finding, 'label' | 'edits'>;

const nameInImage = /(?<name>[a-z0-9-]+)(?:[:@][^/]*)?$/;
/** The number of characters that are examined to decide whether a line is blank. */
const blankLookahead = 199;

/** A likely `key: value` line for a required field that is missing. */
function guessField(map: YAMLMap, field: FieldSchema, type: TypeSchema): string | undefined {
  if (type.name === 'HTTPIngressPath' && field.name === 'pathType') return 'pathType: Prefix';
  if (type.name !== 'Container' || field.name !== 'name') return undefined;
  const image = fieldOf(map, 'image');
  if (!isScalar(image)) return undefined;
  const imageName = nameInImage.exec(String(image.value))?.groups?.name;
  return imageName ? `name: ${imageName}` : undefined;
}

const byteSize = /^(?<amount>\d+(?:\.\d+)?)\s*(?<prefix>[kmgt])(?<binary>i)?b?$/i;

/** "128Mi" for "128 MiB". */
function guessQuantity(value: string): string | undefined {
  const { amount, prefix, binary } = byteSize.exec(value.trim())?.groups ?? {};
  if (!prefix) return undefined;
  const letter = prefix.toUpperCase();
  if (binary) return `${amount}${letter}i`;
  return letter === 'K' ? `${amount}k` : `${amount}${letter}`;
}

const shown = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

export class FieldCheck {
  readonly findings: Finding[] = [];
  readonly #text: string;
  /** The types of the objects around the one being checked, outermost first. */
  readonly #ancestors: TypeSchema[] = [];

  constructor(text: string) {
    this.#text = text;
  }

  #note([start, end]: readonly [number, number], message: string, { label, edits }: Fix = {}): void {
    const newline = this.#text.indexOf('\n', start);
    const lineEnd = newline < 0 ? this.#text.length : newline;
    this.findings.push({
      start,
      end: Math.max(start + 1, Math.min(end, lineEnd)),
      message,
      ...(label && edits?.length ? { label, edits } : {}),
    });
  }

  /** Checks an object of a named type. `skip` lists fields that are checked elsewhere. */
  object(map: YAMLMap, type: TypeSchema, skip: readonly string[] = []): void {
    if (type.fields.length === 0) return;
    this.#ancestors.push(type);
    for (const pair of pairsOf(map)) {
      const name = keyOf(pair);
      if (skip.includes(name) || name === '<<') continue;
      const field = type.byName.get(name);
      if (!field) this.#unknown(map, pair, type);
      else if (pair.value) this.value(pair.value, field.shape, pair, field);
    }
    this.#ancestors.pop();
    const unknownNames = pairsOf(map)
      .map(keyOf)
      .filter((name) => !type.byName.has(name));
    const misspelled = unknownNames.map((name) => this.#suggestField(map, name, type));
    for (const field of type.fields)
      if (field.required && !skip.includes(field.name) && !misspelled.includes(field.name))
        this.#required(map, field, type);
  }

  #unknown(map: YAMLMap, pair: Entry, type: TypeSchema): void {
    const name = keyOf(pair);
    const at = rangeOf(pair.key);
    const rewritten = rewrittenField(this.#text, type.name, map, name);
    if (rewritten) {
      this.#note(at, rewritten.message, rewritten);
      return;
    }
    const near = this.#suggestField(map, name, type);
    if (near) {
      const fix = { label: `Write ${near}`, edits: [{ start: at[0], end: at[1], text: near }] };
      this.#note(at, `There is no field \`${name}\`. Did you mean \`${near}\`?`, fix);
    } else {
      this.#note(at, `There is no field \`${name}\` in ${nounOf(type)}.${this.#placeOf(name, type)}`);
    }
  }

  /** Where a field of this name exists instead: one level down, or further out. */
  #placeOf(name: string, type: TypeSchema): string {
    const children = type.fields.filter((field) => {
      const shape = elementShape(field.shape);
      return field.name !== 'status' && shape.kind === 'object' && typeSchema(shape.type).byName.has(name);
    });
    const names = children.map((field) => `\`${field.name}\``);
    if (names.length > 0) return ` It exists under ${names.join(', ')}.`;
    const outer = this.#ancestors.findLast(({ byName }) => byName.has(name));
    return outer ? ` It exists at an outer level, in ${nounOf(outer)}.` : '';
  }

  /** The unset field that `name` is probably a misspelling of. */
  #suggestField(map: YAMLMap, name: string, type: TypeSchema): string | undefined {
    const unset = type.fields.map((field) => field.name).filter((each) => fieldOf(map, each) === undefined);
    return closest(name, unset);
  }

  #required(map: YAMLMap, field: FieldSchema, type: TypeSchema): void {
    const value = fieldOf(map, field.name);
    const isUnset = value === undefined || value === null || (isScalar(value) && value.value === null);
    if (!isUnset) return;
    // A selector is checked with the template's labels, and fields with server defaults may be omitted.
    if (field.name === 'selector' && type.byName.has('template')) return;
    if (field.default !== undefined || (field.shape.kind === 'object' && field.name === 'metadata')) return;
    const first = pairsOf(map)[0];
    const at = first ? rangeOf(first.key) : rangeOf(map);
    const guess = guessField(map, field, type);
    const fix = guess ? { label: `Add ${guess}`, edits: insertion(this.#text, map, [guess], guess) } : undefined;
    this.#note(at, `\`${field.name}\` is missing: ${nounOf(type)} must have it.`, fix);
  }

  value(given: YamlNode, shape: Shape, pair: Entry | undefined, field?: FieldSchema): void {
    if (isAlias(given)) return;
    const name = pair ? `\`${keyOf(pair)}\`` : 'This item';
    const at = pair
      ? ([rangeOf(pair.key)[0], Math.max(rangeOf(given)[1], rangeOf(pair.key)[1])] as const)
      : rangeOf(given);
    const nothing = isScalar(given) && given.value === null;
    if (shape.kind === 'any' || nothing) return;
    if (shape.kind === 'scalar') {
      if (isScalar(given)) this.#scalar(given, shape.scalar, name, at, field);
      else {
        const what = isSeq(given) ? 'a list' : 'fields';
        this.#note(at, `${name} takes one value, not ${what}.`, this.#unwrapList(given));
      }
    } else if (shape.kind === 'list') {
      if (isSeq(given)) {
        for (const item of given.items as (YamlNode | null)[]) {
          if (item) this.value(item, shape.items, undefined);
        }
      } else {
        const fix = { label: 'Make it a list', edits: this.#asList(given, shape.items) };
        this.#note(at, `${name} takes a list: each item begins with a dash.`, fix);
      }
    } else if (!isMap(given)) {
      const what = isSeq(given) ? 'a list' : 'one value';
      this.#note(at, `${name} takes a mapping (\`key: value\`), not ${what}.`, this.#withoutDash(given));
    } else if (shape.kind === 'object') {
      this.object(given, typeSchema(shape.type));
    } else {
      for (const each of pairsOf(given)) {
        if (each.value) this.value(each.value, shape.values, each);
      }
    }
  }

  /** Unwraps a single-item list where a scalar is expected. */
  #unwrapList(given: YamlNode): Fix | undefined {
    if (!isSeq(given) || given.items.length !== 1 || !isScalar(given.items[0])) return undefined;
    const [start, end] = rangeOf(given);
    const [from, to] = rangeOf(given.items[0]);
    const item = this.#text.slice(from, to);
    const spaceBefore = /\n?[ ]*$/.exec(this.#text.slice(0, start))![0].length;
    const edit = given.flow ? { start, end, text: item } : { start: start - spaceBefore, end: to, text: ` ${item}` };
    return { label: 'Unwrap the list', edits: [edit] };
  }

  #withoutDash(given: YamlNode): Fix | undefined {
    if (!isSeq(given) || given.flow || !given.items.every((item) => isMap(item) && !item.flow)) return undefined;
    const edits: Edit[] = [];
    for (const item of given.items) {
      const [start] = rangeOf(item);
      const dash = this.#text.lastIndexOf('-', start - 1);
      if (dash >= 0) edits.push({ start: dash, end: dash + 1, text: ' ' });
    }
    return { label: 'Remove the dashes', edits };
  }

  #asList(given: YamlNode, items: Shape): Edit[] {
    const [start, end] = rangeOf(given);
    if (isScalar(given)) {
      const words = String(given.value);
      if (items.kind !== 'scalar' || shellSyntax.test(words)) return [];
      const list = words
        .trim()
        .split(/\s+/)
        .map((word) => JSON.stringify(word));
      return [{ start, end, text: `[${list.join(', ')}]` }];
    }
    if (!isMap(given)) return [];
    if (given.flow) return [{ start, end, text: `[${this.#text.slice(start, end)}]` }];
    // Indent the map by two columns, with a dash on its first line.
    const edits: Edit[] = [{ start, end: start, text: '- ' }];
    let lineStart = this.#text.indexOf('\n', start) + 1;
    while (lineStart > 0 && lineStart < end) {
      const isBlank = /^\s*(\n|$)/.test(this.#text.slice(lineStart, lineStart + blankLookahead));
      if (!isBlank) edits.push({ start: lineStart, end: lineStart, text: '  ' });
      lineStart = this.#text.indexOf('\n', lineStart) + 1;
    }
    return edits;
  }

  #scalar(
    given: Scalar,
    scalar: string,
    name: string,
    at: readonly [number, number],
    field: FieldSchema | undefined,
  ): void {
    const { value } = given;
    const [start, end] = rangeOf(given);
    const source = this.#text.slice(start, end);
    const put = (text: string): Fix => ({ label: `Write ${text}`, edits: [{ start, end, text }] });
    const report = (message: string, fix?: Fix) => this.#note(at, `${name} ${message}`, fix);
    switch (scalar) {
      case 'int32':
      case 'int64':
      case 'double':
        if (typeof value === 'number') {
          if (scalar !== 'double' && !Number.isInteger(value)) report(`takes a whole number, not \`${source}\`.`);
        } else if (typeof value === 'string' && /^-?\d+$/.test(value.trim()))
          report(`takes a number. \`${source}\` is in quotes, so it is a string.`, put(value.trim()));
        else report(`takes a number, not \`${shown(value)}\`.`);
        return;
      case 'bool': {
        if (typeof value === 'boolean') return;
        let fix: Fix | undefined;
        if (/^(true|yes|on|1)$/i.test(String(value))) fix = put('true');
        else if (/^(false|no|off|0)$/i.test(String(value))) fix = put('false');
        report(`takes true or false, not \`${source}\`.`, fix);
        return;
      }
      case 'quantity':
        this.#quantity(String(value), source, report, put);
        return;
      case 'intOrString':
        if (typeof value === 'boolean' || (typeof value === 'number' && !Number.isInteger(value)))
          report(`takes a whole number or a string, not \`${source}\`.`);
        return;
      default:
        if (typeof value !== 'string') {
          const what = typeof value === 'boolean' ? 'is a boolean in YAML' : 'is a number';
          report(`takes a string. \`${source}\` ${what}: put it in quotes.`, put(JSON.stringify(source)));
        } else if (scalar === 'bytes') {
          // Go's decoder skips line breaks, but not spaces.
          const encoded = value.replace(/[\r\n]/g, '');
          if (encoded.length % 4 !== 0 || !base64Text.test(encoded))
            report(
              `is not valid base64${encoded.includes(' ') ? ': it contains a space' : ''}. Encode it with \`base64 -w0\`; a Secret also takes plain text under \`stringData\`.`,
            );
        } else if (field?.enum && value !== '' && !field.enum.includes(value)) {
          const near = closest(value, field.enum);
          const choice = field.enum.filter((each) => each !== '').map((each) => `\`${each}\``);
          const all = choice.length > 1 ? `${choice.slice(0, -1).join(', ')} or ${choice.at(-1)}` : choice[0];
          report(`cannot be \`${value}\`. It must be ${all}.`, near ? put(near) : undefined);
        }
    }
  }

  #quantity(
    value: string,
    source: string,
    report: (message: string, fix?: Fix) => void,
    put: (text: string) => Fix,
  ): void {
    try {
      parseQuantity(value);
    } catch {
      const guess = guessQuantity(value);
      report(
        `takes a quantity such as \`500m\`, \`2\` or \`128Mi\`, not \`${source}\`.`,
        guess ? put(guess) : undefined,
      );
    }
  }
}
