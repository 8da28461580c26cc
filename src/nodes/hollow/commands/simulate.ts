// Simulates a container's command on a hollow node, which runs no processes. It covers what tutorials use to print,
// wait or exit: the programs in programs.ts, and `sh -c` with the syntax in subset.ts.
// Invariant: it stops at the first thing that it cannot simulate, and names it. Each approximation gets a notice.

import { basename } from '../../../base/files/path.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { type CommandContext, type Effect, type RunContext, type Scope, type Stream, Unsupported } from './context.ts';
import { PipelinePlan } from './pipeline.ts';
import type { Outcome } from './programs.ts';
import { type Command, type EndlessLoop, type Step, stepsOfScript } from './subset.ts';

/** `construct` completes "cannot simulate ...". */
export type SimulationResult = { ok: true; exitCode: number } | { ok: false; construct: string };
export type Simulation = Generator<Effect, SimulationResult>;

type Run = Generator<Effect, Outcome>;

const shellPath = /(^|\/)(?<name>sh|ash|bash|dash)$/;
/** Only -c, -e, -f and -u are simulated, and -x and -v print a notice. The others rarely affect a script's result. */
const knownShellOptions = /^-[acefhilmpsuvx]+$/;

/** Whether the command is a bare shell, which waits for stdin. */
export const waitsForInput = (argv: readonly string[]): boolean => argv.length === 1 && shellPath.test(argv[0] ?? '');

export function* simulate(argv: readonly string[], context: CommandContext): Simulation {
  const program = basename(argv[0] ?? '');
  const reported = new Set<string>();
  const pending: Effect[] = [];
  const notice = (text: string) => {
    if (reported.has(text)) return;
    reported.add(text);
    pending.push({ write: `${program}: a hollow node ${text}\n`, stream: 'stderr' });
  };

  // Notices are emitted here, outside the script, so that it cannot redirect or capture them.
  const simulation = runCommand(argv, { ...context, startedAt: context.now(), notice });
  for (;;) {
    const step = simulation.next();
    yield* pending.splice(0);
    if (step.done) return step.value;
    yield step.value;
  }
}

function* runCommand(argv: readonly string[], context: RunContext): Simulation {
  const shell = shellPath.exec(argv[0] ?? '')?.groups?.['name'];
  try {
    const { status } = yield* shell ? runShell(shell, argv.slice(1), context) : runProgram(argv, context);
    return { ok: true, exitCode: status };
  } catch (error) {
    if (error instanceof Unsupported) return { ok: false, construct: error.message };
    throw error;
  }
}

function runProgram(argv: readonly string[], context: RunContext): Run {
  const command = { words: argv.map((text) => [{ text }]), redirects: [] };
  const scope = { ...context, hasShell: false, mayBeDash: false, isBash: false, errexit: false, nounset: false };
  return runPipeline([command], scope, 0);
}

function* runShell(shell: string, args: string[], context: RunContext): Run {
  // A shell whose stdin is empty exits at once.
  if (args.length === 0) return { status: 0 };

  const { options, operand } = readShellOptions(args);
  if (!options.includes('c') || operand === undefined) throw new Unsupported(`"${shell}" without -c and a script`);
  const steps = stepsOfScript(operand);
  // Shells format the trace differently, and it does not affect the script's result.
  if (options.includes('x')) context.notice('omits the trace of -x');
  if (options.includes('v')) context.notice('omits the input lines that -v prints');
  return yield* runSteps(steps, {
    ...context,
    hasShell: true,
    mayBeDash: shell === 'dash' || (shell === 'sh' && !context.isBusyBox),
    isBash: shell === 'bash',
    errexit: options.includes('e'),
    nounset: options.includes('u'),
    noglob: options.includes('f'),
  });
}

function readShellOptions(args: string[]): { options: string; operand?: string | undefined } {
  let options = '';
  for (const [index, arg] of args.entries()) {
    if (arg === '--') return { options, operand: args[index + 1] };
    if (!arg.startsWith('-')) return { options, operand: arg };
    if (!knownShellOptions.test(arg)) throw new Unsupported(`the shell option "${arg}"`);
    options += arg;
  }
  return { options };
}

function* runSteps(steps: Step[], scope: Scope, initialStatus = 0): Run {
  let status = initialStatus;
  for (const { operator, isTested, action } of steps) {
    if (operator === '&&' && status !== 0) continue;
    if (operator === '||' && status === 0) continue;

    const errexit = scope.errexit && !isTested;
    const run = 'body' in action ? runLoop(action, { ...scope, errexit }) : runPipeline(action.pipeline, scope, status);
    const outcome = yield* run;
    status = outcome.status;
    if (outcome.exits || (errexit && status !== 0)) return { status, exits: true };
  }
  return { status };
}

function* runLoop({ body, conditionStatus }: EndlessLoop, scope: Scope): Run {
  for (let isRepeat = false; ; isRepeat = true) {
    let hasSlept = false;
    const iteration = runSteps(body, scope, conditionStatus);
    let next = iteration.next();
    while (!next.done) {
      const effect = next.value;
      if ('sleepMilliseconds' in effect && effect.sleepMilliseconds > 0) hasSlept = true;
      yield isRepeat && 'sleepMilliseconds' in effect ? { ...effect, isRepeat } : effect;
      next = iteration.next();
    }
    if (next.value.exits) return next.value;
    if (!hasSlept) throw new Unsupported('an endless loop that does not sleep');
  }
}

function* runPipeline(commands: Command[], scope: Scope, lastStatus: number): Run {
  const plan = new PipelinePlan(scope, lastStatus, substitute);
  const outcome = plan.run(commands);
  yield* plan.effects;
  return outcome;
}

/** A command substitution inherits -e in some shells only, so its output must not depend on that. */
function substitute(steps: Step[], scope: Scope): Record<Stream, string> {
  const now = scope.now();
  const draws: number[] = [];
  const record = () => {
    const draw = scope.random.next();
    draws.push(draw);
    return draw;
  };
  const frozen = { ...scope, now: () => now, random: { next: record } };
  const output = capture(steps, frozen);

  // The second run must see the same time and random numbers.
  const replay = { ...frozen, errexit: false, random: { next: () => draws.shift() ?? 0 } };
  if (scope.errexit && !deepEqual(output, capture(steps, replay))) {
    throw new Unsupported('a failure inside a command substitution with "sh -e"');
  }
  return output;
}

function capture(steps: Step[], scope: Scope): Record<Stream, string> {
  const output = { stdout: '', stderr: '' };
  for (const effect of runSteps(steps, scope)) {
    if (!('write' in effect)) throw new Unsupported('a command substitution that does more than print');
    output[effect.stream] += effect.write;
  }
  return output;
}
