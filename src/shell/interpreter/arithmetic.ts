// Signed 64-bit arithmetic. As in bash, an expression is parsed after expansion, and a variable may hold an expression.

import { ExpansionError, FatalError } from '../command.ts';
import type { State } from './state.ts';

type Operation = (a: bigint, b: bigint) => bigint | boolean;

const wrap = (value: bigint | boolean) => BigInt.asIntN(64, BigInt(value));

/** Exponentiation by squaring, which keeps intermediate values within 64 bits. */
function power(base: bigint, exponent: bigint): bigint {
  if (exponent === 0n) return 1n;
  const evenPart = power(wrap(base * base), exponent / 2n);
  return exponent % 2n === 0n ? evenPart : wrap(evenPart * base);
}

/** The operators, from the lowest precedence to the highest. */
const levels: Record<string, Operation>[] = [
  { '||': (a, b) => Boolean(a || b) },
  { '&&': (a, b) => Boolean(a && b) },
  { '|': (a, b) => a | b },
  { '^': (a, b) => a ^ b },
  { '&': (a, b) => a & b },
  { '==': (a, b) => a === b, '!=': (a, b) => a !== b },
  { '<': (a, b) => a < b, '>': (a, b) => a > b, '<=': (a, b) => a <= b, '>=': (a, b) => a >= b },
  { '<<': (a, b) => a << (b & 63n), '>>': (a, b) => a >> (b & 63n) },
  { '+': (a, b) => a + b, '-': (a, b) => a - b },
  { '*': (a, b) => a * b, '/': (a, b) => a / b, '%': (a, b) => a % b },
  { '**': power },
];
const operators = new Map(
  levels.flatMap((each, level) => Object.entries(each).map(([name, apply]) => [name, { level, apply }] as const)),
);
/** A number, a name, an operator, any other character, or '' at the end. */
const tokenPattern = /[ \t\n]*(\d[\w#@]*|\w+|\+\+|--|\*\*|&&|\|\||(?:<<|>>|[-+*/%&|^<>=!])=?|.|$)/sy;
const digits = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ@_';
const maxDepth = 100;
const maxCharacters = 1_000_000;

const nameAndSubscript = /^(\w+)(?:\[(.*)\])?$/s;
const basePrefix = /^(\d+#|0x|0)/i;
const plainDecimal = /^(0|-?[1-9]\d{0,17})$/;

/** The base that a constant's prefix selects: none, "0", "0x" or "BASE#". */
function baseOf(prefix: string): number {
  if (prefix === '') return 10;
  if (prefix === '0') return 8;
  if (prefix.toLowerCase() === '0x') return 16;
  return Number.parseInt(prefix, 10);
}

export function evaluate(source: string, state: State, depth = 0, work = { characters: 0 }): bigint {
  if (plainDecimal.test(source)) return BigInt(source);
  const text = source.replace(/^[ \t\n]+/, '');
  let token = '';
  let start = 0;
  let end = 0;
  /** Inside a branch that is parsed but not evaluated. */
  let skipping = false;
  /** Where the innermost expression that may be an assignment starts. In 1+x=3, x cannot be assigned to. */
  let targetStart = 0;

  function fail(problem: string, rest = text.slice(start), subject = text): never {
    throw new ExpansionError(`${subject}: ${problem} (error token is "${rest}")`);
  }

  /** Consumes the current token and returns it. A name's subscript is part of its token. */
  function next(): string {
    const previous = token;
    tokenPattern.lastIndex = end;
    token = tokenPattern.exec(text)?.[1] ?? '';
    end = tokenPattern.lastIndex;
    if (token) start = end - token.length;
    if (/^\w/.test(token) && text[end] === '[') {
      let open = 0;
      do {
        if (text[end] === '\\') end++;
        else if (text[end] === '[') open++;
        else if (text[end] === ']') open--;
        end++;
      } while (end < text.length && open > 0);
      if (open > 0) fail('bad array subscript');
      token = text.slice(start, end);
    }
    return previous;
  }

  function accept(wanted: string): boolean {
    if (token !== wanted) return false;
    next();
    return true;
  }

  const atName = () => /^[A-Za-z_]/.test(token);

  function branch(isTaken: boolean, parse: () => bigint): bigint {
    const before = skipping;
    skipping ||= !isTaken;
    const value = parse();
    skipping = before;
    return value;
  }

  function calculate(operator: string, a: bigint, b: bigint, at: number): bigint {
    if (skipping) return 0n;
    if (b === 0n && '/%'.includes(operator)) fail('division by 0', text.slice(at));
    if (b < 0n && operator === '**') fail('exponent less than 0');
    return wrap(operators.get(operator)!.apply(a, b));
  }

  function constant(): bigint {
    const subject = text.slice(0, end);
    const word = next();
    const prefix = basePrefix.exec(word)?.[0] ?? '';
    const rest = word.slice(prefix.length);
    const base = baseOf(prefix);
    if (base < 2 || base > 64) fail('invalid arithmetic base', word, subject);
    if (prefix.endsWith('#') && rest === '') fail('invalid integer constant', word, subject);
    const isCaseSensitive = base > 36;
    let value = 0n;
    for (const char of isCaseSensitive ? rest : rest.toLowerCase()) {
      const digit = digits.indexOf(char);
      if (digit < 0 || digit >= base) fail('value too great for base', word, subject);
      value = wrap(value * BigInt(base) + BigInt(digit));
    }
    return value;
  }

  function variable(prefix?: string): bigint {
    const isTarget = start === targetStart;
    const [, name = '', index] = nameAndSubscript.exec(next()) ?? [];
    const evaluateNested = (expression: string) => (skipping ? 0n : evaluate(expression, state, depth + 1, work));
    const subscript = index?.replace(/^'(.*)'$/s, '$1').replace(/\\([[\]"'\\])/g, '$1');
    let key = subscript;
    if (subscript && !(state.value(name) instanceof Map)) key = String(evaluateNested(subscript));
    const get = () => {
      const value = state.getAt(name, key);
      const isSet = value !== undefined || (key !== undefined && state.value(name) !== undefined);
      if (!isSet && state.options.nounset && !skipping) throw new FatalError(`${name}: unbound variable`);
      return evaluateNested(value ?? '');
    };
    const set = (value: bigint) => {
      if (!skipping) state.setAt(name, key, String(value));
      return value;
    };
    if (prefix || token === '++' || token === '--') {
      const before = get();
      const operator = prefix ?? next();
      const after = set(wrap(operator === '++' ? before + 1n : before - 1n));
      return prefix ? after : before;
    }
    const isAssignment = isTarget && token.endsWith('=') && !operators.has(token);
    if (!isAssignment) return get();
    const operator = next().slice(0, -1);
    if (!operator) return set(assignment());
    return set(calculate(operator, get(), assignment(), start));
  }

  function operand(): bigint {
    if (atName()) return variable();
    if (/^\d/.test(token)) return constant();
    if (token === '++' || token === '--') {
      const prefix = next();
      return atName() ? variable(prefix) : operand();
    }
    if (accept('+')) return operand();
    if (accept('-')) return wrap(-operand());
    if (accept('!')) return wrap(!operand());
    if (accept('~')) return ~operand();
    if (!accept('(')) fail('syntax error: operand expected');
    const value = sequence();
    return accept(')') ? value : fail("missing `)'");
  }

  function binary(lowest: number): bigint {
    let left = operand();
    while (true) {
      // In 1--2, the second sign belongs to the operand.
      if (token === '++' || token === '--') {
        end--;
        token = text.slice(start, end);
      }
      const level = operators.get(token)?.level;
      if (level === undefined || level < lowest) return left;
      const operator = next();
      const at = start;
      const shortCircuits = left === 0n ? operator === '&&' : operator === '||';
      const isRightAssociative = operator === '**';
      const right = branch(!shortCircuits, () => binary(isRightAssociative ? level : level + 1));
      left = calculate(operator, left, right, at);
    }
  }

  function conditional(): bigint {
    const test = binary(0);
    if (!accept('?')) return test;
    if (token === ':' || !token) fail('expression expected');
    const consequent = branch(test !== 0n, sequence);
    if (!accept(':')) fail("`:' expected for conditional expression");
    const alternate = branch(test === 0n, conditional);
    return test ? consequent : alternate;
  }

  function assignment(): bigint {
    targetStart = start;
    return conditional();
  }

  function sequence(): bigint {
    let value = assignment();
    while (accept(',')) value = assignment();
    return value;
  }

  work.characters += source.length;
  if (work.characters > maxCharacters)
    throw new FatalError(`arithmetic exceeds the limit of ${maxCharacters} characters`);
  if (depth > maxDepth) fail('expression recursion level exceeded');
  if (!text) return 0n;
  next();
  const value = sequence();
  if (token.endsWith('=')) fail('attempted assignment to non-variable');
  if (token) fail(/^[\w():]/.test(token) ? 'syntax error in expression' : 'syntax error: invalid arithmetic operator');
  return value;
}
