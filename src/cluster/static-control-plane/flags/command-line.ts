// Parses a component's command line with the errors of pflag, or of Go's flag package for etcd.

import { parseDuration } from '../../../api/time.ts';
import { bool, type FlagSpec, valueProblem } from '../../../command/flags.ts';
import { parseGoFlags } from '../../../command/go-flags.ts';
import { scan } from '../../../command/scan.ts';
import type { Component } from '../../config/config.ts';
import { knownFlags } from './known-flags.ts';

/** An error whose message is the complete log line. */
export class FatalError extends Error {}

export const quote = (text: string) => JSON.stringify(text);

export const invalidArgument = (name: string, value: string, problem: string) =>
  new FatalError(`Error: invalid argument ${quote(value)} for "--${name}" flag: ${problem}`);

const specsOf = (component: Component): FlagSpec[] =>
  [...knownFlags[component]].map(([name, kind]) =>
    kind === 'bool' ? bool(name, '') : { name, kind, usage: '', ...(name === 'v' && { short: 'v' }) },
  );

function parseKubernetesFlags(component: Component, args: readonly string[]): [string, string][] {
  // Underscores in a known flag's name stand for hyphens.
  const normalize = (name: string) =>
    knownFlags[component].has(name.replaceAll('_', '-')) ? name.replaceAll('_', '-') : name;
  const words = args.filter(Boolean).map((word) => word.replace(/(?<=^--)[^=]+/, normalize));
  const given: [string, string][] = [];
  const operands: string[] = [];
  for (const token of scan(words, specsOf(component))) {
    if (token.type === 'error') throw new FatalError(`Error: ${token.error.message}`);
    if (token.type === 'operand') operands.push(token.value);
    if (token.type !== 'flag') continue;
    const problem = valueProblem(token.spec.kind, token.value);
    if (problem) throw invalidArgument(token.spec.name, token.value, problem);
    given.push([token.spec.name, token.value]);
  }
  if (operands.length > 0)
    throw new FatalError(`Error: "${component}" does not take any arguments, got [${operands.map(quote).join(' ')}]`);
  return given;
}

function parseEtcdFlags(args: readonly string[]): [string, string][] {
  const flags = parseGoFlags(args, specsOf('etcd'));
  if (flags.rest[0] !== undefined) throw new FatalError(`${quote(flags.rest[0])} is not a valid flag`);
  return [...knownFlags.etcd].flatMap(([name, type]): [string, string][] => {
    const value = flags.text(name);
    if (value === undefined) return [];
    if (valueProblem(type, value)) throw new FatalError(`invalid value ${quote(value)} for flag -${name}: parse error`);
    return [[name, value]];
  });
}

/** Getters return undefined for a flag that was not given. */
export class CommandLine {
  readonly #given: [name: string, value: string][];
  /** The given flags that nothing has read so far. */
  readonly unused: Set<string>;

  constructor(component: Component, args: readonly string[]) {
    this.#given = component === 'etcd' ? parseEtcdFlags(args) : parseKubernetesFlags(component, args);
    this.unused = new Set(this.#given.map(([name]) => name));
  }

  #values(name: string): string[] {
    this.unused.delete(name);
    return this.#given.flatMap(([each, value]) => (each === name ? [value] : []));
  }

  #parsed<T>(name: string, parse: (value: string) => T): T | undefined {
    const value = this.#values(name).at(-1);
    return value ? parse(value) : undefined;
  }

  string = (name: string) => this.#parsed(name, String);
  int = (name: string) => this.#parsed(name, Number);
  bool = (name: string) => this.#parsed(name, (value) => /^[1t]/i.test(value));
  /** In milliseconds. */
  duration = (name: string) => this.#parsed(name, parseDuration);
  list = (name: string) => this.#values(name).flatMap((value) => value.split(',').filter(Boolean));
}
