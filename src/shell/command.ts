// The context in which a shell command runs, and the exceptions that implement control flow.

import type { CommandNode } from '../base/command/tree.ts';
import type { ShellFiles } from '../base/files/shell-files.ts';
import { manualUrl } from '../base/lib/manual.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { NodeClient } from '../cluster/node-client.ts';
import type { ExploreHost } from '../experiments/explore/host.ts';
import type { WhatIfHost } from '../experiments/whatif/host.ts';
import type { PacketPath } from '../explain/packet-path/model.ts';
import type { KubectlIo } from '../tools/kubectl/io.ts';
import type { CommandRecord } from './commands/why/failed-commands.ts';
import type { State } from './interpreter/state.ts';
import type { Input, Output } from './interpreter/streams.ts';
import type { ArrayEntries } from './interpreter/values.ts';

export interface ShellIo extends KubectlIo {
  files: ShellFiles;
  /** For commands that bypass the API server, such as ssh and etcdctl. */
  cluster?: Cluster | undefined;
  /** The node that the command runs on. Set by ssh, which also replaces `files`. */
  node?: NodeClient | undefined;
  /** Makes the whole shell a session on this node. */
  loginNode?: string | undefined;
  /** Replaces well-known installers by Drydock's equivalents. */
  inScenario?: boolean;
  /** Receives the exit code of each simple command whose failure is not handled. `isChained`: it precedes `&&`. */
  onExit?: ((command: string, code: number, isChained: boolean) => void) | undefined;
  /** Ends background jobs and traps, which `signal` does not. Traps that the line sets do not outlive it. */
  hangup?: AbortSignal | undefined;
  /** The last known objects at an API path that the page watches. */
  watchedList?(path: string): readonly unknown[] | undefined;
  /** Set by an interactive terminal, in which each new session reads ~/.bashrc. */
  readsBashrc?: boolean;
  /** The files are someone else's, so neither ~/.bashrc nor ~/.vimrc is read unasked, on any machine. */
  ignoresDotfiles?: boolean;
  /** Where an interactive terminal keeps the aliases that are typed at its prompt, for later sessions. */
  typedAliases?: {
    load(): Iterable<[name: string, value: string]>;
    /** Without a value, removes the alias. */
    store(name: string, value: string | undefined): void;
  };
  /** Turns off `why`, `whatif` and `explore`. */
  inExam?: boolean;
  /** The user is troubleshooting, so a bare `why` lists no fault that the page's banner hides. */
  inExercise?: boolean;
  /** `isConfirmed` while the nodes restart after a reload. */
  nodeRestart?: { readonly isConfirmed: boolean };
  /** Offers to switch to the kubeadm preset. */
  offerPreset?(): void;
  /** Draws the result of `trace` in the Network view. */
  showPacketPath?(path: PacketPath): void;
  /** Loads the page's workers and last run for `whatif`. Without it, the simulations run on the shell's thread. */
  whatif?(): Promise<WhatIfHost>;
  /** The same for `explore`, with the page's replay. */
  explore?(): Promise<ExploreHost>;
}

/** Where a node keeps the notices about replaced installers, until a scenario shows them in the terminal. */
export const noticesFile = '/tmp/scenario/notices';

export interface CommandContext {
  state: State;
  /** The shell's environment. Its stdout and stderr are the terminal's, without redirections. */
  io: ShellIo;
  input: Input;
  /** Shared by the commands of one shell: `exec > FILE` changes it for those that follow. */
  outputs: Map<number, Output>;
  /** Further descriptors that are open for reading: `exec 3< FILE`, `done 3< FILE`. */
  inputs: Map<number, Input>;
  signal: AbortSignal | undefined;
  /** True while a failure decides something (`if`, `&&`, `!`) and does not end a script under `set -e`. */
  inCondition: boolean;
  /** The script's text, if the positions of its commands are known. */
  source: string | undefined;
  /** Shared by everything that one command line starts. */
  line: { subshells: number; aborted: boolean };
  /** The number of enclosing scripts, aliases and commands such as `eval`. */
  depth: number;
  /** For the next command only: `typed` lets an alias shadow a command, and `command` skips aliases and functions. */
  lookup?: 'typed' | 'command' | undefined;
  /** Aliases that are being expanded, and do not expand again. */
  activeAliases?: string[];
  /** The arrays among the arguments of `declare` and similar builtins, by name. */
  arrays?: Map<string, ArrayEntries>;
  /** The number of enclosing loops. */
  loops?: number;
  /** Keeps LINENO and BASH_COMMAND at the command that caused a trap. */
  inTrap?: boolean;
  /** `source` is the text of `eval`, an alias or a trap, so errors name the line of the command that ran it. */
  isInline?: boolean;
  /** Set for a command that another one runs for its own purposes, whose failure a bare `why` ignores. */
  internal?: boolean;
  /** The innermost running command, as a bare `why` will know it if it fails. */
  command?: CommandRecord;
  /** Runs one command given as words. */
  words(words: string[], run: CommandContext): Promise<number>;
  /** Makes the following lines run on a node. False if the caller is in a subshell or its input is redirected. */
  startSession?(caller: CommandContext, node: NodeClient, state: State): boolean;
  /** Runs a script given as text. */
  script(text: string, run: CommandContext): Promise<number>;
}

export interface ShellCommand {
  (args: string[], run: CommandContext): Promise<number>;
  /** Its subcommands and flags, for completion. */
  tree?: CommandNode;
}

export const out = (run: CommandContext, data: string | Uint8Array): void => void run.outputs.get(1)?.(data);

const tailLength = 8000;

/** Appends output to a text, of which only the end is kept. */
export function appendToTail(tail: string, data: string | Uint8Array): string {
  const text = typeof data === 'string' ? data : new TextDecoder().decode(data.subarray(-tailLength));
  return (tail + text).slice(-tailLength);
}

/** Keeps error output for a bare `why`. */
export function keepErrorOutput({ command }: CommandContext, data: string | Uint8Array): void {
  if (command) command.errors = appendToTail(command.errors, data);
}

export function err(run: CommandContext, data: string | Uint8Array): void {
  keepErrorOutput(run, data);
  void run.outputs.get(2)?.(data);
}

/** Gives a hint when the command ends, so that it follows an error that has yet to be printed. */
export function hintAfterError({ command }: CommandContext, sentence: string | undefined): void {
  if (command) command.hint ??= sentence;
}

export function warnIgnored(program: string, flag: string, run: CommandContext): void {
  run.io.hint?.(
    `This terminal's ${program} does not support ${flag}, and ignored it. See ${manualUrl('reference/terminal.md')}`,
  );
}

/** What a command prints; undefined if it failed. */
export async function capture(words: string[], run: CommandContext): Promise<string | undefined> {
  const decoder = new TextDecoder();
  let text = '';
  const outputs = new Map(run.outputs).set(1, (data) => {
    text += typeof data === 'string' ? data : decoder.decode(data, { stream: true });
  });
  return (await run.words(words, { ...run, outputs, internal: true })) === 0 ? text : undefined;
}

/** Whether standard output is the terminal. */
export const stdoutIsTty = (run: CommandContext): boolean =>
  run.io.tty !== undefined && run.outputs.get(1) === run.io.stdout;

/** An error that ends a script where another would only fail its command: a variable that is not set under `set -u`. */
export class FatalError extends Error {}

/** Fails a builtin with exit code 1. */
export class BuiltinError extends Error {}

/** A failed expansion or assignment. Outside a builtin, it discards the rest of the line. */
export class ExpansionError extends BuiltinError {}

/** Thrown by break, continue, return and exit to unwind to the loop, function or script that they end. */
export class ControlFlow extends Error {
  readonly kind: 'break' | 'continue' | 'return' | 'exit';
  /** Loops to leave, or the exit code. */
  count: number;
  /** An error ended the script; a terminal's shell goes on after one. */
  readonly broken: boolean;
  constructor(kind: ControlFlow['kind'], count: number, broken = false) {
    super(kind);
    this.kind = kind;
    this.count = count;
    this.broken = broken;
  }
}

/** Unwinds to the next line of the script after an ExpansionError. */
export class DiscardLine extends ControlFlow {
  constructor() {
    const broken = true;
    super('exit', 1, broken);
  }
}
