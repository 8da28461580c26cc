// The programs and shell builtins that hollow nodes simulate. Each declines the arguments that it does not know.

import { joinPath } from '../../../base/files/path.ts';
import { type Effect, type Scope, type Stream, Unsupported } from './context.ts';
import { dateOutput } from './date.ts';
import { echoOutput } from './echo.ts';
import { lookUpEnvironment } from './variables.ts';

interface Invocation {
  /** The command as it was written, if there is one. */
  name: string | undefined;
  args: string[];
  scope: Scope;
  /** The output of the previous command in a pipeline. */
  stdin: string | undefined;
  lastStatus: number;
  print(stream: Stream, text: string): void;
  writeFile(path: string, text: string, append: boolean): void;
}

export interface Outcome {
  status: number;
  /** Whether the shell exits. */
  exits?: boolean;
}

type Result = Outcome & { effects?: Effect[] };
type Program = (invocation: Invocation) => Result;

const success = { status: 0 };
const failure = { status: 1 };

const programs = new Map<string, Program>(
  Object.entries({
    cat,
    date,
    echo,
    env,
    hostname,
    mkdir,
    printenv,
    printf,
    sleep,
    sync,
    tee,
    true: () => success,
    false: () => failure,
  }),
);
const shellBuiltins = new Map<string, Program>(Object.entries({ exit, trap, ':': () => success }));
const standardBinDirectory = /^(\/usr)?\/bin\//;
const anyBinDirectory = /^.*\/bin\//;

export function findProgram(name: string, { hasShell, notice }: Scope): Program {
  const builtin = shellBuiltins.get(name);
  if (builtin && !hasShell) return missingExecutable(name);
  const programName = name.replace(anyBinDirectory, '');
  const program = builtin ?? programs.get(programName);
  if (!program) throw new Unsupported(`the command "${name}"`);
  const isElsewhere = name.replace(standardBinDirectory, '') !== programName;
  if (isElsewhere) notice(`assumes that "${name}" is the standard "${programName}"`);
  return program;
}

/** The exit code of a container whose process the runtime could not start. */
const startErrorStatus = 128;

function missingExecutable(name: string): Program {
  return ({ print }) => {
    print('stderr', `exec: "${name}": executable file not found in $PATH\n`);
    return { status: startErrorStatus };
  };
}

function declineArguments(name: string, args: string[]): void {
  if (args.length > 0) throw new Unsupported(`"${name}" with the argument "${args[0]}"`);
}

function declineOptions(name: string, args: string[]): void {
  const options = args.filter((arg) => arg.startsWith('-'));
  declineArguments(name, options);
}

/** Shells differ on numbers that may overflow. */
const maxExitCodeLength = 9;
const strictInteger = /^-?\d+$/;
const lenientInteger = /^\s*[-+]?\d+\s*$/;

function exit({ args, lastStatus, scope, print }: Invocation): Result {
  const [code = String(lastStatus), ...extra] = args;
  declineArguments('exit', extra);
  const numberSyntax = scope.isBash || scope.mayBeDash ? lenientInteger : strictInteger;
  const isNumber = numberSyntax.test(code);
  if (isNumber && code.length > maxExitCodeLength) throw new Unsupported(`"exit" with the argument "${code}"`);
  if (!isNumber || (code.includes('-') && !scope.isBash)) {
    print('stderr', `sh: exit: line 0: Illegal number: ${code}\n`);
    return { status: 2, exits: true };
  }
  return { status: Number(code) & 0xff, exits: true };
}

const signalNames =
  `ABRT ALRM BUS CHLD CONT FPE HUP ILL INT IO KILL PIPE PROF PWR QUIT SEGV STKFLT STOP SYS TERM TRAP TSTP TTIN TTOU
  URG USR1 USR2 VTALRM WINCH XCPU XFSZ`.split(/\s+/);
const lastSignalNumber = 64;

function isSignal(text: string): boolean {
  if (/^\d+$/.test(text)) return Number(text) <= lastSignalNumber;
  const name = text.toUpperCase();
  return name === 'EXIT' || name === 'ERR' || signalNames.includes(name.replace(/^SIG/, ''));
}

function trap({ args: [action, ...signals] }: Invocation): Result {
  const ignoresTerm = action === '' && signals.some((signal) => signal.toUpperCase().endsWith('TERM'));
  if (!ignoresTerm) throw new Unsupported('a "trap" other than one that ignores TERM');
  const unknown = signals.filter((signal) => !isSignal(signal));
  declineArguments('trap', unknown);
  return { status: 0, effects: [{ ignoreTerm: true }] };
}

const escapes: Record<string, string> = { '\\n': '\n', '\\t': '\t', '\\\\': '\\', '%%': '%' };

function decodePrintfEscape(sequence: string): string {
  const text = escapes[sequence];
  if (text === undefined) throw new Unsupported(`"${sequence}" in "printf"`);
  return text;
}

function echo({ name, args, scope, print }: Invocation): Result {
  const isBuiltin = name === 'echo';
  print('stdout', echoOutput(args, { ...scope, mayBeDash: scope.mayBeDash && isBuiltin }));
  return success;
}

const printfDirective = /\\.?|%[-\d.]*.?/gs;

function printf({ args: [format, ...values], print }: Invocation): Result {
  if (format === undefined) throw new Unsupported('"printf" without a format');
  declineOptions('printf', [format]);
  const text = format.replace(printfDirective, (directive) => {
    if (directive === '%s') return values.shift() ?? '';
    return decodePrintfEscape(directive);
  });
  if (values.length > 0) throw new Unsupported('"printf" with more arguments than its format takes');
  print('stdout', text);
  return success;
}

function cat({ args, scope: { files }, print }: Invocation): Result {
  if (args.length === 0) throw new Unsupported('"cat" without a file');
  declineOptions('cat', args);
  let status = 0;
  for (const path of args) {
    const resolved = files.resolve(path);
    if (files.isKnownDirectory(joinPath('/', resolved))) {
      print('stderr', 'cat: read error: Is a directory\n');
      status = 1;
      continue;
    }
    const content = files.read(resolved);
    if (content === undefined) throw new Unsupported(`reading "${path}"`);
    if (content === null) {
      print('stderr', `cat: can't open '${path}': No such file or directory\n`);
      status = 1;
    } else {
      print('stdout', content);
    }
  }
  return { status };
}

function tee({ args, stdin, print, writeFile }: Invocation): Result {
  if (stdin === undefined) throw new Unsupported('"tee" without a pipe');
  const paths = args.filter((arg) => arg !== '-a');
  declineOptions('tee', paths);
  for (const path of paths) writeFile(path, stdin, args.includes('-a'));
  print('stdout', stdin);
  return success;
}

function mkdir({ args: [option, ...paths], scope: { files } }: Invocation): Result {
  if (option !== '-p' || paths.length === 0) throw new Unsupported('"mkdir" other than "mkdir -p DIRECTORY"');
  declineOptions('mkdir', paths);
  const effects = paths.map((path) => {
    const directory = files.resolve(path);
    if (!files.canMakeDirectory(directory)) throw new Unsupported(`creating the directory "${path}"`);
    return { directory };
  });
  return { status: 0, effects };
}

const duration = /^(?<amount>\d*\.?\d+)(?<unit>[smhd])?$/;
const secondsPerUnit: Record<string, number> = { s: 1, m: 60, h: 3600, d: 86_400 };
/** Options and notations for numbers that only some versions of sleep accept. */
const unportableDuration = /^(-[-a-z]|[+\s]|0x|inf|nan|[\d.]+e[-+\d]|\d+\.[smhd]?$)/i;

function sleep({ args, print }: Invocation): Result {
  if (args.length === 0) {
    print('stderr', 'sleep: missing operand\n');
    return failure;
  }
  let seconds = 0;
  for (const arg of args) {
    const { amount, unit = 's' } = duration.exec(arg)?.groups ?? {};
    if (amount !== undefined) {
      seconds += Number(amount) * (secondsPerUnit[unit] ?? 1);
    } else if (arg === 'infinity' || arg === 'inf') {
      seconds = Number.POSITIVE_INFINITY;
    } else if (unportableDuration.test(arg)) {
      throw new Unsupported(`"sleep" with the argument "${arg}"`);
    } else {
      print('stderr', `sleep: invalid number '${arg}'\n`);
      return failure;
    }
  }
  return { status: 0, effects: [{ sleepMilliseconds: seconds * 1000 }] };
}

const syncOption = /^(-[df]|--data|--file-system|--)$/;

function sync({ args, scope, print }: Invocation): Result {
  const paths = args.filter((arg) => !syncOption.test(arg));
  declineOptions('sync', paths);
  let status = 0;
  for (const path of paths) {
    const content = scope.files.read(scope.files.resolve(path));
    if (content === undefined) scope.notice(`assumes that "sync" finds "${path}"`);
    if (content === null) {
      print('stderr', `sync: can't open '${path}': No such file or directory\n`);
      status = 1;
    }
  }
  return { status };
}

function hostname({ args, scope, print }: Invocation): Result {
  declineArguments('hostname', args);
  print('stdout', `${scope.hostname}\n`);
  return success;
}

function date({ args, scope, print }: Invocation): Result {
  declineArguments('date', args);
  print('stdout', dateOutput(scope));
  return success;
}

function env({ args, scope, print }: Invocation): Result {
  declineArguments('env', args);
  const lines = Object.entries(scope.envs).map(([name, value]) => `${name}=${value}\n`);
  print('stdout', lines.join(''));
  return success;
}

function printenv(invocation: Invocation): Result {
  const [name, ...extra] = invocation.args;
  if (name === undefined) return env(invocation);
  declineOptions('printenv', [name]);
  declineArguments('printenv', extra);
  const value = lookUpEnvironment(name, invocation.scope);
  if (value === undefined) return failure;
  invocation.print('stdout', `${value}\n`);
  return success;
}
