// The state that a shell shares with its subshells and scripts, as processes share a machine.

import type { FailedCommands } from '../commands/why/failed-commands.ts';
import type { Account } from './memory.ts';
import type { Output } from './streams.ts';

/** A command that runs in the background (jobs.ts). */
export interface Job {
  number: number;
  pid: number;
  text: string;
  /** Resolves with the exit code. */
  done: Promise<number>;
  code: number | undefined;
  killed: boolean;
  stop(): void;
}

export interface Machine {
  jobs: Job[];
  accounts: Set<Account>;
  /** The exit code of every job started so far, in order of process ID. */
  exits: Promise<number>[];
  commands: number;
  /** Set while commands yield to the event loop. */
  pause?: Promise<void> | undefined;
  seed: number;
  /** The files of <(...). */
  passing: Map<string, Uint8Array<ArrayBuffer>>;
  /** The number of process substitutions so far. */
  passed: number;
  /** The terminal's clock, in milliseconds. */
  now(): number;
  /** Flushes the buffered output of `exec > FILE`, because the next command may read it. */
  unsaved: Set<() => Promise<void>>;
  /** Files of >(...), which are written to. */
  sinks: Map<string, { write: Output; end(): Promise<void> }>;
  /** Functions that close a coprocess's input, by file descriptor. */
  closers: Map<number, () => void>;
  /** See program-files.ts. */
  programPaths: Set<string>;
  failedCommands: FailedCommands;
}

export const createMachine = (): Machine => ({
  jobs: [],
  accounts: new Set(),
  exits: [],
  commands: 0,
  seed: 1,
  passing: new Map(),
  passed: 0,
  now: () => 0,
  unsaved: new Set(),
  sinks: new Map(),
  closers: new Map(),
  programPaths: new Set(),
  failedCommands: {},
});
