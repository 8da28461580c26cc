// Simulates container commands on a hollow node, which runs no processes. A small interpreter covers what tutorials use
// to print or exit: echo, printf, sleep, sync, true, false, exit, cat, tee, mkdir -p, env, hostname, date, and `sh -c`
// with lists, `while true` and redirections.
// Invariant: it never guesses. It stops at the first unsupported command or syntax, and the container keeps running.

import { type Command, parseScript, type Statement, type Word } from '../script.ts';

export interface BehaviourContext {
  envs: Record<string, string>;
  hostname: string;
  /** Cluster ms. */
  now(): number;
  /** Reads a file in a volume. Null if it is missing; undefined if the path is not simulated. */
  readFile(path: string): string | null | undefined;
  /** Whether the path is in a volume that is not mounted read-only. */
  isWritable(path: string): boolean;
}

/** A side effect for the caller to perform before it resumes the interpreter. */
type Effect =
  | { write: string; stream: 'stdout' | 'stderr' }
  | { file: string; content: string; append: boolean }
  | { sleepMilliseconds: number }
  | { ignoreTerm: true };

/** Returns the exit code, or undefined if the command keeps running or cannot be simulated. */
export type Behaviour = Generator<Effect, number | undefined>;

const shells = /(^|\/)(sh|ash|bash|dash)$/;
const keepsRunning: unique symbol = Symbol('keeps running');
type Outcome = number | { exit: number } | typeof keepsRunning;

/** Whether the command is a bare shell, which waits for stdin. */
export const waitsForInput = (argv: readonly string[]): boolean => argv.length === 1 && shells.test(argv[0] ?? '');

/** Simulates one command line. */
export function* simulate(argv: readonly string[], context: BehaviourContext): Behaviour {
  const name = argv[0] ?? '';
  if (shells.test(name)) {
    if (argv.length === 1) return 0; // a shell whose stdin is empty ends at once
    const scriptAt = argv.findIndex((word, i) => i > 0 && !/^(-[a-z]+|--)$/.test(word));
    const options = argv.slice(1, scriptAt).join('');
    const statements =
      scriptAt > 0 && /^[^n]*c[^n]*$/.test(options.split('--')[0] ?? '') && parseScript(argv[scriptAt] ?? '');
    if (!statements) return undefined;
    return finish(yield* runList(statements, context, options.includes('e')));
  }
  const words = argv.map((value): Word => [{ text: value }]);
  return finish(yield* runCommand({ words, redirect: undefined }, context));
}

function finish(outcome: Outcome): number | undefined {
  if (outcome === keepsRunning) return undefined;
  return typeof outcome === 'number' ? outcome : outcome.exit;
}

function* runList(statements: Statement[], context: BehaviourContext, errexit = false): Generator<Effect, Outcome> {
  let status = 0;
  for (const [i, statement] of statements.entries()) {
    if (statement.when === 'success' && status !== 0) continue;
    if (statement.when === 'failure' && status === 0) continue;
    const outcome = statement.loop
      ? yield* runLoop(statement.loop, context, errexit)
      : yield* runCommand(statement.command, context);
    if (typeof outcome !== 'number') return outcome;
    status = outcome;
    if (errexit && status !== 0 && (statements[i + 1]?.when ?? 'always') === 'always') return { exit: status };
  }
  return status;
}

function* runLoop(body: Statement[], context: BehaviourContext, errexit: boolean): Generator<Effect, Outcome> {
  for (;;) {
    let slept = false;
    const inner = runList(body, context, errexit);
    for (let step = inner.next(); ; step = inner.next()) {
      if (step.done) {
        if (typeof step.value !== 'number') return step.value;
        break;
      }
      if ('sleepMilliseconds' in step.value && step.value.sleepMilliseconds > 0) slept = true;
      yield step.value;
    }
    if (!slept) return keepsRunning; // a busy loop is simulated for one iteration only
  }
}

function* runCommand(command: Command, context: BehaviourContext, stdin?: string): Generator<Effect, Outcome> {
  const argv: string[] = [];
  for (const word of command.words) {
    const value = expandWord(word, context);
    if (value === undefined) return keepsRunning;
    // Word splitting is not simulated.
    const splits = word.some((part) => 'inQuotes' in part && !part.inQuotes) && /^$|\s/.test(value);
    if (splits && /(^|\/)(printf|mkdir|tee)$/.test(argv[0] ?? '')) return keepsRunning;
    argv.push(value);
  }
  const result = stdin === undefined ? builtin(argv, context) : tee(argv.slice(1), stdin, context);
  if (result === undefined) return keepsRunning;
  if (result.sleepMilliseconds !== undefined) yield { sleepMilliseconds: result.sleepMilliseconds };
  // Each part of a pipeline runs in a subshell, so a trap or an exit ends with it.
  if (result.ignoreTerm && !command.tee) yield { ignoreTerm: true };
  if (result.stderr) yield { write: result.stderr, stream: 'stderr' };
  for (const file of result.copies?.files ?? []) yield* write(file, result.stdout ?? '', result.copies?.append);
  if (command.tee) return yield* runCommand(command.tee, context, result.stdout ?? '');
  if (result.stdout !== undefined) {
    const target = command.redirect ? expandWord(command.redirect.target, context) : '&1';
    if (target === undefined) return keepsRunning;
    yield* write(target, result.stdout, command.redirect?.append);
  }
  return result.exits ? { exit: result.status } : result.status;
}

function* write(target: string, content: string, append = false): Generator<Effect, void> {
  if (target === '&2' || target === '/dev/stderr') yield { write: content, stream: 'stderr' };
  else if (target === '&1' || target === '/dev/stdout') yield { write: content, stream: 'stdout' };
  else if (target !== '/dev/null') yield { file: target, content, append };
}

interface BuiltinResult {
  status: number;
  stdout?: string;
  stderr?: string;
  sleepMilliseconds?: number;
  exits?: boolean;
  ignoreTerm?: boolean;
  /** Files that also receive stdout. */
  copies?: { files: string[]; append: boolean };
}

function builtin(argv: string[], context: BehaviourContext): BuiltinResult | undefined {
  const [path = '', ...args] = argv;
  switch (path.replace(/^.*\/bin\//, '')) {
    case '':
    case ':':
    case 'sync':
    case 'true':
      return { status: 0 };
    case 'false':
      return { status: 1 };
    case 'exit':
      return { status: Number.parseInt(args[0] ?? '0', 10) & 255, exits: true };
    case 'echo': {
      const bare = args[0] === '-n';
      return { status: 0, stdout: (bare ? args.slice(1) : args).join(' ') + (bare ? '' : '\n') };
    }
    case 'printf': {
      const stdout = printf(args);
      return stdout === undefined ? undefined : { status: 0, stdout };
    }
    case 'mkdir':
      // Directories are not simulated, so only -p has a known result.
      return args[0] === '-p' && args.length > 1 && args.slice(1).every(context.isWritable) ? { status: 0 } : undefined;
    case 'sleep': {
      const milliseconds = sleepMilliseconds(args);
      return milliseconds === undefined
        ? { status: 1, stderr: `sleep: invalid number '${args[0] ?? ''}'\n` }
        : { status: 0, sleepMilliseconds: milliseconds };
    }
    case 'hostname':
      return args.length === 0 ? { status: 0, stdout: `${context.hostname}\n` } : undefined;
    case 'date':
      return args.length === 0 ? { status: 0, stdout: `${dateLine(context.now())}\n` } : undefined;
    case 'env':
    case 'printenv': {
      if (args.length > 1 || (args.length === 1 && !path.endsWith('printenv'))) return undefined;
      const only = args[0];
      if (only !== undefined) {
        const value = context.envs[only];
        return value === undefined ? { status: 1 } : { status: 0, stdout: `${value}\n` };
      }
      return {
        status: 0,
        stdout: Object.entries(context.envs)
          .map(([key, value]) => `${key}=${value}\n`)
          .join(''),
      };
    }
    case 'cat': {
      const contents = args.map((file) => context.readFile(file));
      if (args.length === 0 || contents.includes(undefined)) return undefined;
      const absent = args.filter((_, i) => contents[i] === null);
      return {
        status: absent.length > 0 ? 1 : 0,
        stdout: contents.join(''),
        stderr: absent.map((file) => `cat: can't open '${file}': No such file or directory\n`).join(''),
      };
    }
    case 'trap':
      return args[0] === '' && /^(SIG)?TERM$/.test(args[1] ?? '') ? { status: 0, ignoreTerm: true } : undefined;
    default:
      return undefined;
  }
}

function tee(args: string[], stdin: string, context: BehaviourContext): BuiltinResult | undefined {
  const append = args[0] === '-a';
  const files = args.slice(append ? 1 : 0);
  return files.every((file) => file === '/dev/stderr' || context.isWritable(file))
    ? { status: 0, stdout: stdin, copies: { files, append } }
    : undefined;
}

const printfEscapes: Record<string, string> = { '\\n': '\n', '\\t': '\t', '\\\\': '\\', '%%': '%' };

/** Undefined unless the format has only `%s` and the escapes above, and uses all arguments in one pass. */
function printf([format, ...values]: string[]): string | undefined {
  if (format === undefined || format.startsWith('-')) return undefined;
  // the odd parts are the directives
  const parts = format
    .split(/([\\%].?)/s)
    .map((part, i) => (i % 2 === 0 ? part : part === '%s' ? (values.shift() ?? '') : printfEscapes[part]));
  return values.length > 0 || parts.includes(undefined) ? undefined : parts.join('');
}

/** Sum of durations as sleep(1) takes them, in ms; undefined if one is not a number. "infinity" never ends. */
function sleepMilliseconds(args: string[]): number | undefined {
  if (args.length === 0) return undefined;
  let total = 0;
  for (const arg of args) {
    if (arg === 'infinity' || arg === 'inf') return Number.POSITIVE_INFINITY;
    const match = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(arg);
    if (!match) return undefined;
    total += Number(match[1]) * { '': 1, s: 1, m: 60, h: 3600, d: 86400 }[match[2] as '' | 's']! * 1000;
  }
  return total;
}

function dateLine(milliseconds: number): string {
  const [weekday, day, month, year, time] = new Date(milliseconds).toUTCString().replace(',', '').split(' ');
  return `${weekday} ${month} ${(day ?? '').replace(/^0/, ' ')} ${time} UTC ${year}`;
}

/** Expands variables and command substitutions. Undefined if a substitution cannot be simulated. */
function expandWord(word: Word, context: BehaviourContext): string | undefined {
  let out = '';
  for (const part of word) {
    if ('text' in part) out += part.text;
    else if ('variable' in part)
      out += part.variable === 'HOSTNAME' ? context.hostname : (context.envs[part.variable] ?? '');
    else {
      const inner = runList(part.substitution, context);
      let captured = '';
      for (let step = inner.next(); ; step = inner.next()) {
        if (step.done) {
          if (step.value === keepsRunning) return undefined;
          break;
        }
        if ('write' in step.value) {
          if (step.value.stream === 'stdout') captured += step.value.write;
        } else return undefined;
      }
      out += captured.replace(/\n+$/, '');
    }
  }
  return out;
}
