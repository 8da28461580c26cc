// Signed 64-bit arithmetic. As in bash, an expression is parsed after expansion, and a variable may hold an expression.

import { ExpansionError, FatalError } from '../command.ts';
import type { State } from './state.ts';

type Operation = (a: bigint, b: bigint) => bigint | boolean;

const wrap = (value: bigint | boolean) => BigInt.asIntN(64, BigInt(value));
const power = (a: bigint, b: bigint): bigint => (b ? wrap(power(wrap(a * a), b / 2n) * (b % 2n ? a : 1n)) : 1n);

/** From the lowest precedence to the highest. */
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
const tokenPattern = /\s*(\d[\w#@]*|\w+|\+\+|--|\*\*|&&|\|\||(?:<<|>>|[-+*/%&|^<>=!])=?|\S|$)/y;
const digits = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ@_';
const maxDepth = 100;
const maxCharacters = 1_000_000;

export function evaluate(source: string, state: State, depth = 0, work = { characters: 0 }): bigint {
  if (/^(0|-?[1-9]\d{0,17})$/.test(source)) return BigInt(source);
  const text = source.trimStart();
  let token = '';
  let start = 0;
  let end = 0;
  /** Inside a branch that is parsed but not evaluated. */
  let skipping = false;

  function fail(problem: string, rest = text.slice(start), subject = text): never {
    throw new ExpansionError(`${subject}: ${problem} (error token is "${rest}")`);
  }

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
        else open += Number(text[end] === '[') - Number(text[end] === ']');
      } while (++end < text.length && open > 0);
      if (open > 0) fail('bad array subscript');
      token = text.slice(start, end);
    }
    return previous;
  }

  const accept = (wanted: string) => token === wanted && next() === wanted;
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
    const [subject, word] = [text.slice(0, end), next()];
    const [, prefix = '', rest = ''] = /^(\d+#|0x|0)?(.*)/i.exec(word) ?? [];
    const base = { '': 10, '0': 8, '0x': 16 }[prefix.toLowerCase()] ?? Number.parseInt(prefix, 10);
    if (base < 2 || base > 64) fail('invalid arithmetic base', word, subject);
    return [...(base > 36 ? rest : rest.toLowerCase())].reduce((value, char) => {
      const digit = digits.indexOf(char);
      if (digit < 0 || digit >= base) fail('value too great for base', word, subject);
      return wrap(value * BigInt(base) + BigInt(digit));
    }, 0n);
  }

  function variable(prefix?: string): bigint {
    const [, name = '', index] = /^(\w+)(?:\[(.*)\])?$/s.exec(next()) ?? [];
    const inner = (expression: string) => (skipping ? 0n : evaluate(expression, state, depth + 1, work));
    const subscript = index?.replace(/^'(.*)'$/s, '$1').replace(/\\([[\]"'\\])/g, '$1');
    const key = subscript && (state.value(name) instanceof Map ? subscript : String(inner(subscript)));
    const get = () => {
      const value = key === undefined ? state.get(name) : (state.getAt(name, key) ?? '');
      if (value === undefined && state.options.nounset && !skipping) throw new FatalError(`${name}: unbound variable`);
      return inner(value ?? '');
    };
    const set = (value: bigint) => {
      if (!skipping) state.setAt(name, key, String(value));
      return value;
    };
    if (prefix || token === '++' || token === '--') {
      const before = get();
      const after = set(wrap(before + ((prefix ?? next()) === '++' ? 1n : -1n)));
      return prefix ? after : before;
    }
    if (!token.endsWith('=') || operators.has(token)) return get();
    const operator = next().slice(0, -1);
    return set(operator ? calculate(operator, get(), conditional(), start) : conditional());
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
    for (let left = operand(); ; ) {
      // In 1--2, the second sign belongs to the operand.
      if (token === '++' || token === '--') token = text.slice(start, --end);
      const level = operators.get(token)?.level ?? -1;
      if (level < lowest) return left;
      const [operator, at] = [next(), start];
      const right = branch(operator !== (left ? '||' : '&&'), () => binary(operator === '**' ? level : level + 1));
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

  function sequence(): bigint {
    let value = conditional();
    while (accept(',')) value = conditional();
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
