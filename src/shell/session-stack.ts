// The top level of a shell: its own session, and those that `ssh NODE` and `sudo -i` start on top of it. Each line runs
// in the innermost session, so a pasted block can log in, work and exit.

import type { Statement } from 'unbash';
import { loadModule } from '../base/env/load-module.ts';
import { messageOf } from '../base/lib/errors.ts';
import { interruptedExitCode } from '../base/lib/exit-codes.ts';
import { parseScript, plainText, type ScriptError } from '../base/lib/shell-parser.ts';
import type { NodeClient } from '../cluster/node-client.ts';
import { readBashrc } from './bashrc.ts';
import { reap } from './builtins/jobs.ts';
import { type CommandContext, ControlFlow, type ShellIo } from './command.ts';
import { connect, connectionLost, sshFailure, whileConnected } from './commands/ssh/connection.ts';
import { nodeFileSystem } from './commands/ssh/node-file-system.ts';
import { recordShellError } from './commands/why/failed-commands.ts';
import { createStandardDirectories } from './filesystem.ts';
import { runNext } from './interpreter/execute.ts';
import { close, runTrap } from './interpreter/exit.ts';
import { runAll } from './interpreter/output-file.ts';
import { State } from './interpreter/state.ts';
import { Input, type Output } from './interpreter/streams.ts';
import { syntaxErrorExitCode } from './interpreter/syntax-error.ts';
import { programPaths } from './program-files.ts';
import { defaultAliases, programNames } from './registry.ts';

interface Session {
  state: State;
  node: NodeClient | undefined;
  hasStarted?: boolean;
  /** Descriptors opened by `exec 3> FILE`. 1 and 2 stand for the terminal's own outputs, as after `exec 3>&1`. */
  outputs: Map<number, Output | 1 | 2>;
  inputs: Map<number, Input>;
}

interface Script {
  source: string;
  /** The statements that have not run yet. */
  pending: Statement[];
  input: Input;
}

type Interpreter = Pick<CommandContext, 'words' | 'script'>;

const maxSessions = 32;
/** As in bash, a fenced block runs as a command substitution, and its output as a command. */
const openingFence = /^\s*```[\w-]*[ \t]*\n/;

/** Converts a stored descriptor to an output of the current call. */
function restoreOutput(output: Output | 1 | 2, io: ShellIo): Output {
  if (output === 1) return io.stdout;
  return output === 2 ? io.stderr : output;
}

function storableOutput(output: Output, io: ShellIo): Output | 1 | 2 {
  if (output === io.stdout) return 1;
  return output === io.stderr ? 2 : output;
}

function newSession(state: State, node?: NodeClient): Session {
  state.aliases.inherit(defaultAliases);
  return { state, node, outputs: new Map(), inputs: new Map() };
}

export class SessionStack {
  readonly #sessions = [newSession(new State())];
  readonly #interpreter: Interpreter;
  /** Whether the last script ended the shell or lost its connection. Lines pasted after it must not run. */
  left = false;

  constructor(interpreter: Interpreter) {
    this.#interpreter = interpreter;
  }

  get #current(): Session {
    return this.#sessions.at(-1)!;
  }

  /** The exit code of the last command: `$?`. */
  get lastExit(): number {
    return this.#current.state.lastExit;
  }

  set lastExit(code: number) {
    this.#current.state.lastExit = code;
  }

  /** The working directory, with the home directory as "~". */
  get folder(): string {
    const { state } = this.#current;
    return state.abbreviate(state.folder);
  }

  /** The node that the next line runs on, if any. */
  get host(): string | undefined {
    return this.#current.node?.name;
  }

  /** Completes the last word of `line`. Lookups run silently in a subshell. */
  async complete(line: string, terminal: Omit<ShellIo, 'stdout' | 'stderr'>) {
    const io = { ...terminal, stdout() {}, stderr() {}, hint() {}, offerPreset() {}, recentWrites: undefined };
    const { complete } = await loadModule(() => import('./completion/complete.ts'));
    this.#logIn(io);
    const { state, node } = this.#current;
    if (!node) await createStandardDirectories(io.files);
    return complete(line, this.#context(state.fork(), node ? { ...io, node, files: nodeFileSystem(node) } : io));
  }

  #context(state: State, io: ShellIo): CommandContext {
    return {
      ...this.#interpreter,
      state,
      io,
      input: Input.empty(),
      outputs: new Map(),
      inputs: new Map(),
      signal: io.signal,
      inCondition: false,
      source: undefined,
      line: { subshells: 0, aborted: false },
      depth: 0,
    };
  }

  /** Runs a script to its end; resolves with its exit code. Never rejects for what a command does. */
  async run(text: string, io: ShellIo): Promise<number> {
    const { machine } = this.#current.state;
    if (machine.now() === 0) {
      machine.now = () => io.clock.now();
      this.#current.state.set('SECONDS', '0');
    }
    machine.programPaths = new Set(programPaths(programNames));
    this.left = false;
    let syntaxError: ScriptError | undefined;
    const script: Script = { source: plainText(text), pending: [], input: Input.from(io.stdin, io.tty !== undefined) };
    if (openingFence.test(script.source)) {
      io.hint?.('The lines with three backticks are a Markdown code fence: paste only the commands between them.');
    }
    try {
      this.#logIn(io);
    } catch (error) {
      return this.#fail(io, `${messageOf(error)}\n`, sshFailure);
    }
    try {
      ({ commands: script.pending, error: syntaxError } = parseScript(script.source));
    } catch (error) {
      return this.#fail(io, `bash: ${messageOf(error)}\n`, syntaxErrorExitCode);
    }
    const awaitsBashrc = () => io.readsBashrc && !this.#current.hasStarted;
    do {
      const session = this.#current;
      const { node } = session;
      const work = (own: ShellIo) => session.state.account.whileRunning(() => this.#runIn(session, script, own));
      const code = await (node ? whileConnected(node, io, work) : work(io));
      if (code !== undefined) this.lastExit = io.signal?.aborted ? interruptedExitCode : code;
      else if (node) {
        while (this.#sessions.length > 1 && this.host === node.name) this.#sessions.pop();
        this.left = true;
        this.#fail(io, connectionLost(node), sshFailure);
      }
    } while ((script.pending.length > 0 || awaitsBashrc()) && !this.left);
    if (syntaxError && !this.left && !io.signal?.aborted) {
      this.#fail(io, `bash: ${syntaxError.message}\n`, syntaxErrorExitCode);
      if (syntaxError.hint) io.hint?.(syntaxError.hint);
    }
    reap(this.#current.state, io);
    if (machine.jobs.length === 0) {
      machine.passing.clear();
      machine.sinks.clear();
    }
    return this.lastExit;
  }

  #fail(io: ShellIo, message: string, code: number): number {
    io.stderr(message);
    recordShellError(this.#current.state, io, message, code);
    this.lastExit = code;
    return code;
  }

  #logIn(io: ShellIo): void {
    if (!io.loginNode || this.#sessions.length > 1) return;
    const node = connect(io.loginNode, io);
    if (this.host !== node.name) this.#sessions[0] = newSession(this.#current.state.ofLogin(node.name), node);
  }

  /** Runs statements until the session exits, or to the end of a line that started another session. */
  async #runIn(session: Session, { source, pending, input }: Script, io: ShellIo): Promise<number> {
    const { state } = session;
    const outputs = new Map<number, Output>().set(1, io.stdout).set(2, io.stderr);
    for (const [number, output] of session.outputs) outputs.set(number, restoreOutput(output, io));
    const run: CommandContext = {
      ...this.#context(state, io),
      input,
      outputs,
      inputs: session.inputs,
      source,
      startSession: (caller, node, initial) => {
        if (caller.state !== state || caller.input !== input) return false;
        if (this.#sessions.length >= maxSessions) throw new Error('too many nested sessions');
        this.#sessions.push(newSession(initial, node));
        return true;
      },
    };
    if (!session.node) await createStandardDirectories(io.files);
    if (!session.hasStarted) {
      session.hasStarted = true;
      if (!session.node) state.aliases.inherit(io.typedAliases?.load() ?? []);
      await readBashrc(run);
    }
    const traps = io.hangup && new Map(state.traps);
    let code = 0;
    let hasExited = false;
    try {
      for (let statement = pending[0]; statement; statement = pending[0]) {
        code = await runNext(pending, run);
        if (this.#current !== session && source.slice(statement.pos, pending[0]?.pos).includes('\n')) break;
      }
    } catch (error) {
      if (error instanceof ControlFlow) {
        code = error.count;
        hasExited = error.kind === 'exit' && !io.signal?.aborted && !error.broken;
      } else code = this.#fail(io, `bash: ${messageOf(error)}\n`, 1);
      if (!hasExited) pending.length = 0;
    }
    if (io.signal?.aborted) await runTrap('INT', interruptedExitCode, run);
    if (hasExited) {
      code = await runTrap('EXIT', code, run);
      this.#exit(session, code, io);
    } else if (traps) {
      state.traps.clear();
      state.traps.inherit(traps);
    }
    session.outputs.clear();
    for (const [number, output] of outputs) if (number > 2) session.outputs.set(number, storableOutput(output, io));
    return runAll([() => close(state), ...state.machine.unsaved]).then(
      () => code,
      (error) => this.#fail(io, `bash: ${messageOf(error)}\n`, 1),
    );
  }

  #exit(session: Session, code: number, io: ShellIo): void {
    const { state, node } = session;
    const depth = this.#sessions.indexOf(session);
    const hasFailed = state.options.errexit === true && code !== 0;
    this.#sessions.length = Math.max(1, depth);
    // After a failure, the remaining lines were meant for the node.
    this.left = depth === 0 || hasFailed;
    // The outermost session restarts, and keeps its variables.
    state.renew();
    if (!io.tty) return;
    if (depth > 0)
      io.stderr(node === this.#current.node ? 'logout\n' : `logout\nConnection to ${node?.name} closed.\n`);
    else if (hasFailed) io.stderr('bash: set -e: the command failed, so the shell exited. A new shell has started.\n');
  }
}
