// Job control as in bash: job numbers (%1), process IDs ($!) and one notification per finished job.
// Invariants: a job number is reusable after its notification; the exit code stays available to `wait` for the life of
// the shell.

import { sleep } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import { BuiltinError, type CommandContext, ControlFlow, err, out, type ShellCommand } from '../command.ts';
import { errorSource } from '../interpreter/call-stack.ts';
import { runTrap } from '../interpreter/exit.ts';
import { abortLine } from '../interpreter/limits.ts';
import type { Job } from '../interpreter/machine.ts';
import { shellPid } from '../interpreter/special-variables.ts';
import type { State } from '../interpreter/state.ts';

/** The first job's PID. $$ is one less. */
const firstPid = 4243;
const maxJobs = 1000;
/** Timeout for a job to open its port. */
const portTimeoutMs = 10_000;
const portPollMs = 20;
const exitCodes = { notFound: 127, signalBase: 128, interrupted: 130, terminated: 143 };

export function startJob(
  run: CommandContext,
  text: string,
  work: (signal: AbortSignal) => Promise<number>,
): { number: number; pid: number; done: Promise<number> } {
  const { io } = run;
  const { machine } = run.state;
  if (machine.jobs.length >= maxJobs) machine.jobs = machine.jobs.filter(({ code }) => code === undefined);
  if (machine.jobs.length >= maxJobs) abortLine(run, 'fork: Resource temporarily unavailable');
  const stop = new AbortController();
  const number = Math.max(0, ...machine.jobs.map((each) => each.number)) + 1;
  const job: Job = {
    number,
    pid: firstPid + machine.exits.length,
    text: text.replace(/\s*&\s*$/, '').trim(),
    code: undefined,
    killed: false,
    stop: () => {
      job.killed = true;
      stop.abort();
    },
    done: Promise.resolve(0),
  };
  const signal = io.hangup ? AbortSignal.any([stop.signal, io.hangup]) : stop.signal;
  job.done = work(signal).then((code) => {
    job.code = job.killed ? exitCodes.terminated : code;
    return job.code;
  });
  machine.exits.push(job.done);
  machine.jobs.push(job);
  return { number, pid: job.pid, done: job.done };
}

/** Waits for a job to open its localhost port, because the next pasted line usually connects to it. */
export async function portOpened(
  text: string,
  done: Promise<number>,
  portCountBefore: number,
  run: CommandContext,
): Promise<void> {
  const { ports, clock } = run.io;
  if (!ports || !/\b(port-forward|proxy)\b/.test(text)) return;
  let ended = false;
  void done.then(() => {
    ended = true;
  });
  const until = monotonic(clock) + portTimeoutMs;
  while (!ended && ports.size === portCountBefore && monotonic(clock) < until && !run.signal?.aborted)
    await sleep(clock, portPollMs);
}

function stateOf({ code, killed }: Job): string {
  if (code === undefined) return 'Running';
  if (killed) return 'Terminated';
  return code === 0 ? 'Done' : `Exit ${code}`;
}

function formatJob(job: Job, jobs: readonly Job[], withPid = false): string {
  let mark = ' ';
  if (job === jobs.at(-1)) mark = '+';
  else if (job === jobs.at(-2)) mark = '-';
  const pid = withPid ? ` ${job.pid}` : '';
  const command = job.code === undefined ? `${job.text} &` : job.text;
  return `[${job.number}]${mark} ${pid} ${stateOf(job).padEnd(24)}${command}\n`;
}

/** Removes finished jobs. A terminal reports each once. */
export function reap({ machine }: State, io: KubectlIo): void {
  const { jobs } = machine;
  for (const job of jobs) {
    if (io.tty && job.code !== undefined) io.stderr(formatJob(job, jobs));
  }
  machine.jobs = jobs.filter((each) => each.code === undefined);
}

/** Resolves a job spec: "%2", "%%", "%+", "%-", "%kubectl" or none. */
function jobOf(word: string | undefined, { machine: { jobs } }: State): Job | undefined {
  const name = (word ?? '%%').replace(/^%/, '');
  if (['', '%', '+'].includes(name)) return jobs.at(-1);
  if (name === '-') return jobs.at(-2) ?? jobs.at(-1);
  if (/^\d+$/.test(name)) return jobs.find((each) => each.number === Number(name));
  return jobs.findLast((each) =>
    name.startsWith('?') ? each.text.includes(name.slice(1)) : each.text.startsWith(name),
  );
}

/** Resolves the job for fg and bg, or prints an error. */
function runningJob(command: string, args: readonly string[], run: CommandContext): Job | undefined {
  const found = jobOf(args[0], run.state);
  if (!found || found.code !== undefined) {
    err(run, `${errorSource(run.state)}: ${command}: ${args[0] ?? 'current'}: no such job\n`);
    return undefined;
  }
  return found;
}

/** Waits, unless Ctrl-C comes first. */
function unlessStopped(run: CommandContext, promise: Promise<number>): Promise<number> {
  const { signal } = run;
  if (!signal) return promise;
  return new Promise((resolve) => {
    const stopped = () => resolve(exitCodes.interrupted);
    if (signal.aborted) stopped();
    signal.addEventListener('abort', stopped, { once: true });
    void promise.then(resolve).finally(() => signal.removeEventListener('abort', stopped));
  });
}

const signals =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'.split(
    ' ',
  );
export const pseudoSignals = ['EXIT', 'ERR', 'RETURN', 'DEBUG'];

/** "15", "term" and "SIGTERM" are TERM, and "0" is EXIT. */
export function signalName(word: string): string {
  const name = /^\d+$/.test(word) ? ['EXIT', ...signals][Number(word)] : word.toUpperCase().replace(/^SIG/, '');
  if (!name || ![...signals, ...pseudoSignals].includes(name)) {
    throw new BuiltinError(`${word}: invalid signal specification`);
  }
  return name;
}

function parseKillArguments(args: string[]): { signalSpec: string; targets: string[] } {
  const [first = '', second = ''] = args;
  if (first === '-s' || first === '-n') return { signalSpec: second, targets: args.slice(2) };
  if (/^-\w/.test(first)) return { signalSpec: first.slice(1), targets: args.slice(1) };
  return { signalSpec: 'TERM', targets: first.startsWith('-') ? args.slice(1) : args };
}

export const jobBuiltins: Record<string, ShellCommand> = {
  jobs: async (args, run) => {
    const { machine } = run.state;
    const flags = args.filter((arg) => arg.startsWith('-')).join('');
    for (const each of machine.jobs) {
      out(run, flags.includes('p') ? `${each.pid}\n` : formatJob(each, machine.jobs, flags.includes('l')));
    }
    machine.jobs = machine.jobs.filter((each) => each.code === undefined);
    return 0;
  },
  wait: async (args, run) => {
    const { machine } = run.state;
    const wanted = args.filter((arg) => !arg.startsWith('-'));
    if (args.includes('-n')) {
      const running = machine.jobs.filter((each) => each.code === undefined);
      if (running.length === 0) return exitCodes.notFound;
      return await unlessStopped(run, Promise.race(running.map((each) => each.done)));
    }
    if (wanted.length === 0) {
      const all = Promise.all(machine.jobs.map((each) => each.done)).then(() => 0);
      return await unlessStopped(run, all);
    }
    let code = 0;
    for (const word of wanted) {
      const exit = word.startsWith('%') ? jobOf(word, run.state)?.done : machine.exits[Number(word) - firstPid];
      if (exit) {
        code = await unlessStopped(run, exit);
      } else {
        const problem = word.startsWith('%') ? `${word}: no such job` : `pid ${word} is not a child of this shell`;
        err(run, `${errorSource(run.state)}: wait: ${problem}\n`);
        code = exitCodes.notFound;
      }
    }
    return code;
  },
  fg: async (args, run) => {
    const job = runningJob('fg', args, run);
    if (!job) return 1;
    out(run, `${job.text}\n`);
    run.signal?.addEventListener('abort', job.stop, { once: true });
    const code = await job.done;
    run.signal?.removeEventListener('abort', job.stop);
    const { machine } = run.state;
    machine.jobs = machine.jobs.filter((each) => each !== job);
    return code;
  },
  bg: async (args, run) => {
    const job = runningJob('bg', args, run);
    if (!job) return 1;
    err(run, `${errorSource(run.state)}: bg: job ${job.number} already in background\n`);
    return 0;
  },
  disown: async (args, run) => {
    const { machine } = run.state;
    const jobSpec = args.find((arg) => !arg.startsWith('-'));
    const job = jobOf(jobSpec, run.state);
    machine.jobs = args.includes('-a') ? [] : machine.jobs.filter((each) => each !== job);
    return 0;
  },
  kill: async (args, run) => {
    if (args[0] === '-l') {
      const entries = signals.map((name, i) => `${String(i + 1).padStart(2)}) SIG${name}`);
      out(run, `${entries.join('\t')}\n`);
      return 0;
    }

    const { signalSpec, targets } = parseKillArguments(args);
    if (targets.length === 0) {
      err(run, 'kill: usage: kill [-s sigspec | -n signum | -sigspec] pid | jobspec ... or kill -l [sigspec]\n');
      return 2;
    }
    let code = 0;
    const signal = signalName(signalSpec);
    const signalNumber = signals.indexOf(signal) + 1;
    for (const word of targets) {
      if (word === shellPid) {
        if (signal === 'EXIT') continue;
        if (run.state.subshellDepth > 0) throw new BuiltinError('signalling the parent shell is not supported');
        if (run.state.traps.has(signal)) await runTrap(signal, 0, run);
        else if (!run.state.interactive) throw new ControlFlow('exit', exitCodes.signalBase + signalNumber);
        continue;
      }
      if (/^(STOP|TSTP|CONT)$/.test(signal)) throw new BuiltinError(`${signal}: suspending jobs is not supported`);
      const job = word.startsWith('%')
        ? jobOf(word, run.state)
        : run.state.machine.jobs.find((each) => each.pid === Number(word));
      if (job && job.code === undefined) {
        // Signal 0 only checks that the process exists.
        if (signal !== 'EXIT') job.stop();
        continue;
      }
      const problem = word.startsWith('%') ? `${word}: no such job` : `(${word}) - No such process`;
      err(run, `${errorSource(run.state)}: kill: ${problem}\n`);
      code = 1;
    }
    // The job exits asynchronously, and the next command should find it gone.
    await sleep(run.io.clock, 0);
    return code;
  },
};
