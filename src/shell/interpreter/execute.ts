// Executes lists, pipelines, simple commands and functions, streaming their output. See also compound.ts.
// Invariants: pipeline stages, subshells and $(...) use a copy of the state; an abort ends every loop; long loops yield
// to the event loop.

import type { Command, CommandNode, Function as FunctionNode, ParsedScript, PipelineNode, Statement } from 'unbash';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { tooLarge } from '../../base/lib/buffer-limit.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import { portOpened, startJob } from '../builtins/jobs.ts';
import { type CommandContext, ControlFlow, DiscardLine, ExpansionError, err, FatalError } from '../command.ts';
import { recordShellError } from '../commands/why/failed-commands.ts';
import { errorSource, pushCall } from './call-stack.ts';
import { runCompound } from './compound.ts';
import { startCoprocess } from './coprocess.ts';
import { runTrap, runUntilExit } from './exit.ts';
import type { Expander } from './expand.ts';
import { abortLine, stoppable, throttle } from './limits.ts';
import { decodeInput } from './raw-bytes.ts';
import { RedirectionError, redirect } from './redirect.ts';
import { runSimple } from './simple-command.ts';
import type { ShellFunction } from './state.ts';
import { collector, Input, Pipe } from './streams.ts';

const maxSubshells = 2000;
const maxNesting = 1000;
const firstSubstitutionDescriptor = 63;

export function expander(run: CommandContext): Expander {
  const output = async (script: ParsedScript) => {
    const only = script.commands.length === 1 ? script.commands[0]?.command : undefined;
    const { signal, stop } = stoppable(run);
    const captured = collector(stop);
    const state = run.state.fork();
    if (!state.options.inherit_errexit) state.options.errexit = false;
    const inner: CommandContext = {
      ...run,
      state,
      signal,
      outputs: new Map(run.outputs).set(1, captured.write),
      source: script.source ?? run.source,
    };
    // $(< file)
    if (only?.type === 'Command' && !only.name && only.prefix.length === 1 && only.redirects[0]?.operator === '<') {
      try {
        return await (await redirect(only.redirects, inner, expander(inner))).run.input.bytes();
      } catch (error) {
        run.state.substituted = failed(error, run);
        return new Uint8Array();
      }
    }
    run.state.lastExit = await inSubshell(script.commands, inner);
    run.state.substituted = run.state.lastExit;
    if (captured.limit.exceeded) throw new FatalError(tooLarge('command substitution: output'));
    return captured.bytes();
  };
  return {
    state: run.state,
    files: run.io.files,
    output: async (script) => decodeInput(await output(script)).replaceAll('\0', ''),
    outputFile: async (script) => {
      const name = nextSubstitutionPath(run);
      const { lastExit } = run.state;
      run.state.machine.passing.set(name, new Uint8Array(await output(script)));
      run.state.lastExit = lastExit;
      return name;
    },
    inputFile: (script) => {
      const name = nextSubstitutionPath(run);
      const pipe = new Pipe(() => {});
      const done = inSubshell(script.commands, {
        ...run,
        state: run.state.fork(),
        input: pipe.input,
      });
      run.state.machine.sinks.set(name, {
        write: pipe.write.bind(pipe),
        end: async () => {
          pipe.close();
          await done;
        },
      });
      return name;
    },
  };
}

const nextSubstitutionPath = (run: CommandContext): string =>
  `/dev/fd/${firstSubstitutionDescriptor + run.state.machine.passed++}`;

async function inSubshell(
  statements: readonly Statement[],
  outer: CommandContext,
  { trapsErrors = true } = {},
): Promise<number> {
  const run = { ...outer, inputs: new Map(outer.inputs), outputs: new Map(outer.outputs) };
  run.line.subshells++;
  try {
    return await runUntilExit(run, () => runStatements(statements, run, trapsErrors));
  } finally {
    run.line.subshells--;
  }
}

/** `trapsErrors` is false for a pipeline stage or a background job, whose own exit code does not run the ERR trap. */
async function runStatements(
  statements: readonly Statement[],
  run: CommandContext,
  trapsErrors = true,
): Promise<number> {
  let code = statements.length === 0 ? 0 : run.state.lastExit;
  for (const statement of statements) {
    const { command, background } = statement;
    if (run.signal?.aborted) throw new ControlFlow('exit', interruptedExitCode);
    if (background) {
      await inBackground(statement, run);
      code = 0;
    } else {
      code = await runNode(command, run);
      if (command.type !== 'Pipeline') run.state.codes = [code];
    }
    run.state.lastExit = code;
    if (code === 0 || run.inCondition || run.state.errexitSuppressed) continue;
    if (trapsErrors && (run.state.options.errtrace || !run.state.locals)) await runTrap('ERR', code, run);
    if (run.state.options.errexit) throw new ControlFlow('exit', code);
  }
  if (run.signal?.aborted) throw new ControlFlow('exit', interruptedExitCode);
  return code;
}

async function inBackground({ command, pos, end }: Statement, run: CommandContext): Promise<void> {
  const inner = { ...run, state: run.state.fork(), input: Input.empty() };
  const only: Statement = { type: 'Statement', pos, end, command, background: undefined };
  const text = run.source?.slice(pos, end) ?? textOf(command);
  const portCount = run.io.ports?.size ?? 0;
  const { number, pid, done } = startJob(run, text, (signal) =>
    inSubshell([only], { ...inner, signal }, { trapsErrors: false }).catch((error: unknown) => {
      err(run, `${errorSource(run.state)}: ${messageOf(error)}\n`);
      return 1;
    }),
  );
  if (run.io.tty) err(run, `[${number}] ${pid}\n`);
  await portOpened(text, done, portCount, run);
}

/** Reconstructs a command whose source text is unavailable. */
function textOf(command: Statement['command']): string {
  if (command.type !== 'Command') return command.type.toLowerCase();
  return [command.name?.text, ...command.args.map((word) => word.text)].join(' ');
}

function reportExit(node: Statement['command'], code: number, run: CommandContext, isChained: boolean): void {
  if (node.type === 'Command' && !run.inCondition && !run.signal?.aborted)
    run.io.onExit?.(run.source?.slice(node.pos, node.end) ?? '', code, isChained);
}

async function runNode(node: Statement['command'], run: CommandContext): Promise<number> {
  if (node.type === 'AndOr') {
    let code = await runNode(node.commands[0] as PipelineNode, { ...run, inCondition: true });
    let hasRun = true;
    for (const [i, operator] of node.operators.entries()) {
      run.state.lastExit = code;
      if (hasRun && !node.operators.includes('||', i)) reportExit(node.commands[i] as PipelineNode, code, run, true);
      // The status was tested, so it does not trigger errexit.
      run.state.errexitSuppressed = true;
      hasRun = operator === '&&' ? code === 0 : code !== 0;
      if (!hasRun) continue;
      run.state.errexitSuppressed = false;
      const last = i === node.operators.length - 1;
      code = await runNode(node.commands[i + 1] as PipelineNode, last ? run : { ...run, inCondition: true });
    }
    return code;
  }
  if (node.type === 'Pipeline') return await runPipeline(node, run);
  return await runCommand(node, run);
}

async function runPipeline(node: Extract<PipelineNode, { type: 'Pipeline' }>, run: CommandContext): Promise<number> {
  const negated = node.prefixes.filter((prefix) => prefix.type === 'Negation').length % 2 === 1;
  const timed = node.prefixes.some((prefix) => prefix.type === 'Time');
  const started = monotonic(run.io.clock);
  const codes = await runStages(node, negated ? { ...run, inCondition: true } : run);
  run.state.codes = codes;
  let code = codes.at(-1) ?? 0;
  if (run.state.options.pipefail) code = codes.findLast((each) => each !== 0) ?? 0;
  if (timed) {
    const seconds = (monotonic(run.io.clock) - started) / 1000;
    err(run, `\nreal\t${Math.floor(seconds / 60)}m${(seconds % 60).toFixed(3)}s\nuser\t0m0.000s\nsys\t0m0.000s\n`);
  }
  run.state.errexitSuppressed = negated;
  return negated ? Number(code === 0) : code;
}

async function runStages(
  { commands, operators }: Extract<PipelineNode, { type: 'Pipeline' }>,
  run: CommandContext,
): Promise<number[]> {
  if (commands.length === 1) return [await runCommand(commands[0] as CommandNode, run)];
  let { input } = run;
  let previous: Pipe | undefined;
  const running = commands.map((command, i) => {
    const { signal, stop } = stoppable(run);
    const last = i === commands.length - 1;
    setCurrentCommand(command, run);
    const pipe = last ? undefined : new Pipe(stop);
    const outputs = new Map(run.outputs);
    if (pipe) {
      const write = pipe.write.bind(pipe);
      outputs.set(1, write);
      if (operators[i] === '|&') outputs.set(2, write);
    }
    const stageInput = input;
    const incoming = previous;
    if (last && run.state.options.lastpipe)
      return runCommand(command, { ...run, input }).finally(() => incoming?.closeReader());
    const stage: CommandContext = { ...run, state: run.state.fork(), input: stageInput, outputs, signal };
    if (pipe) {
      input = pipe.input;
      previous = pipe;
    }
    const statement: Statement = { type: 'Statement', pos: 0, end: 0, command, background: undefined };
    return inSubshell([statement], stage, { trapsErrors: false })
      .catch((error: unknown) => {
        err(run, `${errorSource(run.state)}: ${messageOf(error)}\n`);
        return 1;
      })
      .finally(() => {
        pipe?.close();
        incoming?.closeReader();
      });
  });
  return await Promise.all(running);
}

function setCurrentCommand(given: CommandNode, { state, source = '', inTrap, isInline }: CommandContext): void {
  if (!isInline) state.place = { source, pos: given.pos };
  const node = given.type === 'Redirected' ? given.command : given;
  if (!inTrap && (node.type.endsWith('Command') || node.type === 'Subshell')) state.command = { node, source };
}

async function runCommand(node: CommandNode, given: CommandContext): Promise<number> {
  const { reads } = given.state;
  const run = reads && given.input === reads.from ? { ...given, input: reads.to } : given;
  const pause = throttle(run);
  if (pause) await pause;
  if (run.line.aborted || run.line.subshells > maxSubshells) abortLine(run, 'fork: Resource temporarily unavailable');
  if (run.signal?.aborted) throw new ControlFlow('exit', interruptedExitCode);
  setCurrentCommand(node, run);
  if (node.type === 'Command') {
    const code = await runSimple(node, run, expander(run)).catch((error: unknown) => failed(error, run));
    reportExit(node, code, run, false);
    run.state.errexitSuppressed = false;
    return code;
  }
  try {
    const code = await runNonSimple(node, run);
    // In the other compound commands, errexit has already been applied to each command inside.
    const type = node.type === 'Redirected' ? node.command.type : node.type;
    run.state.errexitSuppressed = !/^(Subshell|TestCommand|ArithmeticCommand)$/.test(type);
    return code;
  } catch (error) {
    run.state.errexitSuppressed = false;
    return failed(error, run);
  }
}

async function runNonSimple(node: Exclude<CommandNode, Command>, run: CommandContext): Promise<number> {
  if (node.type === 'Function') {
    run.state.functions.set(node.name.value, { body: node.body, source: run.source, file: run.state.file });
    return 0;
  }
  if (node.type === 'Coproc') return startCoprocess(node, run, inSubshell);
  if (node.type !== 'Redirected') return await runCompound(node, run, expander(run), { runStatements, inSubshell });
  const { run: inner, finish } = await redirect(node.redirects, run, expander(run));
  try {
    return await runCompound(node.command, inner, expander(inner), { runStatements, inSubshell });
  } finally {
    await finish();
  }
}

/** Prints why a command could not be run, and returns its exit code. Throws if the error ends the line or script. */
function failed(error: unknown, run: CommandContext): number {
  if (error instanceof ControlFlow) throw error;
  const message = `${errorSource(run.state)}: ${messageOf(error)}\n`;
  if (!(error instanceof RedirectionError)) err(run, message);
  if (!run.internal && !run.signal?.aborted) recordShellError(run.state, run.io, message, 1);
  if (error instanceof ExpansionError) throw new DiscardLine();
  if (error instanceof FatalError) throw new ControlFlow('exit', 1, true);
  return 1;
}

/** Runs the first of `pending` and removes it, along with the rest of its line if an expansion fails. */
export async function runNext(pending: Statement[], run: CommandContext): Promise<number> {
  let statement = pending.shift()!;
  try {
    return await runStatements([statement], run);
  } catch (error) {
    if (!(error instanceof DiscardLine) || run.state.options.errexit) throw error;
    const isOnSameLine = (next: Statement) => !run.source?.slice(statement.end, next.pos).includes('\n');
    while (pending[0] && isOnSameLine(pending[0])) statement = pending.shift()!;
    run.state.lastExit = 1;
    return 1;
  }
}

/** Calls a function of the shell. */
export async function callFunction(
  name: string,
  { body, source, file }: ShellFunction,
  args: string[],
  run: CommandContext,
): Promise<number> {
  const { state } = run;
  const { positional, locals } = state;
  if (state.calls.length >= maxNesting)
    abortLine(run, `${name}: maximum function nesting level exceeded (${maxNesting})`);
  // The caller's RETURN trap must not run when this function returns.
  const restoreTrap = state.traps.save('RETURN');
  state.traps.delete('RETURN');
  const releaseArguments = state.account.suspend('arguments');
  state.locals = new Map();
  const popCall = pushCall(state, name, file);
  try {
    state.setArguments(args);
    const code = await runCommandOrList(body, { ...run, source, loops: 0, isInline: false });
    return await runTrap('RETURN', code, run);
  } catch (error) {
    if (error instanceof ControlFlow && error.kind === 'return') return await runTrap('RETURN', error.count, run);
    throw error;
  } finally {
    restoreTrap();
    releaseArguments();
    popCall();
    for (const restore of state.locals.values()) restore();
    state.positional = positional;
    state.locals = locals;
  }
}

const runCommandOrList = (body: FunctionNode['body'], run: CommandContext): Promise<number> =>
  body.type === 'CompoundList' ? runStatements(body.commands, run) : runCommand(body, run);
