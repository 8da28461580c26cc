// Kubernetes' JSONPath: templates of text and {expressions}, with ranges, filters, slices, unions, recursive descent
// and quoted literals.
// Upstream behaviour: k8s.io/client-go/util/jsonpath.

import { CliError } from '../../../base/command/errors.ts';
import type { Json } from '../../../base/env/env.ts';
import { formatGoFloat } from '../../../base/lib/encoding/go-float.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { toCompactJson } from './json.ts';

const comparisonOperator = /^(?:==|!=|<=|>=|<|>)/;

/** An expression whose braces and leading dot are optional. */
const shortExpression = /^\{?\.?(?<fields>[^{}]+)\}?$/;

const fieldNameEnd = /[.[\s]/;

const afterFirstWord = /[\s.,[\]$@].*/s;

const rangeKeyword = /^range([\s.[$@]|$)/;

type Step =
  | { kind: 'field'; name: string }
  | { kind: 'index'; from: number | undefined; to: number | undefined; step: number; single: boolean }
  | { kind: 'wild' }
  | { kind: 'recursive' }
  | { kind: 'filter'; left: Operand; operator: string; right: Operand | undefined }
  | { kind: 'path'; path: Path }
  | { kind: 'union'; members: Step[] };

type Operand = { literal: Json } | { path: Path };
interface Path {
  fromRoot: boolean;
  steps: Step[];
}
type Node =
  | { kind: 'text'; value: string }
  | { kind: 'path'; path: Path }
  | { kind: 'range'; path: Path; body: Node[] }
  /** A bare word, which upstream rejects only when it is evaluated. */
  | { kind: 'identifier'; name: string }
  | { kind: 'end' };

const quotedText = /^(".*"|'.*')$/s;
const unionMember = /'(?:\\.|[^'])*'|"(?:\\.|[^"])*"|[^,]+/g;
const sliceSyntax = /^(?<from>-?\d*)(?::(?<to>-?\d*))?(?::(?<step>-?\d*))?$/;
const escapes: Record<string, string> = { n: '\n', t: '\t', r: '\r' };

function unquote(text: string): string {
  return text.slice(1, -1).replace(/\\(.)/g, (_, char: string) => escapes[char] ?? char);
}

/** The index of the bracket or brace that matches the one at `at`, skipping quoted text. */
function closing(text: string, at: number): number {
  const open = text[at]!;
  const close = open === '[' ? ']' : '}';
  let depth = 0;
  let quote = '';
  for (let i = at; i < text.length; i++) {
    const char = text[i]!;
    if (quote) {
      if (char === '\\') i++;
      else if (char === quote) quote = '';
    } else if (char === '"' || char === "'") quote = char;
    else if (char === open) depth++;
    else if (char === close) {
      depth--;
      if (depth === 0) return i;
    }
  }
  throw new CliError(open === '[' ? 'unterminated array' : 'unclosed action');
}

function parseOperand(text: string): Operand {
  const trimmed = text.trim();
  if (quotedText.test(trimmed)) return { literal: unquote(trimmed) };
  if (/^(true|false)$/.test(trimmed)) return { literal: trimmed === 'true' };
  if (/^-?\d+(\.\d+)?$/.test(trimmed)) return { literal: Number(trimmed) };
  return { path: parsePath(trimmed) };
}

function parseFilter(inner: string): Step {
  let quote = '';
  for (let i = 0; i < inner.length; i++) {
    const char = inner[i]!;
    if (quote) {
      if (char === quote) quote = '';
      continue;
    }
    if (char === '"' || char === "'") quote = char;
    const operator = comparisonOperator.exec(inner.slice(i))?.[0];
    if (operator) {
      return {
        kind: 'filter',
        left: parseOperand(inner.slice(0, i)),
        operator,
        right: parseOperand(inner.slice(i + operator.length)),
      };
    }
  }
  return { kind: 'filter', left: parseOperand(inner), operator: 'exists', right: undefined };
}

function parseBracket(inner: string): Step {
  const text = inner.trim();
  if (text === '*') return { kind: 'wild' };
  // An empty index selects every item.
  if (text === '') return { kind: 'index', from: undefined, to: undefined, step: 1, single: false };
  if (text.startsWith('?(') && text.endsWith(')')) return parseFilter(text.slice(2, -1));
  const members = text.match(unionMember) ?? [];
  const steps = members.map((member): Step => {
    const each = member.trim();
    // Quoted text is itself a path, so dots in names must be escaped.
    if (/^'.*'$/s.test(each)) return { kind: 'path', path: parsePath(`.${each.slice(1, -1)}`) };
    const slice = sliceSyntax.exec(each)?.groups;
    if (!slice) throw new CliError(`invalid array index ${each}`);
    const number = (part: string | undefined) => (part ? Number(part) : undefined);
    const { from, to, step } = slice;
    return { kind: 'index', from: number(from), to: number(to), step: number(step) ?? 1, single: to === undefined };
  });
  return steps.length === 1 ? steps[0]! : { kind: 'union', members: steps };
}

function parsePath(text: string): Path {
  const path: Path = { fromRoot: text.startsWith('$'), steps: [] };
  let at = 0;
  if (text[0] === '$' || text[0] === '@') at = 1;
  while (at < text.length) {
    const char = text[at]!;
    if (char === '[') {
      const end = closing(text, at);
      path.steps.push(parseBracket(text.slice(at + 1, end)));
      at = end + 1;
    } else if (text.startsWith('..', at)) {
      path.steps.push({ kind: 'recursive' });
      // Before a field name, the second dot is left to start that field.
      at += text[at + 2] === '[' ? 2 : 1;
    } else if (char === '.') {
      at++;
      if (at >= text.length || text[at] === '[') continue;
      let name = '';
      while (at < text.length && !fieldNameEnd.test(text[at]!)) {
        if (text[at] === '\\') at++;
        name += text[at] ?? '';
        at++;
      }
      path.steps.push(name === '*' ? { kind: 'wild' } : { kind: 'field', name });
    } else if (/\s/.test(char)) at++;
    else {
      const code = char.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
      throw new CliError(`unrecognized character in action: U+${code} '${char}'`);
    }
  }
  return path;
}

function parseTemplate(template: string): Node[] {
  const flat: Node[] = [];
  let at = 0;
  while (at < template.length) {
    const open = template.indexOf('{', at);
    if (open < 0) {
      flat.push({ kind: 'text', value: template.slice(at) });
      break;
    }
    if (open > at) flat.push({ kind: 'text', value: template.slice(at, open) });
    const end = closing(template, open);
    const inner = template.slice(open + 1, end).trim();
    at = end + 1;
    flat.push(...parseAction(inner));
  }
  return nestRanges(flat);
}

/** Parses the text inside one pair of braces. */
function parseAction(action: string): Node[] {
  if (action === 'end') return [{ kind: 'end' }];
  if (rangeKeyword.test(action)) {
    const path = parsePath(action.slice('range'.length).trim());
    return [{ kind: 'range', path, body: [] }];
  }
  if (quotedText.test(action)) return [{ kind: 'text', value: unquote(action) }];
  if (/^[a-z_]/i.test(action)) {
    const firstWord = action.replace(afterFirstWord, '');
    return [{ kind: 'identifier', name: firstWord }];
  }
  return splitExpressions(action).map((part): Node => {
    if (/^["']/.test(part)) return { kind: 'text', value: unquote(part) };
    return { kind: 'path', path: parsePath(part) };
  });
}

/** Moves the nodes between each {range} and its {end} into the range's body. */
function nestRanges(flat: Node[]): Node[] {
  const root: Node[] = [];
  const stack: Node[][] = [root];
  for (const node of flat) {
    if (node.kind === 'end') {
      if (stack.length === 1) throw new CliError('not in range, nothing to end');
      stack.pop();
      continue;
    }
    stack.at(-1)!.push(node);
    if (node.kind === 'range') stack.push(node.body);
  }
  if (stack.length > 1) throw new CliError('unexpected end of template, range is not closed');
  return root;
}

/** Splits the space-separated expressions inside one pair of braces. */
function splitExpressions(inner: string): string[] {
  const parts: string[] = [];
  let at = 0;
  let start = 0;
  while (at < inner.length) {
    const char = inner[at]!;
    if (char === '[') at = closing(inner, at) + 1;
    else if (/\s/.test(char)) {
      if (at > start) parts.push(inner.slice(start, at));
      at++;
      start = at;
    } else at++;
  }
  if (at > start) parts.push(inner.slice(start, at));
  return parts;
}

function children(value: Json): Json[] {
  if (Array.isArray(value)) return value;
  if (typeof value !== 'object' || value === null) return [];
  const keys = Object.keys(value).sort();
  return keys.map((key) => value[key]!);
}

function compare(left: Json, operator: string, right: Json): boolean {
  if (operator === '==') return toCompactJson(left) === toCompactJson(right);
  if (operator === '!=') return toCompactJson(left) !== toCompactJson(right);
  if (typeof left !== typeof right || (typeof left !== 'number' && typeof left !== 'string')) {
    throw new CliError('incompatible types for comparison');
  }
  const l = left as number;
  const r = right as number;
  if (operator === '<') return l < r;
  if (operator === '>') return l > r;
  if (operator === '<=') return l <= r;
  return l >= r;
}

/** Whether missing keys and out-of-range indexes are errors. */
interface Mode {
  keys: boolean;
  bounds: boolean;
}
const lenient: Mode = { keys: false, bounds: false };

function sliceArray(items: Json[], slice: Extract<Step, { kind: 'index' }>, mode: Mode): Json[] {
  const { length } = items;
  const absolute = (index: number) => (index < 0 ? length + index : index);
  const from = absolute(slice.from ?? 0);
  const to = slice.single ? from + 1 : absolute(slice.to ?? length);
  if (mode.bounds && from !== to) {
    const outOfBounds = (index: number) => new CliError(`array index out of bounds: index ${index}, length ${length}`);
    if (from < 0 || from >= length) throw outOfBounds(from);
    if (to < 0 || to > length) throw outOfBounds(to - 1);
  }
  // Upstream does not check the step of an empty slice.
  if (from !== to && slice.step <= 0) throw new CliError('step must be > 0');
  if (from < 0) return [];
  const selected: Json[] = [];
  for (let i = from; i < Math.min(to, length); i += slice.step) selected.push(items[i]!);
  return selected;
}

function apply(step: Step, value: Json, root: Json, mode: Mode): Json[] {
  switch (step.kind) {
    case 'field':
      if (typeof value === 'object' && value !== null && !Array.isArray(value) && Object.hasOwn(value, step.name)) {
        return [value[step.name]!];
      }
      if (mode.keys) throw new CliError(`${step.name} is not found`);
      return [];
    case 'wild':
      return children(value);
    case 'recursive': {
      const all: Json[] = [];
      const walk = (each: Json) => {
        all.push(each);
        children(each).forEach(walk);
      };
      walk(value);
      return all;
    }
    case 'index': {
      if (value === null) return [];
      if (!Array.isArray(value)) throw new CliError(`${toCompactJson(value)} is not array or slice`);
      return sliceArray(value, step, mode);
    }
    case 'path':
      return evaluate(step.path, value, root, mode);
    case 'union':
      return step.members.flatMap((member) => apply(member, value, root, mode));
    case 'filter':
      return (Array.isArray(value) ? value : []).filter((item) => {
        const resolve = (operand: Operand): Json[] =>
          'literal' in operand ? [operand.literal] : evaluate(operand.path, item, root, lenient);
        const left = resolve(step.left);
        if (step.operator === 'exists') return left.length > 0;
        const right = resolve(step.right!);
        if (left.length === 0 || right.length === 0) return step.operator === '!=' && left.length !== right.length;
        return compare(left[0]!, step.operator, right[0]!);
      });
  }
}

function evaluate(path: Path, value: Json, root: Json, mode: Mode): Json[] {
  let values: Json[] = [path.fromRoot ? root : value];
  let afterRecursive = false;
  for (const step of path.steps) {
    const next: Json[] = [];
    // A union's results are grouped by member, not by input value.
    for (const part of step.kind === 'union' ? step.members : [step]) {
      for (const each of values) {
        if (afterRecursive && part.kind === 'index' && !Array.isArray(each)) continue;
        next.push(...apply(part, each, root, afterRecursive ? lenient : mode));
      }
    }
    values = next;
    afterRecursive = step.kind === 'recursive';
  }
  return values;
}

function show(value: Json): string {
  if (value === null) return '';
  if (typeof value === 'number') return formatGoFloat(value);
  if (typeof value === 'object') return toCompactJson(value);
  return String(value);
}

/** Evaluates a single expression: "{.a.b}", ".a.b" or "a.b". */
export function findPath(path: string, value: Json): Json[] {
  return evaluate(parsePath(relaxed(path).slice(1, -1).trim()), value, value, lenient);
}

/**
 * Accepts the short forms of an expression that flags allow: "x.y", ".x.y", "{x.y}" (upstream
 * RelaxedJSONPathExpression).
 */
export function relaxed(path: string): string {
  if (path === '') return path;
  const match = shortExpression.exec(path);
  if (!match) {
    if (/^\{.*\}$/.test(path)) return path;
    throw new CliError(
      `unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'`,
    );
  }
  return `{.${match.groups?.['fields']}}`;
}

function parsed(template: string): Node[] {
  try {
    return parseTemplate(template);
  } catch (error) {
    throw new CliError(`error parsing jsonpath ${template}, ${messageOf(error)}`);
  }
}

/** Compiles a template; the result renders one object. Missing fields give nothing unless `strict`. */
export function compileJsonPath(template: string, strict = false): (value: Json) => string {
  const nodes = parsed(template);
  const mode: Mode = { keys: strict, bounds: true };
  return (root) => {
    const render = (body: Node[], value: Json): string =>
      body
        .map((node) => {
          if (node.kind === 'text') return node.value;
          if (node.kind === 'identifier') throw new CliError(`unrecognized identifier ${node.name}`);
          if (node.kind === 'path') return evaluate(node.path, value, root, mode).map(show).join(' ');
          if (node.kind === 'range') {
            return evaluate(node.path, value, root, mode)
              .map((item) => render(node.body, item))
              .join('');
          }
          return '';
        })
        .join('');
    return render(nodes, root);
  };
}
