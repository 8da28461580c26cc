// POSIX regular expressions, for [[ =~ ]].

import { loadModule } from '../../base/env/load-module.ts';
import { FatalError } from '../command.ts';

/** POSIX character classes, which globs have too. */
export const classes = new Map(
  Object.entries({
    alnum: '\\p{L}0-9',
    alpha: '\\p{L}',
    ascii: '\\x00-\\x7f',
    blank: ' \\t',
    cntrl: '\\p{Cc}',
    digit: '0-9',
    graph: '\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}',
    lower: '\\p{Ll}',
    print: '\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}\\p{Zs}',
    punct: '\\p{P}\\p{S}',
    space: '\\s\\v',
    upper: '\\p{Lu}',
    word: '\\p{L}\\w',
    xdigit: '0-9A-Fa-f',
  }),
);

/** A bracket expression, an escape sequence or a character. */
const token = /\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\?./gsu;
const tokenize = (pattern: string): string[] => pattern.match(token) ?? [];

/** Inside a bracket expression, a backslash is an ordinary character. */
export const endsInBracket = (pattern: string): boolean =>
  pattern.length <= maxSource && tokenize(pattern).includes('[');

function classOf(name: string): string {
  if (!classes.has(name)) throw new SyntaxError(`invalid character class: ${name}`);
  return classes.get(name)!;
}

function translateBracketExpression(token: string): string {
  const classOrSpecial = /\[:(\w+):\]|[\\[\]]/g;
  const members = token
    .slice(1, -1)
    .replace(classOrSpecial, (all, name?: string) => (name ? classOf(name) : `\\${all}`));
  return `[${members}]`;
}

const operatorToken = new RegExp(String.raw`\{(?:\d+,?|,)\d*\}|${token.source}`, token.flags);
const repetition = /^([*+?]|\{.*\})$/;
const anchor = /^([$^]|\\[bB<>`'])$/;
/** GNU's escapes that JavaScript writes differently. */
const gnuEscapes: Record<string, string> = {
  '\\<': '\\b',
  '\\>': '\\b',
  '\\`': '^',
  "\\'": '$',
  '\\w': `[${classOf('word')}]`,
  '\\W': `[^${classOf('word')}]`,
};

function translateAtom(text: string): string {
  if (text === '{') throw new SyntaxError('invalid repetition count');
  if (text in gnuEscapes) return gnuEscapes[text]!;
  // Any other escape, such as Perl's \d, stands for its character.
  if (/^\\[^1-9bBsS]/.test(text)) return escapeRegex(text.slice(1));
  // JavaScript's Unicode mode rejects closing brackets without an escape.
  if (/^[\]})]$/.test(text)) return `\\${text}`;
  const isBracketExpression = text.startsWith('[') && text.length > 1;
  return isBracketExpression ? translateBracketExpression(text) : text;
}

/** Translates an extended expression, as glibc reads it, to the syntax that RE2 and JavaScript share. */
function fromExtended(pattern: string): string {
  let result = '';
  const groupStarts: number[] = [];
  /** The index in `result` of what a repetition would apply to. */
  let operand: number | undefined;
  let previous = '';
  for (const text of pattern.match(operatorToken) ?? []) {
    if (repetition.test(text)) {
      if (operand === undefined) throw new SyntaxError('nothing to repeat');
      // a+? means (a+)?, and is not lazy.
      if (repetition.test(previous)) result = `${result.slice(0, operand)}(?:${result.slice(operand)})`;
      result += text.replace('{,', '{0,');
    } else if (text === ')' && groupStarts.length > 0) {
      operand = groupStarts.pop();
      result += text;
    } else {
      if (text === '(') groupStarts.push(result.length);
      const isRepeatable = text !== '(' && text !== '|' && !anchor.test(text);
      operand = isRepeatable ? result.length : undefined;
      result += translateAtom(text);
    }
    previous = text;
  }
  return result;
}

export const escapeRegex = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

const maxSteps = 10_000_000;
export const maxSource = 10_000;
const maxUnrolledCopies = 1000;
const stepsPerCompiledToken = 10;

/**
 * Finds the leftmost longest match of an extended expression, or throws SyntaxError. A match cannot be interrupted, so
 * one whose worst case is too long is refused.
 */
export async function search(text: string, pattern: string, ignoreCase = false): Promise<RegExpMatchArray | undefined> {
  const check = (steps: number) => {
    if (steps > maxSteps) throw new FatalError(`regular expression exceeds the limit of ${maxSteps} steps; use grep`);
  };
  if (pattern.length > maxSource)
    throw new FatalError(`regular expression exceeds the limit of ${maxSource} characters`);
  const source = fromExtended(pattern);
  const operators = tokenize(pattern)
    .map((token) => (token.length === 1 ? token : '.'))
    .join('');
  const count = (operator: RegExp) => operators.split(operator).length - 1;
  if (/[*+?{|]/.test(operators)) {
    const { RE2JS } = await loadModule(() => import('re2js'));
    // Compilation unrolls counted repetitions.
    let copies = 1;
    for (const [, repetitions] of operators.matchAll(/(\d+),?\}/g)) copies *= Number(repetitions) || 1;
    check(operators.length * Math.min(copies, maxUnrolledCopies) * stepsPerCompiledToken);
    try {
      const regex = RE2JS.compile(
        source,
        RE2JS.LONGEST_MATCH | RE2JS.DOTALL | (ignoreCase ? RE2JS.CASE_INSENSITIVE : 0),
      );
      check(regex.programSize() * text.length);
      const [found] = regex.matchAll(text);
      return found;
    } catch (error) {
      // RE2 has no backreferences, so those need JavaScript's backtracking matcher.
      if (error instanceof FatalError) throw error;
    }
  }
  const native = new RegExp(source, ignoreCase ? 'isu' : 'su');
  const choices = (text.length + 1) ** count(/[*+{]/) * 2 ** count(/[?|]/);
  const hasRepeatedGroup = /[)*+?}][*+{]/.test(operators);
  const worstCasePaths = hasRepeatedGroup ? choices ** text.length : choices;
  check(text.length * operators.length * worstCasePaths);
  return native.exec(text) ?? undefined;
}
