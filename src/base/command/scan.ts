// The one flag parser: splits a command line into flags, operands and errors, in order.

import { CliError } from './errors.ts';
import type { FlagSpec } from './flags.ts';

export interface Syntax {
  /**
   * - `pflag` (default): `--name value`, `--name=value`, `-n value`, `-nvalue`, `-n=value` and `-it`.
   * - `getopt`: the same, but the value of `-n=x` is "=x".
   * - `go`: names follow one or two dashes, and letters cannot be combined.
   */
  style?: 'pflag' | 'getopt' | 'go';
  /** Flags end at the first operand. */
  passesArguments?: boolean;
}

type Problem = 'unknown' | 'missing' | 'malformed';

/** Its message is that of pflag or Go's flag package. Other tools build their own message from the fields. */
export class FlagError extends CliError {
  readonly problem: Problem;
  /** The flag's name, with its dashes, without its value. */
  readonly flag: string;

  constructor(problem: Problem, flag: string, message: string) {
    super(message);
    this.problem = problem;
    this.flag = flag;
  }
}

/** `at` is the index of the word in which the token starts. `end` is `--`. */
type Token = { at: number } & (
  | { type: 'flag'; spec: FlagSpec; value: string }
  | { type: 'operand'; value: string }
  | { type: 'end' }
  | { type: 'error'; error: FlagError; spec?: FlagSpec }
);

/** -NAME or --NAME, with an optional =VALUE. */
const longFlag = /^--?(?<name>[^-=][^=]*)(?:=(?<inline>.*))?$/s;

/** A lone dash is an operand. */
const isFlagWord = (word: string) => word.startsWith('-') && word.length > 1;

/** Continues after an error, treating an unknown flag as one without a value. */
export function* scan(words: readonly string[], specs: readonly FlagSpec[], syntax: Syntax = {}): Generator<Token> {
  const { style = 'pflag', passesArguments = false } = syntax;
  let at = 0;
  let next = 0;
  const failure = (problem: Problem, flag: string, message: string) =>
    ({ type: 'error', at, error: new FlagError(problem, flag, message) }) as const;

  function withValue(spec: FlagSpec, inline: string | undefined, flag: string, shown = flag): Token {
    let value = inline ?? spec.bare;
    if (value === undefined) {
      next += spec.valueCount ?? 1;
      value = words[next - 1];
    }
    if (value !== undefined) return { type: 'flag', at, spec, value };
    return { ...failure('missing', flag, `flag needs an argument: ${shown}`), spec };
  }

  function long(word: string): Token {
    const { name, inline } = longFlag.exec(word)?.groups ?? {};
    if (!name) return failure('malformed', word, `bad flag syntax: ${word}`);
    const flag = style === 'go' ? `-${name}` : `--${name}`;
    const spec = specs.find((each) => each.name === name);
    if (spec && (style !== 'getopt' || name !== spec.short)) return withValue(spec, inline, flag);
    return failure('unknown', flag, `${style === 'go' ? 'flag provided but not defined' : 'unknown flag'}: ${flag}`);
  }

  function* letters(word: string): Generator<Token> {
    for (let i = 1; i < word.length; i++) {
      const flag = `-${word[i]}`;
      const shown = `'${word[i]}' in ${word}`;
      const rest = word.slice(i + 1);
      const spec = specs.find(({ short }) => short === word[i]);
      if (!spec) {
        yield failure('unknown', flag, `unknown shorthand flag: ${shown}`);
        // The rest may be the value of a subcommand's flag.
        if (style === 'pflag') return;
      } else if (style === 'pflag' && rest.startsWith('=')) return yield withValue(spec, rest.slice(1), flag);
      else if (spec.bare === undefined) return yield withValue(spec, rest || undefined, flag, shown);
      else yield withValue(spec, undefined, flag);
    }
  }

  let flagsEnded = false;
  while (next < words.length) {
    at = next;
    const word = words[next++]!;
    if (flagsEnded || !isFlagWord(word)) {
      flagsEnded ||= passesArguments;
      yield { type: 'operand', at, value: word };
    } else if (word === '--') {
      flagsEnded = true;
      yield { type: 'end', at };
    } else if (style === 'go' || word.startsWith('--')) yield long(word);
    else yield* letters(word);
  }
}
