// The utilities that need the shell, its clock or the page. The others are real programs: see ../wasm/.

import { sleep } from '../../base/env/clock.ts';
import { tooLarge } from '../../base/lib/buffer-limit.ts';
import { parseInterval } from '../builtins/arguments.ts';
import { type CommandContext, err, out, type ShellCommand, stdoutIsTty } from '../command.ts';
import { runUntilExit } from '../interpreter/exit.ts';
import { stoppable } from '../interpreter/limits.ts';
import { collector, Input } from '../interpreter/streams.ts';
import { editor, pageEditors } from './editors.ts';
import { parseWrapper, type Wrapper } from './wrapper-flags.ts';

const exitCodes = { timedOut: 124, timeoutFailed: 125, interrupted: 130 };
const defaultWatchSeconds = 2;
const clearScreen = '\x1b[H\x1b[2J';
const clearScrollback = '\x1b[3J';
const assignment = /^\w+=/;
const optionOrAssignment = /^(-|\w+=)/;

/** As with execvp, the name cannot be a function or an alias. */
const runProgram = (words: string[], run: CommandContext) => run.words(words, { ...run, lookup: 'command' });

const watch: ShellCommand = async (args, run) => {
  const { flags, words } = parseWrapper('watch', args, run);
  const seconds = Number(flags.string('interval').replace(/^=/, '').replace(',', '.') || defaultWatchSeconds);
  const showsTitle = !flags.bool('no-title');
  if (words.length === 0 || !(seconds > 0)) {
    err(run, 'Usage: watch [-n seconds] [-t] command\n');
    return 1;
  }
  const line = words.join(' ');
  while (!run.signal?.aborted) {
    const { signal, stop } = stoppable(run);
    const captured = collector(stop);
    const inner: CommandContext = {
      ...run,
      state: run.state.ofScript(),
      signal,
      input: Input.empty(),
      outputs: new Map([
        [1, captured.write],
        [2, captured.write],
      ]),
    };
    const command = () => (flags.bool('exec') ? runProgram([...words], inner) : run.script(line, inner));
    await runUntilExit(inner, command).finally(() => {
      if (captured.limit.exceeded) throw new Error(tooLarge('output'));
    });
    if (run.signal?.aborted) break;
    const head = showsTitle ? `Every ${seconds.toFixed(1)}s: ${line}\n\n` : '';
    out(run, `${stdoutIsTty(run) ? clearScreen : ''}${head}${captured.text()}`);
    await sleep(run.io.clock, seconds * 1000, run.signal).catch(() => {});
  }
  return exitCodes.interrupted;
};

const timeout: ShellCommand = async (args, run) => {
  const [time = '', ...command] = parseWrapper('timeout', args, run).words;
  const interval = parseInterval(time);
  if (Number.isNaN(interval) || command.length === 0) {
    err(run, `timeout: invalid time interval '${time}'\n`);
    if (Number.isNaN(interval)) run.io.hint?.('Write a number with an optional s, m, h or d, such as 0.5 or 2m.');
    return exitCodes.timeoutFailed;
  }
  if (interval === 0) return runProgram(command, run);
  const stop = new AbortController();
  const cancel = run.io.clock.after(interval, () => stop.abort());
  const signal = run.signal ? AbortSignal.any([run.signal, stop.signal]) : stop.signal;
  try {
    const code = await runProgram(command, { ...run, signal });
    return stop.signal.aborted ? exitCodes.timedOut : code;
  } catch (error) {
    if (stop.signal.aborted) return exitCodes.timedOut;
    throw error;
  } finally {
    cancel();
  }
};

const env: ShellCommand = async (args, run) => {
  const state = run.state.fork();
  let words = args;
  while (optionOrAssignment.test(words[0] ?? '')) {
    const parsed = parseWrapper('env', words[0] === '-' ? ['-i', ...words.slice(1)] : words, run);
    if (parsed.flags.bool('ignore-environment')) state.exported.clear();
    for (const name of parsed.flags.list('unset')) state.exported.delete(name);
    words = parsed.words;
    while (assignment.test(words[0] ?? '')) {
      const [name = '', ...value] = words.shift()!.split('=');
      state.set(name, value.join('='));
      state.exported.add(name);
    }
  }
  for (const name of run.state.exported) if (!state.exported.has(name)) state.variables.delete(name);
  if (words.length > 0) return await runProgram(words, { ...run, state });
  for (const [name, value] of Object.entries(state.environment())) out(run, `${name}=${value}\n`);
  return 0;
};

/** A wrapper that only runs its command. */
const passThrough =
  (name: Wrapper): ShellCommand =>
  async (args, run) => {
    const { words } = parseWrapper(name, args, run);
    if (assignment.test(words[0] ?? '')) return env(words, run);
    return words.length > 0 ? runProgram(words, run) : 0;
  };

export const utilities: Record<string, ShellCommand> = {
  watch,
  timeout,
  env,
  sudo: passThrough('sudo'),
  nohup: passThrough('nohup'),
  time: passThrough('time'),
  stdbuf: passThrough('stdbuf'),
  clear: async (_args, run) => {
    if (run.io.tty) out(run, clearScreen + clearScrollback);
    return 0;
  },
  ...Object.fromEntries(pageEditors.map((name) => [name, editor(name)])),
};
