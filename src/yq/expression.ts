// Combines compiled expressions. yq works on nodes and jq on values, so further jq filters track what happens to nodes.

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
/** For where yq evaluates an expression for one node at a time. */
export const completeOf = ({ apply, jq }: Expression) => apply?.('.') ?? jq;
export const isSelection = ({ jq }: Expression) => /^\(*_select\(/.test(jq);
export const overAll = ({ combined }: Expression, jq: string) =>
  combined ?? `($_docs[] as $_doc | $_doc.value | ${jq})`;
export const literal = (jq: string): Expression => ({ jq, origin: 'empty', detached: 'true', withoutInput: jq });
/** In conditions and operands, a missing key yields nothing rather than null. */
export const readOnly = (jq: string) => `(true as $_readOnly | ${jq})`;
export const union = (...filters: (string | undefined)[]) =>
  filters.some(Boolean) ? `(${filters.filter(Boolean).join(', ')})` : undefined;
export const effectOn = (paths: string, effect: Effect) => `(_paths(${paths}) + ["${effect}"])`;
export const copied = (value: Expression) =>
  union(value.effects, value.origin === 'empty' ? undefined : effectOn(originOf(value), 'copy'));
/** Records an effect that matters only in a document with aliases. */
export const tracked = ({ jq }: Expression, effect: Effect) =>
  `(select($_doc.aliases != []) | ${effectOn(jq, effect)})`;
export const read = (value: Expression) =>
  union(value.effects, value.origin === 'empty' ? undefined : tracked({ jq: originOf(value) }, 'read'));
/** For an operand of which yq would use an alias's name instead of its value. */
export const inspected = (value: Expression) =>
  union(
    read(value),
    value.origin === 'empty'
      ? undefined
      : `(select($_doc.aliases != []) | def _operand: ${value.jq}; _piped_effects(_operand; _operand; false; ["inspect"]))`,
  );

/** Like `inspected`, for those of an operand's values that `filter` selects. */
export const inspectedAt = (value: Expression, filter: string) =>
  value.origin === 'empty' ? undefined : tracked({ jq: `(${uncheckedOf(value)} | ${filter})` }, 'inspect');
/** For an operand used as a boolean: in yq every alias is true. */
export const tested = (value: Expression) => union(read(value), inspectedAt(value, 'select(not)'));

const uncheckedOf = ({ unchecked, jq }: Expression) => unchecked ?? jq;
export const visitsOf = ({ visits, origin, jq }: Expression) =>
  visits ?? (origin && origin !== jq ? undefined : `_paths(${jq})`);
/** Passes its input on, unless `later` would see a key that yq adds for `visits`. */
const checkMissing = (visits: string | undefined, later: string) =>
  visits ? `_check_missing(${visits}; ${later})` : '.';

/** Checks each operand against the keys added by those before it. */
export function checkInOrder(operands: Expression[]): string {
  const visits = operands.map(visitsOf);
  if (!visits.slice(0, -1).some(Boolean)) return '.';
  const checks = operands.map((each, i) => checkMissing(`$_visits[:${i}][][]`, uncheckedOf(each))).slice(1);
  return `[[${visits.map((each) => `[(${each ?? 'empty'})?]`).join(', ')}] as $_visits | ${checks.join(', ')}]`;
}

/** jq values do not know their position, which key, path and parent need. */
const join = (a: string, b: string) =>
  b.includes('$_path')
    ? `(path(${a}) as $_step | ($_path + $_step) as $_path | getpath($_step) | ${b})`
    : `(${a} | ${b})`;

/** Passes all results of `input` to an expression at once, as yq does. */
export function applyTo(input: string, { apply, jq, withoutInput }: Expression): string {
  if (apply) return apply(input);
  if (input === '.') return jq;
  return withoutInput ? `_or_else(${join(input, jq)}; ${withoutInput})` : join(input, jq);
}

function operation(operator: string, a: string, b: string): string {
  if (operator === '//') return `_alternative(${a}; ${b})`;
  if (operator === '==') return `_equals(_or_null(${a}); _or_null(${b}))`;
  if (/^[<>]/.test(operator)) return `_compare(_or_null(${a}); _or_null(${b}); .[0] ${operator} .[1])`;
  if (operator === '!=') return readOnly(`${operation('==', a, b)} | not`);
  if (/^(and|or)$/.test(operator)) return readOnly(`_or_null(${a}) ${operator} _or_null(${b})`);
  if (operator === '%') return readOnly(`_modulo(${a}; ${b})`);
  if (operator === '+') return readOnly(`_sum([${a}]; [${b}])`);
  if (operator.startsWith('*')) return readOnly(`_multiply(${a}; ${b}; "${operator.slice(1)}")`);
  return readOnly(`${a} as $_left | $_left ${operator} ${b}`);
}

export function pipe(left: Expression, right: Expression): Expression {
  const apply = (input: string) => applyTo(applyTo(input, left), right);
  const changes = Boolean(left.movesItems || left.assigns);
  const below = right.visits === 'empty' ? undefined : visitsOf(right);
  const isRoot = `any(_paths(${originOf(left)}); . == [])`;
  return {
    jq: join(left.jq, right.jq),
    apply,
    withoutInput: (left.withoutInput ?? right.withoutInput) && apply('empty'),
    visits:
      left.visits || right.visits || right.origin
        ? union(visitsOf(left), below && `(_paths(${uncheckedOf(left)}) as $_at | $_at + (getpath($_at) | ${below}))`)
        : undefined,
    assigns: left.assigns || right.assigns,
    crosses: union(
      left.crosses,
      right.crosses && `(${isRoot} as $_isRoot | ${left.jq} | ${right.crosses} | select($_isRoot or . == "any"))`,
    ),
    origin: left.movesItems ? 'empty' : join(originOf(left), originOf(right)),
    movesItems: right.movesItems,
    combined:
      left.combined &&
      (right.jq.includes('$_path') ? `(${left.combined} | ${right.jq})` : applyTo(left.combined, right)),
    detached:
      right.detached === 'true'
        ? 'true'
        : union(
            left.detached,
            right.detached && join(left.jq, right.detached),
            right.withoutInput && `isempty(${left.jq})`,
          ),
    effects: union(
      left.movesItems ? copied(left) : left.effects,
      right.effects && `_piped_effects(${originOf(left)}; ${left.jq}; ${changes}; ${right.effects})`,
    ),
    candidates: union(left.candidates, isSelection(right) ? left.jq : undefined),
    lists: union(left.lists, right.lists && join(left.jq, right.lists)),
  };
}

function assignment(operator: string, left: Expression, right: Expression): Expression {
  const create = (paths: string | undefined, value: string) => (paths ? `_update(${paths} | nulls; ${value})` : '.');
  const prepare = `${create(left.lists, '[]')} | ${create(left.candidates, 'null')}`;
  if (operator === '|=') {
    const update = `($_path + $_step) as $_path | _update(getpath($_step); ${right.jq})`;
    const withPath = `reduce path(${left.jq}) as $_step (.; ${update})`;
    const jq = right.jq.includes('$_path') ? withPath : `_update(${left.jq}; ${completeOf(right)})`;
    return { jq: `(${prepare} | ${jq})`, origin: '.', effects: union(read(pipe(left, right)), tracked(left, 'write')) };
  }
  const isConstant = right.withoutInput && !right.crosses && !/_get|\$_doc|\(\.\)/.test(right.jq);
  const value = operator === '=' ? '$_value' : operation(operator.replace('=', ''), '.', '$_value');
  return {
    jq: `(${prepare} | [${readOnly(completeOf(right))}] as $_values | _update(${left.jq}; reduce $_values[] as $_value (.; ${value})))`,
    origin: '.',
    effects: union(
      left.effects,
      copied(right),
      operator === '=' ? undefined : tracked(left, 'inspect'),
      tracked(left, 'write'),
    ),
    crosses: isConstant ? undefined : '"roots"',
  };
}

export function binary(operator: string, left: Expression, right: Expression): Expression {
  if (operator === '|') return pipe(left, right);
  if (/^([|+*-]=|=$)/.test(operator)) return { ...assignment(operator, left, right), assigns: true };
  if (operator === ',') return sequence(left, right);
  return {
    crosses: operator === '//' ? `(select(any(${left.jq}; .) | not) | "roots")` : '"roots"',
    withoutInput: left.withoutInput && right.withoutInput && operation(operator, left.withoutInput, right.withoutInput),
    ...calculation(operator, left, right),
  };
}

function sequence(left: Expression, right: Expression): Expression {
  const operands = [left, ...(right.operands ?? [right])];
  const each = (filterOf: (operand: Expression) => string | undefined) => union(...operands.map(filterOf));
  // Nodes are printed after all operands have run.
  const nodes = `getpath(${each((operand) => `_paths(${uncheckedOf(operand)})`)}) | iterables`;
  const checks = `${checkMissing(each(visitsOf), nodes)} | ${checkInOrder(operands)}`;
  const check = (input: string) => `[${join(input, checks)}] as $_checked | `;
  return {
    jq: `(${check('.')}${each(({ jq }) => jq)})`,
    apply: (input) => `(${check(input)}${each((operand) => applyTo(input, operand))})`,
    operands,
    unchecked: each(uncheckedOf)!,
    visits: each(visitsOf),
    withoutInput: each(({ withoutInput }) => withoutInput),
    crosses: '"any"',
    effects: each(read),
    detached: right.detached && left.detached,
  };
}

function calculation(operator: string, left: Expression, right: Expression): Expression {
  const jq = operation(operator, completeOf(left), completeOf(right));
  const { detached } = left;
  const effects = union(...[left, right].map(/^(and|or)$/.test(operator) ? tested : inspected));
  if (operator === '//') {
    const unchecked = operation(operator, uncheckedOf(left), uncheckedOf(right));
    const fallback = visitsOf(right);
    return {
      jq: right.origin === 'empty' && !right.effects ? jq : `(${checkMissing(visitsOf(left), unchecked)} | ${jq})`,
      unchecked,
      visits: union(visitsOf(left), fallback && `(select(any(${uncheckedOf(left)}; .) | not) | ${fallback})`),
      effects: union(tested(left), read(right)),
      detached: `(if any(${left.jq}; .) then ${detached ?? false} else ${right.detached ?? false} end)`,
    };
  }
  if (/^(==|[<>]=?)$/.test(operator))
    return { jq, detached, effects, origin: 'empty', visits: union(visitsOf(left), visitsOf(right)) };
  if (operator === '-')
    return {
      jq,
      detached,
      effects: union(
        effects,
        tracked({ jq: `${right.jq} as $_items | ${left.jq} | .[] | select(IN($_items[]))` }, 'inspect'),
      ),
      origin: originOf(left),
      movesItems: true,
    };
  if (!/^[+*]/.test(operator)) return { jq, detached, effects, origin: 'empty' };
  const spansDocuments = [left, right].every((side) => isSelection(side) || side.jq.includes('$_doc'));
  const combined = spansDocuments ? operation(operator, overAll(left, left.jq), overAll(right, right.jq)) : undefined;
  return {
    jq,
    origin: originOf(left),
    combined,
    detached: union(detached, right.detached && `(select(isempty(${readOnly(left.jq)})) | ${right.detached})`),
    effects: union(
      (operator === '+' ? inspected : read)(left),
      copied(right),
      operator === '+' ? inspected({ ...right, effects: undefined }) : undefined,
    ),
  };
}
