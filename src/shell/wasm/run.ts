// Runs a WebAssembly program as a shell command.

import { isCryptoOrdered } from '../../base/env/crypto.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { type CommandContext, err } from '../command.ts';
import { missingDirectoryHint } from '../filesystem.ts';
import { failureHints } from './hints.ts';
import { kernelOf } from './kernel/calls.ts';
import { Files } from './kernel/files.ts';
import { Process, type Program, type Usage } from './kernel/process.ts';
import { keepingErrors, shellInput, shellOutput } from './kernel/streams.ts';
import { type Executable, SIG } from './protocol.ts';
import { perlSyntaxHint } from './regex/arguments.ts';
import { emptyTargetError, protectedOperand } from './safeguards.ts';
import { Slots } from './slots.ts';
import { startProgram } from './threads.ts';
import { timeZoneFor } from './time-zone.ts';

const initialPid = 100_000;
const rootUid = 0;
const userUid = 1000;

/** The usage and slots of each shell. They are separate so that one simulation does not influence the next. */
const shells = new WeakMap<object, { usage: Usage; slots: Slots }>();

/**
 * The terminal's files have wall-clock times, which `ls`, `find` and `tar` must not compare with a paused cluster's.
 */
const clockOf = (name: string, { io }: CommandContext): (() => number) =>
  /^(date|g?awk)$/.test(name) || io.node || isCryptoOrdered() ? () => io.clock.now() : Date.now;

async function execute(executable: Executable, args: string[], program: Program): Promise<number> {
  const { name, run, processes, files, timeZone } = program;
  const { state, io, signal } = run;
  const main = new Process(program);
  for (const [fd, output] of run.outputs) {
    const file = shellOutput(output, run);
    main.descriptors.add(fd === 2 ? keepingErrors(file, run) : file, false, fd);
  }
  for (const [fd, input] of new Map(run.inputs).set(0, run.input)) main.descriptors.add(shellInput(input), false, fd);
  // Both locales order by bytes, but sort has a faster path for C.
  const locale = { LANG: 'C.UTF-8', ...(name === 'sort' && { LC_COLLATE: 'C' }) };
  const variables = { ...locale, ...state.environment(), ...(timeZone && { TZ: timeZone }) };
  const environment = Object.entries(variables).map((pair) => pair.join('='));
  const identity = { pid: main.pid, uid: state.host ? rootUid : userUid, hostname: state.host ?? 'drydock' };
  const release = startProgram(
    { ...executable, argv: [name, ...args], environment, ...identity },
    kernelOf(program),
    io.clock,
  );
  const stopListening = signal && onAbort(signal, () => processes.forEach((each) => void each.kill(SIG.INT)));
  const status = await main.exited;
  for (const orphan of processes.values()) await orphan.exited;
  stopListening?.();
  release();
  const failure = await files.finish(status.signal !== undefined);
  // A program that exits with an error has reported the failures that it saw.
  if (failure && !(status.code !== 0 && failure.wasReturned)) err(run, `${name}: ${messageOf(failure.error)}\n`);
  return status.code || Number(failure !== undefined);
}

async function explainFailure(name: string, args: string[], files: Files, run: CommandContext): Promise<void> {
  // A command with `2> /dev/null` is expected to fail.
  const showsErrors = run.outputs.get(2) === run.io.stderr;
  if (!showsErrors || run.signal?.aborted) return;
  const { withoutParent } = files;
  const hint = await (withoutParent ? missingDirectoryHint(withoutParent, run) : failureHints[name]?.(args, run));
  if (hint) run.io.hint?.(hint);
}

export async function runProgram(
  executable: Executable,
  name: string,
  args: string[],
  run: CommandContext,
): Promise<number> {
  const refused = name === 'rm' && (await protectedOperand(args, run));
  const error = refused ? `it is dangerous to operate recursively on '${refused}'` : emptyTargetError(name, args);
  if (error) {
    err(run, `${name}: ${error}\n`);
    return 1;
  }
  const { machine } = run.state;
  if (!shells.has(machine))
    shells.set(machine, { usage: { lastPid: initialPid, processes: 0, memory: 0 }, slots: new Slots() });
  const { usage, slots } = shells.get(machine)!;
  await slots.acquire(run);
  try {
    run.signal?.throwIfAborted();
    // Before the program, which may follow a log and never end.
    const regexHint = run.io.hint && perlSyntaxHint(name, args);
    if (regexHint) run.io.hint?.(regexHint);
    const files = new Files(run);
    const code = await execute(executable, args, {
      name,
      run,
      files,
      usage,
      now: clockOf(name, run),
      timeZone: timeZoneFor(name, args, run),
      processes: new Map(),
    });
    if (code !== 0 && !regexHint) await explainFailure(name, args, files, run);
    return code;
  } finally {
    slots.release();
  }
}
