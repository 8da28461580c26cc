// Compiles the binary operators: pipes, assignments, commas, comparisons and arithmetic.

import {
  applyTo,
  checkInOrder,
  checkMissing,
  completeOf,
  copied,
  type Expression,
  inspected,
  isSelection,
  join,
  originOf,
  overAll,
  read,
  readOnly,
  tested,
  tracked,
  uncheckedOf,
  union,
  visitsOf,
} from './expression.ts';

const isAssignment = (operator: string) => /^([|+*-]=|=$)/.test(operator);
const isLogical = (operator: string) => operator === 'and' || operator === 'or';

function operation(operator: string, a: string, b: string): string {
  if (operator === '//') return `_alternative(${a}; ${b})`;
  if (operator === '==') return `_equals(_or_null(${a}); _or_null(${b}))`;
  if (/^[<>]/.test(operator)) return `_compare(_or_null(${a}); _or_null(${b}); .[0] ${operator} .[1])`;
  if (operator === '!=') return readOnly(`${operation('==', a, b)} | not`);
  if (isLogical(operator)) return readOnly(`_or_null(${a}) ${operator} _or_null(${b})`);
  if (operator === '%') return readOnly(`_modulo(${a}; ${b})`);
  if (operator === '+') return readOnly(`_sum([${a}]; [${b}])`);
  if (operator.startsWith('*')) return readOnly(`_multiply(${a}; ${b}; "${operator.slice(1)}")`);
  return readOnly(`${a} as $_left | $_left ${operator} ${b}`);
}

function pipedVisits(left: Expression, right: Expression): string | undefined {
  if (!left.visits && !right.visits && !right.origin) return undefined;
  const relative = right.visits === 'empty' ? undefined : visitsOf(right);
  if (!relative) return union(visitsOf(left));
  const absolute = `(_paths(${uncheckedOf(left)}) as $_at | $_at + (getpath($_at) | ${relative}))`;
  return union(visitsOf(left), absolute);
}

function pipedCrosses(left: Expression, right: Expression): string | undefined {
  if (!right.crosses) return union(left.crosses);
  const isRoot = `any(_paths(${originOf(left)}); . == [])`;
  const ofRight = `(${isRoot} as $_isRoot | ${left.jq} | ${right.crosses} | select($_isRoot or . == "any"))`;
  return union(left.crosses, ofRight);
}

function pipedCombined({ combined }: Expression, right: Expression): string | undefined {
  if (!combined) return undefined;
  return right.jq.includes('$_path') ? `(${combined} | ${right.jq})` : applyTo(combined, right);
}

function pipedDetached(left: Expression, right: Expression): string | undefined {
  if (right.detached === 'true') return 'true';
  const conditions = [left.detached];
  if (right.detached) conditions.push(join(left.jq, right.detached));
  if (right.withoutInput) conditions.push(`isempty(${left.jq})`);
  return union(...conditions);
}

function pipedEffects(left: Expression, right: Expression): string | undefined {
  const ofLeft = left.movesItems ? copied(left) : left.effects;
  if (!right.effects) return union(ofLeft);
  const changes = Boolean(left.movesItems || left.assigns);
  return union(ofLeft, `_piped_effects(${originOf(left)}; ${left.jq}; ${changes}; ${right.effects})`);
}

export function pipe(left: Expression, right: Expression): Expression {
  const apply = (input: string) => applyTo(applyTo(input, left), right);
  return {
    jq: join(left.jq, right.jq),
    apply,
    withoutInput: left.withoutInput || right.withoutInput ? apply('empty') : undefined,
    visits: pipedVisits(left, right),
    assigns: left.assigns || right.assigns,
    crosses: pipedCrosses(left, right),
    origin: left.movesItems ? 'empty' : join(originOf(left), originOf(right)),
    movesItems: right.movesItems,
    combined: pipedCombined(left, right),
    detached: pipedDetached(left, right),
    effects: pipedEffects(left, right),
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

  const readsInput = /_get|\$_doc|\(\.\)/.test(right.jq);
  const isConstant = right.withoutInput && !right.crosses && !readsInput;
  const value = operator === '=' ? '$_value' : operation(operator.replace('=', ''), '.', '$_value');
  const values = readOnly(completeOf(right));
  const update = `_update(${left.jq}; reduce $_values[] as $_value (.; ${value}))`;
  return {
    jq: `(${prepare} | [${values}] as $_values | ${update})`,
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
  if (isAssignment(operator)) return { ...assignment(operator, left, right), assigns: true };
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
  const paths = each((operand) => `_paths(${uncheckedOf(operand)})`);
  // Nodes are printed after all operands have run.
  const nodes = `getpath(${paths}) | iterables`;
  const checks = `${checkMissing(each(visitsOf), nodes)} | ${checkInOrder(operands)}`;
  const checked = (input: string, results: string | undefined) =>
    `([${join(input, checks)}] as $_checked | ${results})`;
  const results = each(({ jq }) => jq);
  const resultsFor = (input: string) => each((operand) => applyTo(input, operand));

  return {
    jq: checked('.', results),
    apply: (input) => checked(input, resultsFor(input)),
    operands,
    unchecked: each(uncheckedOf)!,
    visits: each(visitsOf),
    withoutInput: each(({ withoutInput }) => withoutInput),
    crosses: '"any"',
    effects: each(read),
    detached: right.detached && left.detached,
  };
}

/** LEFT // RIGHT */
function alternative(jq: string, left: Expression, right: Expression): Expression {
  const unchecked = operation('//', uncheckedOf(left), uncheckedOf(right));
  const hasConstantFallback = right.origin === 'empty' && !right.effects;

  const visits = [visitsOf(left)];
  const fallbackVisits = visitsOf(right);
  if (fallbackVisits) visits.push(`(select(any(${uncheckedOf(left)}; .) | not) | ${fallbackVisits})`);
  return {
    jq: hasConstantFallback ? jq : `(${checkMissing(visitsOf(left), unchecked)} | ${jq})`,
    unchecked,
    visits: union(...visits),
    effects: union(tested(left), read(right)),
    detached: `(if any(${left.jq}; .) then ${left.detached ?? false} else ${right.detached ?? false} end)`,
  };
}

/** "+" and "*", which copy the nodes of the right operand into the left one. */
function combination(operator: string, jq: string, left: Expression, right: Expression): Expression {
  const spansDocuments = [left, right].every((side) => isSelection(side) || side.jq.includes('$_doc'));
  const combined = spansDocuments ? operation(operator, overAll(left, left.jq), overAll(right, right.jq)) : undefined;

  const detached = [left.detached];
  if (right.detached) detached.push(`(select(isempty(${readOnly(left.jq)})) | ${right.detached})`);

  const effects =
    operator === '+'
      ? union(inspected(left), copied(right), inspected({ ...right, effects: undefined }))
      : union(read(left), copied(right));
  return { jq, origin: originOf(left), combined, detached: union(...detached), effects };
}

function calculation(operator: string, left: Expression, right: Expression): Expression {
  const jq = operation(operator, completeOf(left), completeOf(right));
  if (operator === '//') return alternative(jq, left, right);
  if (operator === '+' || operator.startsWith('*')) return combination(operator, jq, left, right);

  const { detached } = left;
  const effectsOf = isLogical(operator) ? tested : inspected;
  const effects = union(effectsOf(left), effectsOf(right));
  if (operator === '-') {
    const removedItems = { jq: `${right.jq} as $_items | ${left.jq} | .[] | select(IN($_items[]))` };
    return {
      jq,
      detached,
      effects: union(effects, tracked(removedItems, 'inspect')),
      origin: originOf(left),
      movesItems: true,
    };
  }
  if (['==', '<', '<=', '>', '>='].includes(operator)) {
    return { jq, detached, effects, origin: 'empty', visits: union(visitsOf(left), visitsOf(right)) };
  }
  return { jq, detached, effects, origin: 'empty' };
}
