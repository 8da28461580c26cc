// Shell builtins for variables, directories, jobs, functions and aliases, plus `read`, `eval` and `source`.

import { sleep } from '../../base/env/clock.ts';
import { wrapError } from '../../base/lib/errors.ts';
import { exitCodeMask } from '../../base/lib/exit-codes.ts';
import {
  BuiltinError,
  type CommandContext,
  ControlFlow,
  capture,
  err,
  FatalError,
  hintAfterError,
  out,
  type ShellCommand,
} from '../command.ts';
import { hasWindowsLineEndings, lineEndingHint } from '../commands/unsupported.ts';
import { filesIn } from '../filesystem.ts';
import { callStack, errorSource, pushCall } from '../interpreter/call-stack.ts';
import { test } from '../interpreter/condition.ts';
import { singleQuoted } from '../interpreter/quoting.ts';
import { isInteger, parseInterval, parseOptions, report } from './arguments.ts';
import { declarations } from './declarations.ts';
import { directoryBuiltins } from './directories.ts';
import { jobBuiltins, pseudoSignals, signalName } from './jobs.ts';
import { echo, printf } from './printf.ts';
import { readBuiltins } from './read.ts';
import { set, shopt, umask } from './set.ts';

const exitCodes = { usage: 2, interrupted: 130 };

/** Sets handlers for EXIT, RETURN, INT (Ctrl-C) and ERR. Other signals are accepted but never delivered. */
async function trap(args: string[], run: CommandContext): Promise<number> {
  const { traps } = run.state;
  const rest = args[0] === '--' || args[0] === '-p' ? args.slice(1) : args;
  if (rest.length === 0 || args[0] === '-p') {
    for (const [signal, command] of traps) {
      if (rest.length > 0 && !rest.map(signalName).includes(signal)) continue;
      const name = pseudoSignals.includes(signal) ? signal : `SIG${signal}`;
      out(run, `trap -- ${singleQuoted(command)} ${name}\n`);
    }
    return 0;
  }

  // A signal without a command resets its handler.
  const [command = '', ...signals] = rest.length === 1 ? ['-', ...rest] : rest;
  for (const signal of signals) {
    const name = signalName(signal);
    if (command === '-') traps.delete(name);
    else if (name === 'DEBUG') err(run, 'warning: trap: DEBUG is not supported, and has no effect.\n');
    else traps.set(name, command);
  }
  return 0;
}

async function source(args: string[], run: CommandContext): Promise<number> {
  const content =
    args[0] === '/dev/stdin' ? await run.input.text() : await filesIn(run.state, run.io.files).read(args[0] ?? '');
  if (content === undefined) {
    err(run, `${errorSource(run.state)}: ${args[0] ?? 'source'}: No such file or directory\n`);
    return 1;
  }
  const text = typeof content === 'string' ? content : new TextDecoder().decode(content);
  if (hasWindowsLineEndings(text)) hintAfterError(run, lineEndingHint(args[0]!));
  const { positional } = run.state;
  const release = args.length > 1 ? run.state.account.suspend('arguments') : undefined;
  const popCall = pushCall(run.state, 'source', args[0]);
  try {
    if (release) run.state.setArguments(args.slice(1));
    return await run.script(text, { ...run, isInline: false });
  } catch (error) {
    if (error instanceof ControlFlow && error.kind === 'return') return error.count;
    throw error;
  } finally {
    release?.();
    if (release) run.state.positional = positional;
    popCall();
  }
}

async function caller([depth]: string[], run: CommandContext): Promise<number> {
  if (depth !== undefined && !/^\d+$/.test(depth)) throw new Error(`${depth}: invalid number`);
  const [frame, parent] = callStack(run.state).slice(Number(depth ?? 0));
  if (!frame || (depth && !parent)) return 1;
  const file = parent?.file ?? 'NULL';
  out(run, depth ? `${frame.line} ${parent?.name} ${file}\n` : `${frame.line} ${file}\n`);
  return 0;
}

/** Defines or removes an alias. The terminal stores the change, unless a script, subshell or node made it. */
function changeAlias({ state, io, depth }: CommandContext, name: string, value: string | undefined): void {
  if (value === undefined) state.aliases.delete(name);
  else state.aliases.set(name, value);
  // The builtin itself counts as one level, so a command typed at the prompt has depth 1.
  const isTyped = depth === 1 && state.subshellDepth === 0 && !state.host;
  if (isTyped) io.typedAliases?.store(name, value);
}

async function alias(args: string[], run: CommandContext): Promise<number> {
  const { aliases } = run.state;
  const { operands } = parseOptions(args, 'p');
  let code = 0;
  const words = operands.length > 0 ? operands : [...aliases.keys()].sort();
  for (const arg of words) {
    const at = arg.indexOf('=');
    if (at > 0) changeAlias(run, arg.slice(0, at), arg.slice(at + 1));
    else if (aliases.has(arg)) out(run, `alias ${arg}=${singleQuoted(aliases.get(arg) ?? '')}\n`);
    else code = report(run, `alias: ${arg}: not found`);
  }
  return code;
}

/** `command -v` succeeds if it finds any of the names. */
async function printCommands(names: string[], run: CommandContext): Promise<number> {
  let code = names.length > 0 ? 1 : 0;
  for (const name of names) {
    const path = await capture(['type', '-p', '--', name], { ...run, lookup: 'command' });
    if (path === undefined) continue;
    if (run.state.aliases.has(name)) await alias([name], run);
    else out(run, path || `${name}\n`);
    code = 0;
  }
  return code;
}

const leaveLoop =
  (kind: 'break' | 'continue'): ShellCommand =>
  async ([count = '1'], run) => {
    if (!isInteger(count)) throw new FatalError(`${kind}: ${count}: numeric argument required`);
    if (run.loops) throw new ControlFlow(kind, Math.min(Number(count), run.loops));
    report(run, `${kind}: only meaningful in a \`for', \`while', or \`until' loop`);
    return 0;
  };

const leave =
  (kind: 'return' | 'exit'): ShellCommand =>
  async (args, run) => {
    const { lastExit, locals, file, name } = run.state;
    const isSourced = file !== undefined && file !== name;
    if (kind === 'return' && !locals && !isSourced) {
      throw new Error("can only `return' from a function or sourced script");
    }
    const [code = String(lastExit)] = args;
    if (isInteger(code)) throw new ControlFlow(kind, Number(code) & exitCodeMask);
    report(run, `${kind}: ${code}: numeric argument required`);
    throw new ControlFlow(kind, exitCodes.usage);
  };

const withoutEffect =
  (name: string): ShellCommand =>
  async (_, run) => {
    err(run, `warning: ${name} is not supported, and has no effect.\n`);
    return 0;
  };

const succeed: ShellCommand = async () => 0;

export const builtins: Record<string, ShellCommand> = {
  ':': succeed,
  true: succeed,
  false: async () => 1,
  trap,
  caller,
  complete: succeed,
  compopt: succeed,
  shopt,
  umask,
  ulimit: withoutEffect('ulimit'),
  bind: withoutEffect('bind'),
  hash: async (args, run) => {
    let code = 0;
    for (const name of parseOptions(args, 'rd', 'lpt').operands) {
      const type = await capture(['type', '-t', name], run);
      if (type === undefined) code = report(run, `hash: ${name}: not found`);
    }
    return code;
  },
  set,
  source,
  '.': source,
  alias,
  unalias: async (args, run) => {
    const { flags, operands } = parseOptions(args, 'a');
    const { aliases } = run.state;
    if (flags.has('a')) {
      for (const name of [...aliases.keys()]) changeAlias(run, name, undefined);
    }
    let code = 0;
    for (const name of operands) {
      if (aliases.has(name)) changeAlias(run, name, undefined);
      else code = report(run, `unalias: ${name}: not found`);
    }
    return code;
  },
  shift: async (args, run) => {
    const { positional } = run.state;
    const count = Number(args[0] ?? 1);
    if (!Number.isInteger(count)) throw new BuiltinError(`${args[0]}: numeric argument required`);
    if (count < 0) throw new BuiltinError(`${count}: shift count out of range`);
    if (count > positional.length) return 1;
    run.state.positional = positional.slice(count);
    return 0;
  },
  eval: (args, run) => run.script(args.join(' '), { ...run, isInline: true }),
  exec: async (args, run) => {
    if (args.length === 0) return 0;
    const code = await run.words(args, { ...run, lookup: 'command' });
    // The command replaces a script, but an interactive shell survives, as after `exec bash`.
    if (run.state.interactive) return code;
    run.state.traps.clear();
    throw new ControlFlow('exit', code);
  },
  command: async (args, run) => {
    const { flags, operands } = parseOptions(args, 'pvV');
    if (flags.has('v')) return printCommands(operands, run);
    const query = flags.has('V') ? ['type'] : [];
    return operands.length > 0 ? run.words([...query, ...operands], { ...run, lookup: 'command' }) : 0;
  },
  builtin: async (args, run) => {
    const [name] = args;
    if (name === undefined) return 0;
    if (!Object.hasOwn(builtins, name) && !/^(type|help|history)$/.test(name)) {
      throw new BuiltinError(`${name}: not a shell builtin`);
    }
    return run.words(args, { ...run, lookup: 'command' });
  },
  break: leaveLoop('break'),
  continue: leaveLoop('continue'),
  return: leave('return'),
  exit: leave('exit'),
  logout: leave('exit'),
  echo,
  printf,
  test: async (args, run) => ((await test(args, run)) ? 0 : 1),
  '[': async (args, run) => {
    if (args.at(-1) !== ']') throw new Error("[: missing `]'");
    const isTrue = await test(args.slice(0, -1), run).catch(wrapError('['));
    return isTrue ? 0 : 1;
  },
  sleep: async (args, run) => {
    const invalid = args.find((arg) => Number.isNaN(parseInterval(arg)));
    if (invalid !== undefined) {
      err(run, `sleep: invalid time interval '${invalid}'\n`);
      return 1;
    }
    if (args.length === 0) {
      err(run, "sleep: missing operand\nTry 'sleep --help' for more information.\n");
      return 1;
    }
    const total = args.reduce((sum, arg) => sum + parseInterval(arg), 0);
    await sleep(run.io.clock, total, run.signal).catch(() => {});
    return run.signal?.aborted ? exitCodes.interrupted : 0;
  },
  ...directoryBuiltins,
  ...jobBuiltins,
  ...declarations,
  ...readBuiltins,
};
