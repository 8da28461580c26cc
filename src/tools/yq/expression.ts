// Defines a compiled expression. yq works on nodes and jq on values, so further jq filters track what happens to nodes.

/** What an operator does to an input node that its value does not show. */
export type Effect = 'copy' | 'read' | 'inspect' | 'write' | 'delete' | 'index' | 'explode' | 'comments' | 'style';

export interface Expression {
  jq: string;
  /** A path expression for the input node that a result is a modified copy of. Defaults to `jq`. */
  origin?: string;
  /** The result's items may be at other indexes than in `origin`. */
  movesItems?: boolean | undefined;
  /** For eval-all, if the expression combines all documents. */
  combined?: string | undefined;
  /** Whether the results are new nodes outside any document, which get no separator. */
  detached?: string | undefined;
  /** Yields paths in the input, each with an Effect appended. */
  effects?: string | undefined;
  /** A path expression for the operands of `[]`, which an assignment creates if they are missing. */
  lists?: string | undefined;
  /** A path expression for the inputs of `select`, which an assignment creates as null if they are missing. */
  candidates?: string | undefined;
  /** The result when nothing is piped in: literals and `[...]` still have one. */
  withoutInput?: string | undefined;
  /** Overrides `applyTo`, for an operator that does not take its input nodes one by one. */
  apply?: (input: string) => string;
  /** For eval-all, yields the kind of input that an operator would combine across documents: "roots" or "any". */
  crosses?: string | undefined;
  /** Yields the paths that it reads, which yq creates if they are missing. A final null stands for `[]` of null. */
  visits?: string | undefined;
  /** For "," and "//", `jq` without the checks for missing keys, which would otherwise nest. */
  unchecked?: string;
  /** The operands of a chain of ",". Nesting them would overflow jq's stack. */
  operands?: Expression[];
  /** It changes its input in place. */
  assigns?: boolean | undefined;
}

export const originOf = ({ origin, jq }: Expression) => origin ?? jq;

/** The jq code to use where yq evaluates an expression for one node at a time. */
export const completeOf = ({ apply, jq }: Expression) => apply?.('.') ?? jq;

export const isSelection = ({ jq }: Expression) => /^\(*_select\(/.test(jq);

export const overAll = ({ combined }: Expression, jq: string) =>
  combined ?? `($_docs[] as $_doc | $_doc.value | ${jq})`;

export const literal = (jq: string): Expression => ({ jq, origin: 'empty', detached: 'true', withoutInput: jq });

/** In conditions and operands, a missing key yields nothing rather than null. */
export const readOnly = (jq: string) => `(true as $_readOnly | ${jq})`;

/** Yields the results of all filters that are present. */
export function union(...filters: (string | undefined)[]): string | undefined {
  const present = filters.filter(Boolean);
  return present.length > 0 ? `(${present.join(', ')})` : undefined;
}

export const effectOn = (paths: string, effect: Effect) => `(_paths(${paths}) + ["${effect}"])`;

export const copied = (value: Expression) =>
  union(value.effects, value.origin === 'empty' ? undefined : effectOn(originOf(value), 'copy'));

/** Records an effect that matters only in a document with aliases. */
export const tracked = ({ jq }: Expression, effect: Effect) =>
  `(select($_doc.aliases != []) | ${effectOn(jq, effect)})`;

export const read = (value: Expression) =>
  union(value.effects, value.origin === 'empty' ? undefined : tracked({ jq: originOf(value) }, 'read'));

/** For an operand of which yq would use an alias's name instead of its value. */
export function inspected(value: Expression): string | undefined {
  if (value.origin === 'empty') return union(read(value));
  const inspection = `def _operand: ${value.jq}; _piped_effects(_operand; _operand; false; ["inspect"])`;
  return union(read(value), `(select($_doc.aliases != []) | ${inspection})`);
}

/** Like `inspected`, for those of an operand's values that `filter` selects. */
export const inspectedAt = (value: Expression, filter: string) =>
  value.origin === 'empty' ? undefined : tracked({ jq: `(${uncheckedOf(value)} | ${filter})` }, 'inspect');

/** For an operand used as a boolean: in yq every alias is true. */
export const tested = (value: Expression) => union(read(value), inspectedAt(value, 'select(not)'));

export const uncheckedOf = ({ unchecked, jq }: Expression) => unchecked ?? jq;

export function visitsOf({ visits, origin, jq }: Expression): string | undefined {
  if (visits !== undefined) return visits;
  const isPathExpression = !origin || origin === jq;
  return isPathExpression ? `_paths(${jq})` : undefined;
}

/** Passes its input on, unless `later` would see a key that yq adds for `visits`. */
export const checkMissing = (visits: string | undefined, later: string) =>
  visits ? `_check_missing(${visits}; ${later})` : '.';

/** Checks each operand against the keys added by those before it. */
export function checkInOrder(operands: Expression[]): string {
  const visits = operands.map(visitsOf);
  if (!visits.slice(0, -1).some(Boolean)) return '.';
  const checks = operands.map((each, i) => checkMissing(`$_visits[:${i}][][]`, uncheckedOf(each))).slice(1);
  const lists = visits.map((filter = 'empty') => `[(${filter})?]`);
  return `[[${lists.join(', ')}] as $_visits | ${checks.join(', ')}]`;
}

/** jq values do not know their position, which key, path and parent need. */
export const join = (a: string, b: string) =>
  b.includes('$_path')
    ? `(path(${a}) as $_step | ($_path + $_step) as $_path | getpath($_step) | ${b})`
    : `(${a} | ${b})`;

/** Passes all results of `input` to an expression at once, as yq does. */
export function applyTo(input: string, { apply, jq, withoutInput }: Expression): string {
  if (apply) return apply(input);
  if (input === '.') return jq;
  return withoutInput ? `_or_else(${join(input, jq)}; ${withoutInput})` : join(input, jq);
}
