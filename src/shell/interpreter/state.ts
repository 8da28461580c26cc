// Shell state: variables, functions, aliases and the working directory.

import type { CommandNode, Function as FunctionNode } from 'unbash';
import { home } from '../../base/files/path.ts';
import { ExpansionError } from '../command.ts';
import { evaluate } from './arithmetic.ts';
import { inHashOrder } from './hash-order.ts';
import { createMachine, type Machine } from './machine.ts';
import { Account, entryBytes, MeteredMap, sizeOf } from './memory.ts';
import { defaultOptions } from './options.ts';
import { specialVariables } from './special-variables.ts';
import type { Input } from './streams.ts';
import { copyAsArray, indexIn, Reference, splitSubscript, type Value } from './values.ts';

export interface ShellFunction {
  body: FunctionNode['body'];
  /** The script that defined it. */
  source: string | undefined;
  file: string | undefined;
}

const maxReferenceDepth = 8;
const maxFreeEntries = 1000;

export class State {
  readonly account: Account;
  /** A variable that is declared but not set is undefined. */
  readonly variables: MeteredMap<Value | Reference | undefined>;
  readonly exported = new Set<string>();
  /** The names that have each attribute of `declare`. */
  readonly attributes = {
    i: new Set<string>(),
    r: new Set<string>(),
    x: this.exported,
    l: new Set<string>(),
    u: new Set<string>(),
  };
  /** Commands by signal. A subshell inherits only ERR, with `set -E`. */
  readonly traps: MeteredMap<string>;
  readonly functions: MeteredMap<ShellFunction>;
  readonly aliases: MeteredMap<string>;
  /** $1, $2 and so on; `name` is $0. */
  positional: string[] = [];
  name = 'bash';
  /** The file whose commands run: BASH_SOURCE. */
  file: string | undefined;
  folder = home;
  /** The node that this shell runs on, as root. */
  host: string | undefined;
  /** In a script, the aliases of the prompt that started it. They serve only for a hint. */
  promptAliases: Pick<ReadonlySet<string>, 'has'> | undefined;
  lastExit = 0;
  lastArgument = '';
  /** The current command, for BASH_COMMAND and LINENO. */
  command: { node: CommandNode; source: string } | undefined;
  /** The position in `file` that an error names. */
  place = { source: '', pos: 0 };
  options = { ...defaultOptions };
  umask = 0o022;
  subshellDepth = 0;
  /** Whether the last failure was a condition, such as the first half of `a && b`, which `set -e` ignores. */
  errexitSuppressed = false;
  /** The exit code of the last $(...). A command that has only assignments exits with it. */
  substituted = 0;
  /** False for scripts. */
  interactive = true;
  /** Runs the COMMAND of an `ssh NODE COMMAND` that was typed at a prompt. */
  typedRemotely = false;
  /** After `exec < FILE`, commands whose input is `from` read `to` instead. */
  reads: { from: Input; to: Input } | undefined;
  /** The position of getopts: argument and letter. */
  option = { index: 1, letter: 1 };
  /** The running functions and sourced files, innermost first (call-stack.ts). */
  calls: { name: string; command: State['command']; callerFile: string | undefined }[] = [];
  /** Functions that close the files that `exec` opened in this shell. */
  opened: (() => Promise<void>)[] = [];
  /** The directories that pushd saved. */
  directoryStack: string[] = [];
  /** The exit codes of the last pipe: PIPESTATUS. */
  codes: number[] = [];
  /** Restores what each local variable shadows. Undefined outside functions. */
  locals: Map<string, () => void> | undefined;
  readonly machine: Machine;
  /** When SECONDS was 0, on the machine's clock. */
  started: number;

  constructor(machine = createMachine()) {
    this.machine = machine;
    this.account = new Account(machine.accounts);
    this.variables = new MeteredMap(this.account, 'variable');
    this.traps = new MeteredMap(this.account, 'trap');
    this.aliases = new MeteredMap(this.account, 'alias');
    this.functions = new MeteredMap(this.account, 'function', ({ body }) => (body.end - body.pos) * entryBytes);
    this.started = machine.now();
  }

  /** Copies the state for a subshell. */
  fork(): State {
    const copy = new State(this.machine);
    const entries = this.variables.size + this.functions.size + this.aliases.size;
    // Small tables are free, so that pipelines still work at the memory limit.
    if (entries > maxFreeEntries) copy.account.charge('tables', entries * entryBytes);
    copy.variables.inherit(this.variables);
    copy.functions.inherit(this.functions);
    copy.aliases.inherit(this.aliases);
    if (this.options.errtrace) copy.traps.inherit([...this.traps].filter(([signal]) => signal === 'ERR'));
    for (const [letter, names] of Object.entries(copy.attributes))
      for (const name of this.attributes[letter as keyof State['attributes']]) names.add(name);
    copy.positional = this.positional;
    copy.name = this.name;
    copy.file = this.file;
    copy.folder = this.folder;
    copy.host = this.host;
    copy.lastExit = this.lastExit;
    copy.command = this.command;
    copy.place = this.place;
    copy.lastArgument = this.lastArgument;
    copy.options = { ...this.options };
    copy.umask = this.umask;
    copy.subshellDepth = this.subshellDepth + 1;
    copy.interactive = this.interactive;
    copy.promptAliases = this.promptAliases;
    copy.typedRemotely = this.typedRemotely;
    copy.reads = this.reads;
    copy.locals = this.locals && new Map(this.locals);
    copy.calls = this.calls;
    copy.directoryStack = [...this.directoryStack];
    copy.codes = this.codes;
    copy.started = this.started;
    return copy;
  }

  /** The state of a child process, which inherits only exports. */
  ofScript(): State {
    const copy = new State(this.machine);
    for (const name of this.exported) copy.exported.add(name);
    copy.variables.inherit(
      [...this.variables].filter(([name]) => this.exported.has(name) || /^(HOME|PATH)$/.test(name)),
    );
    copy.functions.inherit([...this.functions].filter(([name]) => this.exported.has(name)));
    copy.umask = this.umask;
    copy.folder = this.folder;
    copy.host = this.host;
    copy.interactive = false;
    copy.promptAliases = this.promptAliases ?? this.aliases;
    return copy;
  }

  /** What a login shell on a node starts with. Jobs are shared, so that the terminal can still stop them. */
  ofLogin(host: string): State {
    const state = new State(this.machine);
    state.host = host;
    state.folder = state.home;
    return state;
  }

  get home(): string {
    return this.host ? '/root' : home;
  }

  /** Writes the home directory as "~". */
  abbreviate(path: string): string {
    return `${path}/`.startsWith(`${this.home}/`) ? `~${path.slice(this.home.length)}` : path;
  }

  /** Resets options, traps and IFS to their defaults. */
  renew(): void {
    this.options = { ...defaultOptions };
    this.traps.clear();
    this.variables.delete('IFS');
  }

  /** Follows namerefs to the variable that they refer to. */
  resolveName(name: string): string {
    let found = name;
    for (let i = 0; i < maxReferenceDepth; i++) {
      const value = this.variables.get(found);
      if (!(value instanceof Reference) || value.to === found) return found;
      found = value.to;
    }
    return found;
  }

  value(given: string): Value | undefined {
    const [name, index] = splitSubscript(this.resolveName(given));
    if (index !== undefined) return this.getAt(name, this.keyOf(name, index));
    const value = this.variables.get(name) ?? specialVariables.get(name)?.(this);
    return value instanceof Reference ? undefined : value;
  }

  /** The value of a variable or parameter ("x", "1", "?", "HOME"); undefined if it is not set. */
  get(name: string): string | undefined {
    if (name === '@' || name === '*') return this.positional.join(this.separator);
    if (name === '0') return this.name;
    return /^\d+$/.test(name) ? this.positional[Number(name) - 1] : this.getAt(name, '0');
  }

  getAt(name: string, key: string | undefined): string | undefined {
    if (key === undefined) return this.get(name);
    const value = this.value(name);
    if (value instanceof Map) return value.get(key);
    const elements = Array.isArray(value) ? value : [value];
    return elements.at(Number(key));
  }

  /** Evaluates a subscript, unless the array is associative. */
  keyOf(name: string, index: string): string {
    return this.value(name) instanceof Map ? index : String(evaluate(index, this));
  }

  /** An array's elements, or the arguments for @ and *. */
  all(name: string): string[] {
    if (name === '@' || name === '*') return this.positional;
    const value = this.value(name) ?? [];
    if (typeof value === 'string') return [value];
    if (value instanceof Map) return this.keys(name).map((key) => value.get(key)!);
    return Object.values(value);
  }

  keys(name: string): string[] {
    const value = this.value(name) ?? [];
    if (typeof value === 'string') return ['0'];
    return value instanceof Map ? inHashOrder(value.keys()) : Object.keys(value);
  }

  attributesOf(name: string): string {
    const value = this.variables.get(name);
    let letters = '';
    if (Array.isArray(value)) letters = 'a';
    else if (value instanceof Map) letters = 'A';
    else if (value instanceof Reference) letters = 'n';
    for (const [letter, names] of Object.entries(this.attributes)) {
      if (names.has(name)) letters += letter;
    }
    return letters;
  }

  /** The separator for joining words, as in "$*". */
  get separator(): string {
    return (this.get('IFS') ?? ' ').slice(0, 1);
  }

  /** Applies the attributes -i, -l and -u to a new value. */
  convert(name: string, text: string): string {
    const { i, l, u } = this.attributes;
    if (i.has(name)) return String(evaluate(text, this));
    if (l.has(name)) return text.toLowerCase();
    if (u.has(name)) return text.toUpperCase();
    return text;
  }

  set(given: string, value: Value): void {
    const [name, index] = splitSubscript(this.resolveName(given));
    if (this.attributes.r.has(name)) throw new ExpansionError(`${name}: readonly variable`);
    if (index !== undefined) this.setAt(name, this.keyOf(name, index), String(value));
    else if (name === 'SECONDS') this.started = this.machine.now() - (Number(value) || 0) * 1000;
    else if (name === 'RANDOM') this.machine.seed = Math.abs(Number(value)) || 0;
    else if (name !== '_') this.variables.set(name, typeof value === 'string' ? this.convert(name, value) : value);
    if (this.options.allexport) this.exported.add(name);
  }

  /** Sets an element. Without a key, sets a scalar or element 0. */
  setAt(name: string, key: string | undefined, text: string): void {
    const before = this.value(name);
    if (key === undefined && typeof before !== 'object') this.set(name, text);
    else if (before instanceof Map) this.set(name, new Map(before).set(key ?? '0', this.convert(name, text)));
    else {
      const list = copyAsArray(before);
      list[indexIn(list, name, key ?? '0')] = this.convert(name, text);
      this.set(name, list);
    }
  }

  setArguments(args: string[]): void {
    this.account.charge('arguments', sizeOf(args));
    this.positional = args;
  }

  /** Returns a function that restores the variable's current value and attributes. */
  save(name: string): () => void {
    const restoreValue = this.variables.save(name);
    const held = Object.values(this.attributes).filter((names) => names.has(name));
    return () => {
      restoreValue();
      for (const names of Object.values(this.attributes)) names.delete(name);
      for (const names of held) names.add(name);
    };
  }

  unset(given: string, key?: string): void {
    const name = this.resolveName(given);
    if (this.attributes.r.has(name)) throw new ExpansionError(`unset: ${name}: cannot unset: readonly variable`);
    const value = this.variables.get(name);
    if (key === undefined) {
      this.variables.delete(name);
      for (const names of Object.values(this.attributes)) names.delete(name);
    } else if (value instanceof Map) this.variables.set(name, new Map([...value].filter(([each]) => each !== key)));
    else if (Array.isArray(value)) {
      const rest = value.slice();
      delete rest[indexIn(rest, name, key)];
      if (rest.at(-1) === undefined) {
        // Drop trailing holes, because appending and negative subscripts use the length.
        const lastKey = Object.keys(rest).at(-1);
        rest.length = lastKey === undefined ? 0 : Number(lastKey) + 1;
      }
      this.variables.set(name, rest);
    }
  }

  environment(): Record<string, string> {
    const fixed = { HOME: this.get('HOME') ?? this.home, PWD: this.folder, USER: this.host ? 'root' : 'you' };
    const exported = new Map<string, string>();
    for (const name of this.exported) {
      const value = this.get(name);
      if (value !== undefined) exported.set(name, value);
    }
    return { ...fixed, ...Object.fromEntries(exported) };
  }
}
