// Parses a component's command line with the errors of pflag, or of Go's flag package for etcd.

import { bool, type FlagSpec, valueProblem } from '../../../base/command/flags.ts';
import { parseGoFlags } from '../../../base/command/go-flags.ts';
import { scan } from '../../../base/command/scan.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import type { Component } from '../../config/config.ts';
import { knownFlags } from './known-flags.ts';

/** An error whose message is the complete log line. */
export class FatalError extends Error {}

export const quote = (text: string) => JSON.stringify(text);

export const invalidArgument = (name: string, value: string, problem: string) =>
  new FatalError(`Error: invalid argument ${quote(value)} for "--${name}" flag: ${problem}`);

interface GivenFlag {
  name: string;
  value: string;
}

/** The NAME of --NAME or --NAME=VALUE. */
const longFlagName = /(?<=^--)[^=]+/;
/** Matches the true values among the strings that Go accepts as booleans. */
const trueValue = /^[1t]/i;

function specsOf(component: Component): FlagSpec[] {
  return [...knownFlags[component]].map(([name, kind]) => {
    if (kind === 'bool') return bool(name, '');
    if (name === 'v') return { name, kind, usage: '', short: 'v' };
    return { name, kind, usage: '' };
  });
}

/** Underscores in a known flag's name stand for hyphens. */
function normalizeFlag(component: Component, word: string): string {
  return word.replace(longFlagName, (name) => {
    const hyphenated = name.replaceAll('_', '-');
    return knownFlags[component].has(hyphenated) ? hyphenated : name;
  });
}

function parseKubernetesFlags(component: Component, args: readonly string[]): GivenFlag[] {
  const words = args.filter(Boolean).map((word) => normalizeFlag(component, word));
  const given: GivenFlag[] = [];
  const operands: string[] = [];
  for (const token of scan(words, specsOf(component))) {
    if (token.type === 'error') throw new FatalError(`Error: ${token.error.message}`);
    if (token.type === 'operand') operands.push(token.value);
    if (token.type !== 'flag') continue;
    const problem = valueProblem(token.spec.kind, token.value);
    if (problem) throw invalidArgument(token.spec.name, token.value, problem);
    given.push({ name: token.spec.name, value: token.value });
  }
  if (operands.length > 0) {
    const quoted = operands.map(quote).join(' ');
    throw new FatalError(`Error: "${component}" does not take any arguments, got [${quoted}]`);
  }
  return given;
}

function parseEtcdFlags(args: readonly string[]): GivenFlag[] {
  const flags = parseGoFlags(args, specsOf('etcd'));
  const [operand] = flags.rest;
  if (operand !== undefined) throw new FatalError(`${quote(operand)} is not a valid flag`);

  const given: GivenFlag[] = [];
  for (const [name, type] of knownFlags.etcd) {
    const value = flags.text(name);
    if (value === undefined) continue;
    if (valueProblem(type, value)) throw new FatalError(`invalid value ${quote(value)} for flag -${name}: parse error`);
    given.push({ name, value });
  }
  return given;
}

/** Getters return undefined for a flag that was not given. */
export class CommandLine {
  readonly #given: GivenFlag[];
  /** The given flags that nothing has read so far. */
  readonly unused: Set<string>;

  constructor(component: Component, args: readonly string[]) {
    this.#given = component === 'etcd' ? parseEtcdFlags(args) : parseKubernetesFlags(component, args);
    this.unused = new Set(this.#given.map(({ name }) => name));
  }

  #values(name: string): string[] {
    this.unused.delete(name);
    return this.#given.filter((flag) => flag.name === name).map((flag) => flag.value);
  }

  #parsed<T>(name: string, parse: (value: string) => T): T | undefined {
    const value = this.#values(name).at(-1);
    return value ? parse(value) : undefined;
  }

  string = (name: string) => this.#parsed(name, String);
  int = (name: string) => this.#parsed(name, Number);
  bool = (name: string) => this.#parsed(name, (value) => trueValue.test(value));
  /** In milliseconds. */
  duration = (name: string) => this.#parsed(name, parseDuration);
  list = (name: string) => this.#values(name).flatMap((value) => value.split(',').filter(Boolean));
}
