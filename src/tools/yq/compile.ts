// Compiles a yq expression to jq. The two look alike, but differ in tokens, precedence and many operators.

import { compileCall } from './calls.ts';
import {
  checkInOrder,
  completeOf,
  copied,
  type Expression,
  effectOn,
  inspected,
  isSelection,
  literal,
  originOf,
  overAll,
  read,
  readOnly,
  tracked,
  union,
  visitsOf,
} from './expression.ts';
import type { Notations } from './notation.ts';
import { binary, pipe } from './operators.ts';
import { functions } from './prelude.ts';
import { Precedence, precedenceOf, tokenize } from './tokens.ts';

export interface Environment {
  /** The JSON for env(NAME), strenv(NAME), load("FILE") or load_str("FILE"). */
  resolve(operator: string, argument: string): string;
  /**
   * Collects the operators that affect printing, such as "explode", "merge" and "comments". Also "acrossDocuments",
   * if eval-all would combine documents in a way that `combined` does not cover.
   */
  used: Set<string>;
  notations: Notations;
  /** Collects the operations whose result may differ from yq's. */
  uncertain: Set<string>;
}

const interpolation = /\\\(((?:[^()]|\([^()]*\))*)\)/g;
/** An interpolation, an escaped character, or plain text. */
const stringPart = new RegExp(String.raw`${interpolation.source}|\\(.)|[^\\]+`, 'gs');
const escapes: Record<string, string> = { n: '\n', t: '\t', r: '\r', '"': '"', '\\': '\\' };

/** The operators whose result `Environment.resolve` supplies. */
const externalOperators = ['env', 'strenv', 'load', 'loadstr'];

/** The token sequences after ".." that are compiled specially. */
const clearsAttribute = { length: 3, pattern: /^(comments|style)\|?=""$/ };
const selectsScalars = { length: 7, pattern: /^\|select\((tag|type)=="!!(str|int|float|bool)"\)$/ };

function unexpected(token: string | undefined): Error {
  if (token && /^@?[a-z]/i.test(token)) {
    return new Error(`invalid input text "${token}": it is not a file, or an operator that is supported here`);
  }
  const place = token ? `near ${token}` : 'at its end';
  return new Error(`bad expression, please check expression syntax ${place}`);
}

function spansDocuments(operator: string, left: Expression, right: Expression): boolean {
  if (operator === '|') return isSelection(left) && Boolean(right.combined);
  const assignsComparesOrSubtracts = /[=<>-]/.test(operator);
  return assignsComparesOrSubtracts && isSelection(right);
}

function recordOperator(operator: string, left: Expression, right: Expression, { used, uncertain }: Environment): void {
  if (spansDocuments(operator, left, right)) used.add('acrossDocuments');
  if (operator.startsWith('*')) used.add('merge');
  if (operator.startsWith('+') && right.jq.startsWith('"')) used.add('appendString');

  const changesInput = [left, right].some(({ assigns, detached }) => assigns && !detached);
  if (operator === ',' && changesInput) uncertain.add('an assignment next to ","');
}

/** VALUE as $NAME ireduce (INITIAL; STEP) */
function reduction(value: Expression, name: string, operands: Expression[]): Expression {
  const [initial, step] = operands;
  const steps = operands.map(completeOf).join('; ');
  const reduce = (items: string) => `(reduce ${items} as ${name} (${steps}))`;
  const mergesRoots = value.jq === '(.)' && steps.includes('_multiply((.);');

  let stepEffects: string | undefined;
  if (initial && step?.effects) stepEffects = `(${value.jq} as ${name} | _untracked(${initial.jq}; ${step.effects}))`;
  return {
    jq: reduce(completeOf(value)),
    crosses: '"roots"',
    combined: reduce(overAll(value, value.jq)),
    effects: union(copied(value), stepEffects),
    origin: mergesRoots ? '.' : 'empty',
  };
}

function variable(name: string): Expression {
  const jq = `(select(${name} != _unbound) | ${name})`;
  return { jq, withoutInput: jq, apply: (input) => `([${input}] as $_ignored | ${jq})` };
}

/** Throws for a syntax error or an unsupported operator. */
export function compile(source: string, environment: Environment): Expression {
  const tokens = tokenize(source);

  function accept(token: string): boolean {
    if (tokens[0] !== token) return false;
    tokens.shift();
    return true;
  }

  function isNext({ length, pattern }: { length: number; pattern: RegExp }): boolean {
    return pattern.test(tokens.slice(0, length).join(''));
  }

  function expect(token: string): void {
    if (!accept(token)) throw unexpected(tokens[0]);
  }

  function parse(minimum = Precedence.None): Expression {
    let left = postfix(primary());
    for (;;) {
      const [operator = ''] = tokens;
      const precedence = precedenceOf(operator);
      if (precedence <= minimum) return left;
      tokens.shift();
      if (operator === 'as') {
        left = binding(left);
        continue;
      }
      // Operators of equal precedence associate to the right in yq. For pipes it makes no difference.
      const right = parse(operator === '|' ? precedence : precedence - 1);
      recordOperator(operator, left, right, environment);
      left = binary(operator, left, right);
    }
  }

  function binding(value: Expression): Expression {
    const name = tokens.shift();
    if (!name?.startsWith('$')) throw unexpected(name);
    if (accept('ireduce')) return reduction(value, name, callArguments());

    expect('|');
    if (isSelection(value)) environment.used.add('acrossDocuments');
    const body = parse(Precedence.Logical);
    const bind = (jq: string, values = completeOf(value)) =>
      `(_or_else(${readOnly(values)}; _unbound) as ${name} | ${jq})`;
    return {
      jq: bind(completeOf(body)),
      withoutInput: body.withoutInput && bind(body.withoutInput, value.withoutInput ?? 'empty'),
      crosses: '"roots"',
      origin: bind(originOf(body)),
      detached: body.detached && bind(body.detached),
      effects: union(copied(value), body.effects && bind(body.effects)),
    };
  }

  function callArguments({ commasSeparate = false } = {}): Expression[] {
    if (!accept('(') || accept(')')) return [];
    const all: Expression[] = [];
    do all.push(parse(commasSeparate ? Precedence.Comma : Precedence.None));
    while (accept(';') || accept(','));
    expect(')');
    return all;
  }

  function stringLiteral(token: string): string {
    const content = token.slice(1, -1).replace(stringPart, (text, code, escaped) => {
      if (!code) return JSON.stringify(escapes[escaped] ?? text).slice(1, -1);
      const value = completeOf(compile(code, environment));
      return `\\(_or_else(${value}; "") | tostring)`;
    });
    return `"${content}"`;
  }

  function string(token: string): Expression {
    const jq = stringLiteral(token);
    const interpolated: Expression[] = [];
    for (const [, code] of token.matchAll(stringPart)) {
      if (code) interpolated.push(compile(code, environment));
    }
    return {
      ...literal(jq),
      effects: union(...interpolated.map(inspected)),
      withoutInput: stringLiteral(token.replace(interpolation, '')),
    };
  }

  function field(token: string): Expression {
    const name = token.slice(1);
    if (!name) return { jq: '(.)' };
    const key = name.startsWith('"') ? stringLiteral(name) : JSON.stringify(name);
    return { jq: `_get(${key}; $_readOnly)` };
  }

  function slice(target: Expression, from: string): Expression {
    const to = tokens[0] === ']' ? 'null' : parse().jq;
    expect(']');
    return {
      jq: `(${target.jq})[${from}:${to}]`,
      origin: originOf(target),
      movesItems: true,
      effects: inspected(target),
    };
  }

  function index(target: Expression): Expression {
    if (accept(']')) {
      const visits = '(select(. == null and ($_readOnly | not)) | [null])';
      return pipe(target, { jq: '.[]?', lists: '.', visits });
    }
    if (accept(':')) return slice(target, '0');
    const key = parse().jq;
    if (accept(':')) return slice(target, key);
    expect(']');

    const isNumber = /^\(\d+\)$/.test(key);
    const missingItem = `${target.jq} | arrays | select(length <= ${key})[${key}]`;
    return {
      jq: `(${key} as $_key | ${target.jq} | _get($_key; $_readOnly))`,
      detached: target.detached,
      effects: isNumber ? union(target.effects, effectOn(missingItem, 'index')) : target.effects,
    };
  }

  function postfix(target: Expression): Expression {
    if (accept('[')) return postfix(index(target));
    if (accept('?')) return postfix({ jq: `(${target.jq})?` });
    const [next = ''] = tokens;
    if (!next.startsWith('.') || next.startsWith('..')) return target;
    tokens.shift();
    return postfix(pipe(target, field(next)));
  }

  function object(): Expression {
    const entries: [key: Expression, value: Expression][] = [];
    while (!accept('}')) {
      const key = parse(Precedence.Comma);
      expect(':');
      entries.push([key, parse(Precedence.Comma)]);
      accept(',');
    }

    function build(jqOf: (part: Expression) => string): string {
      const pairs = entries.map(([key, value]) => `[{(${jqOf(key)} | tostring): (${jqOf(value)})}]`);
      return `_object([${pairs.join(', ')}])`;
    }

    const values = entries.map(([, value]) => value);
    return {
      jq: `(${checkInOrder(values)} as $_checked | ${build(completeOf)})`,
      visits: union(...values.map(visitsOf)),
      withoutInput: build(({ withoutInput }) => withoutInput ?? 'empty'),
      origin: 'empty',
      effects: union(...entries.flatMap(([key, value]) => [read(key), copied(value)])),
    };
  }

  function call(token: string): Expression {
    const name = token.toLowerCase().replaceAll('_', '');
    if (externalOperators.includes(name)) {
      expect('(');
      const argument = tokens.shift() ?? '';
      if (!accept(')')) throw new Error(`${token} supports only a literal argument`);
      const json = environment.resolve(name, argument.replace(/^"|"$/g, ''));
      return literal(`(${json})`);
    }
    const target = functions.get(name);
    if (!target) throw unexpected(token);
    environment.used.add(name);
    const operands = callArguments({ commasSeparate: name === 'sub' });
    return compileCall({ token, name, target, operands });
  }

  function recursiveDescent(token: string): Expression {
    if (isNext(clearsAttribute)) {
      const effect = tokens[0] === 'comments' ? 'comments' : 'style';
      tokens.splice(0, clearsAttribute.length);
      environment.used.add(effect);
      return { jq: '(.)', effects: effectOn('.', effect) };
    }
    if (token === '...') {
      throw new Error('... is supported only before comments="" and style="". Use .. for all values');
    }

    const findsScalars = isNext(selectsScalars);
    const skipped = findsScalars ? '$_inherited + [$_doc.aliases[][0]]' : '$_inherited';
    return {
      jq: `_descend($_root; ${skipped}; ${findsScalars})`,
      effects: tracked({ jq: 'iterables' }, 'inspect'),
    };
  }

  function parseUntil(closing: string): Expression {
    const inner = parse();
    expect(closing);
    return inner;
  }

  function array(): Expression {
    if (accept(']')) return literal('[]');
    const inner = parseUntil(']');
    const items = completeOf(inner);
    return {
      ...literal(`[${items}]`),
      crosses: '"roots"',
      withoutInput: '[]',
      detached: '(. == $_root)',
      effects: copied(inner),
      visits: visitsOf(inner),
      combined: `[${overAll(inner, items)}]`,
    };
  }

  function primary(): Expression {
    const token = tokens.shift();
    if (token === undefined) throw unexpected(token);
    if (token === '..' || token === '...') return recursiveDescent(token);
    if (token === '{') return object();
    if (token === '[') return array();
    if (token === '(') return parseUntil(')');
    if (token === '~') return literal('null');
    if (token.startsWith('.')) return field(token);
    if (token.startsWith('"') && token.length > 1) return string(token);
    if (/^-?\d/.test(token)) return literal(`(${environment.notations.encode(token)})`);
    if (/^\$\w/.test(token)) return variable(token);
    return call(token);
  }

  const expression = tokens.length > 0 ? parse() : { jq: '.' };
  if (tokens.length > 0) throw unexpected(tokens[0]);
  return expression;
}
