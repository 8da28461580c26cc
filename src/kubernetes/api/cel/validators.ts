// Checks of the literals in an expression that has passed the type checker (cel-go's AST validators).

import { childrenOf, type Expr } from './ast.ts';
import { FormatArgumentError, replaceClauses } from './functions/format.ts';
import type { Issue } from './lexer.ts';
import { regexpProblem } from './regexp.ts';
import { parseDurationText, parseTimestamp } from './time-text.ts';
import { dynType, formatType, isOptional, type Type } from './types.ts';
import { CelError } from './values.ts';

type Types = ReadonlyMap<Expr, Type>;
type Call = Extract<Expr, { kind: 'call' }>;

const stringOf = (expr: Expr | undefined) =>
  expr?.kind === 'literal' && typeof expr.value === 'string' ? expr.value : undefined;

/** `inFormat`: within a call of format, where a list may mix types. */
export function literalIssues(expr: Expr, types: Types, strict: boolean, inFormat = false): Issue[] {
  const isFormat = expr.kind === 'call' && expr.name === 'format';
  const issues = childrenOf(expr).flatMap((child) => literalIssues(child, types, strict, inFormat || isFormat));
  if (expr.kind === 'call') {
    const callIssues = isFormat && strict ? formatIssues(expr, types) : argumentIssues(expr);
    return [...issues, ...callIssues];
  }
  if (inFormat || !strict) return issues;
  if (expr.kind === 'list') return [...issues, ...mixedTypes(expr.items, types).slice(0, 1)];
  if (expr.kind !== 'map') return issues;
  const keys = expr.entries.map(({ key }) => ({ value: key, optional: false }));
  return [...issues, ...mixedTypes(keys, types), ...mixedTypes(expr.entries, types)];
}

function mixedTypes(elements: readonly { value: Expr; optional: boolean }[], types: Types): Issue[] {
  let first: Type | undefined;
  return elements.flatMap(({ value, optional }) => {
    const declared = types.get(value) ?? dynType;
    const type = optional && isOptional(declared) ? (declared.params[0] as Type) : declared;
    first ??= type;
    const [expected, found] = [first, type].map(formatType);
    return found === expected ? [] : { at: value.at, message: `expected type '${expected}' but found '${found}'` };
  });
}

function argumentIssues({ name, target, args: [argument] }: Call): Issue[] {
  const text = stringOf(argument);
  if (!argument || text === undefined) return [];
  const invalid =
    (name === 'duration' && parseDurationText(text) === undefined) ||
    (name === 'timestamp' && parseTimestamp(text) === undefined) ||
    (name === 'matches' && target && regexpProblem(text) !== undefined);
  return invalid ? [{ at: argument.at, message: `invalid ${name} argument` }] : [];
}

/** The name that values of the type have at run time. */
function runtimeName(type: Type): string {
  if (type.kind === 'timestamp') return 'google.protobuf.Timestamp';
  if (type.kind === 'duration') return 'google.protobuf.Duration';
  if (type.kind === 'null') return 'null_type';
  return 'name' in type ? type.name : type.kind;
}

function formatIssues({ at, target, args: [list] }: Call, types: Types): Issue[] {
  const text = stringOf(target);
  if (text === undefined || list?.kind !== 'list') return [];
  const names = list.items.map(({ value }) => runtimeName(types.get(value) ?? dynType));
  let used = 0;
  try {
    replaceClauses(text, names, () => String(used++));
  } catch (error) {
    if (!(error instanceof CelError)) throw error;
    const argument = error instanceof FormatArgumentError ? list.items[used] : undefined;
    return [{ at: argument?.value.at ?? at, message: error.message }];
  }
  const message = `too many arguments supplied to string.format (expected ${used}, got ${names.length})`;
  return used < names.length ? [{ at, message }] : [];
}
