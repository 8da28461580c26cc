// POSIX regular expressions, for [[ =~ ]].

import { loadModule } from '../../env/load-module.ts';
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
const tokenize = (pattern: string): string[] => pattern.match(/\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\?./gsu) ?? [];

/** Inside a bracket expression, a backslash is an ordinary character. */
export const endsInBracket = (pattern: string): boolean =>
  pattern.length <= maxSource && tokenize(pattern).includes('[');

/** The first group, lazy quantifier or escape sequence that bash reads differently from Perl. */
export const perlSyntaxIn = (pattern: string): string | undefined =>
  tokenize(pattern.slice(0, maxSource))
    .map((token, i, tokens) => (token.length === 1 ? token + (tokens[i + 1] ?? '') : token))
    .find((text) => /^([(*+]\?|\\[ADpPQz])$/.test(text));

function classOf(name: string): string {
  if (!classes.has(name)) throw new SyntaxError(`invalid character class: ${name}`);
  return classes.get(name)!;
}

/** Whether the "}" at `index` ends a count such as {2,5}. */
function closesRepetition(tokens: string[], index: number): boolean {
  const maxLookBehind = 12;
  const preceding = tokens.slice(Math.max(0, index - maxLookBehind), index).join('');
  return /(?<!\\)\{[\d,]+$/.test(preceding);
}

function translateBracketExpression(token: string): string {
  const classOrSpecial = /\[:(\w+):\]|[\\[\]]/g;
  const members = token
    .slice(1, -1)
    .replace(classOrSpecial, (all, name?: string) => (name ? classOf(name) : `\\${all}`));
  return `[${members}]`;
}

/** Translates an extended expression to the syntax that RE2 and JavaScript share. */
const fromExtended = (pattern: string): string =>
  tokenize(pattern)
    .map((token, i, tokens) => {
      if (token === '\\<' || token === '\\>') return '\\b';
      if (token === '{' && tokens[i + 1] === ',') return '{0';
      if (/^\\w$/i.test(token)) return `[${token === '\\W' ? '^' : ''}${classOf('word')}]`;
      // JavaScript's Unicode mode rejects needless escapes, and closing brackets without one.
      if (/^\\[^\dbBdDsSfnrtvxAz]/.test(token)) return escapeRegex(token.slice(1));
      if (token === ']' || (token === '}' && !closesRepetition(tokens, i))) return `\\${token}`;
      const isBracketExpression = token.startsWith('[') && token.length > 1;
      return isBracketExpression ? translateBracketExpression(token) : token;
    })
    .join('');

export const escapeRegex = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

const maxSteps = 10_000_000;
const maxSource = 10_000;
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
  const hasRepeatedGroup = /\)[*+{]/.test(operators);
  const worstCasePaths = hasRepeatedGroup ? choices ** text.length : choices;
  check(text.length * operators.length * worstCasePaths);
  return native.exec(text) ?? undefined;
}
