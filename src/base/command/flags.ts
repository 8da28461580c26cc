// Declarations of flags, and the typed values of one call.

import { parseDuration } from '../lib/go-duration.ts';
import { CliError } from './errors.ts';
import { type FlagError, type Syntax, scan } from './scan.ts';

export interface FlagSpec {
  name: string;
  short?: string;
  /** strings: comma separated and repeatable; array: repeatable only. */
  kind: 'bool' | 'string' | 'int' | 'duration' | 'strings' | 'array';
  default?: string;
  /** The value of a bare `--name` (upstream NoOptDefVal). Bools have "true". */
  bare?: string;
  /** The number of words that follow, as in jq's `--arg NAME VALUE`. The last is the value. Default: 1. */
  valueCount?: number;
  usage: string;
  required?: boolean;
  /** The values that completion offers. */
  choices?: string[];
  /** Left out of help and completion. */
  hidden?: boolean;
  /** A warning printed on each use. Also hides the flag from the help. */
  deprecated?: string;
}

type Extra = Partial<Omit<FlagSpec, 'name' | 'usage' | 'kind'>>;
const flagOf =
  (kind: FlagSpec['kind'], defaults?: Extra) =>
  (name: string, usage: string, extra?: Extra): FlagSpec => ({ name, usage, kind, ...defaults, ...extra });

export const bool = flagOf('bool', { default: 'false', bare: 'true' });
export const text = flagOf('string', { default: '' });
export const int = flagOf('int', { default: '0' });
export const duration = flagOf('duration', { default: '0s' });
export const strings = flagOf('strings');
export const array = flagOf('array');

const flagDeclaration = /(?:(?<letter>\w)\|)?(?<name>[\w-]+)(?<equals>=?)/g;
const goBoolean = /^([01tfTF]|[tT]rue|TRUE|[fF]alse|FALSE)$/;
const integer = /^[+-]?\d+$/;
const decimal = /^[+-]?\d+(\.\d+)?$/;

/** Declares flags without help texts: "s|silent o|output= retry= x". Those with "=" take a value. */
export const flagList = (list: string): FlagSpec[] =>
  [...list.matchAll(flagDeclaration)].map((match) => {
    const { letter, name = '', equals } = match.groups ?? {};
    const short = name.length === 1 ? name : letter;
    const declareFlag = equals ? array : bool;
    return declareFlag(name, '', short ? { short } : {});
  });

export const helpFlag = bool('help', 'Help for this command', { short: 'h' });

/** Go's error for a value of the wrong type. */
export function valueProblem(kind: FlagSpec['kind'], value: string): string | undefined {
  const quoted = JSON.stringify(value);
  if (kind === 'bool' && !goBoolean.test(value)) return `strconv.ParseBool: parsing ${quoted}: invalid syntax`;
  if (kind === 'int' && !integer.test(value)) return `strconv.ParseInt: parsing ${quoted}: invalid syntax`;
  if (kind === 'duration' && parseDuration(value) === undefined)
    return decimal.test(value) ? `time: missing unit in duration ${quoted}` : `time: invalid duration ${quoted}`;
  return undefined;
}

/** The values of one call's flags. */
export class Flags {
  readonly #specs = new Map<string, FlagSpec>();
  readonly #values = new Map<string, string[]>();
  /** The flags on the command line, in order. */
  readonly given: [name: string, value: string][] = [];

  constructor(specs: FlagSpec[]) {
    for (const spec of specs) this.#specs.set(spec.name, spec);
  }

  spec(name: string): FlagSpec | undefined {
    return this.#specs.get(name);
  }
  specs(): FlagSpec[] {
    return [...this.#specs.values()];
  }
  /** True when the flag was given on the command line. */
  changed(name: string): boolean {
    return this.#values.has(name);
  }
  has(name: string): boolean {
    return this.#specs.has(name);
  }

  set(spec: FlagSpec, value: string): void {
    const shown = spec.short ? `-${spec.short}, --${spec.name}` : `--${spec.name}`;
    const problem = valueProblem(spec.kind, value);
    if (problem) throw new CliError(`invalid argument ${JSON.stringify(value)} for "${shown}" flag: ${problem}`);
    this.given.push([spec.name, value]);
    const before = this.#values.get(spec.name) ?? [];
    if (spec.kind === 'strings') this.#values.set(spec.name, [...before, ...(value === '' ? [] : value.split(','))]);
    else if (spec.kind === 'array') this.#values.set(spec.name, [...before, value]);
    else this.#values.set(spec.name, [value]);
  }

  string(name: string): string {
    return this.#values.get(name)?.at(-1) ?? this.#specs.get(name)?.default ?? '';
  }
  bool(name: string): boolean {
    return /^(1|t|true)$/i.test(this.string(name));
  }
  int(name: string): number {
    return Number.parseInt(this.string(name) || '0', 10);
  }
  int64(name: string): bigint {
    return BigInt(this.string(name));
  }
  /** Milliseconds. */
  duration(name: string): number {
    return parseDuration(this.string(name) || '0') ?? 0;
  }
  list(name: string): string[] {
    const spec = this.#specs.get(name);
    return this.#values.get(name) ?? (spec?.default ? spec.default.split(',') : []);
  }

  /**
   * Sets the flags and returns the operands. `dashAt` counts those before `--`, and is -1 without it.
   * `onError` may throw a tool's own error, or return to skip the flag.
   */
  parse(words: readonly string[], options: Syntax & { onError?(error: FlagError): void } = {}) {
    const args: string[] = [];
    let dashAt = -1;
    for (const token of scan(words, this.specs(), options)) {
      if (token.type === 'flag') this.set(token.spec, token.value);
      else if (token.type === 'operand') args.push(token.value);
      else if (token.type === 'end') dashAt = args.length;
      else if (options.onError) options.onError(token.error);
      else throw token.error;
    }
    return { args, dashAt };
  }
}

function formatDefault({ kind, default: value = '' }: FlagSpec): string {
  if (kind === 'string') return `'${value}'`;
  if (kind === 'strings' || kind === 'array') return `[${value}]`;
  return value;
}

/** One line of help per flag, in kubectl's layout. */
export function flagHelp(spec: FlagSpec): string {
  const quoted = formatDefault(spec);
  const head = spec.short ? `    -${spec.short}, --${spec.name}=${quoted}:` : `    --${spec.name}=${quoted}:`;
  return `${head}\n\t${spec.usage}\n`;
}
