// Records the last command that failed, which a bare `why` explains. It loads with the shell, so it must stay small.

import { faultStateOf } from '../../../cluster/fault-state.ts';
import type { ObjectKey } from '../../../explain/explanation.ts';
import type { Machines } from '../../../explain/faults/state.ts';
import type { ApiResponse, OutputSource } from '../../../tools/kubectl/io.ts';
import { appendToTail, type CommandContext, type ShellIo } from '../../command.ts';
import { sizeOf } from '../../interpreter/memory.ts';
import type { State } from '../../interpreter/state.ts';
import type { Request } from '../curl/options.ts';
import type { Attempt } from '../curl/send.ts';

/** What a command knows about its own failure. With one, it has failed even if it exits with 0. */
export type FailureDetail =
  | { from: 'curl'; request: Request; last: Attempt }
  // `isUnverified`: curl exited with 0 in a pod, which it also does for an error status.
  | { from: 'pod'; speaker: OutputSource; output: string; isUnverified?: boolean }
  // kubectl was connected to a container, whose program printed no failed request.
  | { from: 'container'; output: string }
  // With `blamesOutage`, an outage of the control plane is reported as the cause. Otherwise it is only mentioned.
  | { from: 'tool'; error: unknown; blamesOutage?: boolean }
  | { from: 'wait'; objects: readonly ObjectKey[] };

/** A command that runs or has ended. */
export interface CommandRecord {
  /** Only the program, if the words exceed `maxWordBytes`. */
  words: string[];
  folder: string;
  /** See `hintAfterError`. */
  hint?: string | undefined;
  node: ShellIo['node'];
  started: number;
  /** The end of its error output. */
  errors: string;
  /** Equal for commands that attempt the same thing. By default, their words must be equal, except for timeouts. */
  attempt?: string;
  detail?: FailureDetail | undefined;
  /** Its API requests that were refused, and did not succeed when they were retried. */
  refused?: ApiResponse[] | undefined;
  /** The last command that it ran. */
  inner?: CommandRecord | undefined;
  wasInterrupted?: boolean | undefined;
}

export type FailedCommand = CommandRecord & {
  code: number;
  time: number;
  /** For a request: the cluster's processes and faults when it failed. */
  machines?: Machines | undefined;
};

export interface FailedCommands {
  last?: FailedCommand | undefined;
  /** A later command that may have failed. */
  unverified?: FailedCommand | undefined;
}

/** For these, an exit code without an error message is an answer: no match, a difference, "no" or "inactive". */
const predicate = /^(?:\[|test|read|getopts|let|command|type|which|[efp]?grep|diff|cmp|jq|kubectl|systemctl)$/;
/** The exit code of `timeout`, which stands for the command that it stopped. */
export const timeoutExitCode = 124;

/** A record outlives its command, and every later command is compared with it. */
const maxWordBytes = 32_768;

const maxRefused = 20;

export const programOf = ({ words: [path = ''] }: CommandRecord): string => path.slice(path.lastIndexOf('/') + 1);

/** A timeout or a log level changes how a command runs, not what it attempts. */
const incidentalFlag = / (?:--[\w-]*timeout[= ]\S+|--?v[= ]\d+)/g;

const attemptOf = ({ attempt, words }: CommandRecord) => attempt ?? words.join(' ').replace(incidentalFlag, '');

function newRecord(words: string[], state: State, io: ShellIo): CommandRecord {
  const kept = sizeOf(words) > maxWordBytes ? [appendToTail('', words[0] ?? '')] : words;
  return { words: kept, folder: state.folder, node: io.node, started: io.clock.now(), errors: '' };
}

export function describeFailure({ command }: CommandContext, detail: FailureDetail | undefined): void {
  if (command) command.detail = detail;
}

export function recordResponse({ command }: CommandContext, response: ApiResponse): void {
  if (!command) return;
  const others = command.refused?.filter(({ method, path }) => method !== response.method || path !== response.path);
  command.refused = response.status ? [...(others ?? []), response].slice(-maxRefused) : others;
}

/** Lets a command with other words, such as a corrected flag, count as the success of a failed one. */
export function identifyAttempt({ command }: CommandContext, attempt: string): void {
  if (command) command.attempt = attempt;
}

function setLast(failures: FailedCommands, failed: FailedCommand): FailedCommand {
  failures.last = failed;
  failures.unverified = undefined;
  return failed;
}

/** For an error of the shell itself, such as a syntax error or a failed redirection. */
export function recordShellError(state: State, io: ShellIo, message: string, code: number): void {
  const errors = appendToTail('', message);
  setLast(state.machine.failedCommands, { ...newRecord(['bash'], state, io), errors, code, time: io.clock.now() });
}

/** Whether the failure that was recorded while a command ran stands for that command's own. */
function standsFor(failed: FailedCommand, command: CommandRecord, { input }: CommandContext): boolean {
  // A script, sudo or ssh passes on the failure of its last command.
  if (command.inner) return command.inner === failed;
  // A pipe's reader fails for lack of input, and a background job such as port-forward because of a later request.
  return (input.given && !input.terminal) || failed.started > command.started;
}

function machinesFor({ detail }: CommandRecord, { cluster }: ShellIo): Machines | undefined {
  const isRequest = detail?.from === 'curl' || detail?.from === 'pod';
  if (!cluster || !isRequest) return undefined;
  return { processes: cluster.processes().map((each) => ({ ...each })), faults: faultStateOf(cluster) };
}

/** `earlier` was the last failure when the command started. Returns the record that stands for the command. */
function recordEnd(command: CommandRecord, code: number, earlier: FailedCommand | undefined, run: CommandContext) {
  const failures = run.state.machine.failedCommands;
  const { last } = failures;
  const { detail, errors, inner } = command;
  const isAnswer = code !== 0 && !errors && !detail && predicate.test(programOf(command));
  if (command.wasInterrupted || isAnswer) return command;

  const time = run.io.clock.now();
  const isUnverified = detail?.from === 'pod' && detail.isUnverified;
  if (isUnverified || (code === 0 && !detail)) {
    if (last && attemptOf(last) === attemptOf(command)) failures.last = undefined;
    if (isUnverified) failures.unverified = { ...command, code, time };
    return command;
  }

  if (last && last !== earlier && standsFor(last, command, run)) return last;
  const subject = code === timeoutExitCode && inner?.wasInterrupted ? inner : command;
  return setLast(failures, { ...subject, inner: undefined, code, time, machines: machinesFor(subject, run.io) });
}

/** Runs a command with `execute`, and records it if it fails. It changes `run`, which must be the command's own. */
export async function runRecorded(words: string[], run: CommandContext, execute: () => Promise<number>) {
  const { command: outer, state, io } = run;
  const earlier = state.machine.failedCommands.last;
  const command = newRecord(words, state, io);
  if (programOf(command) === 'why') run.internal = true;
  run.command = command;
  const code = await execute();
  if (command.hint) io.hint?.(command.hint);
  if (run.internal) return code;

  command.wasInterrupted = run.signal?.aborted;
  const outcome = recordEnd(command, code, earlier, run);
  if (outer) outer.inner = outcome;
  return code;
}
