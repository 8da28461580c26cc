// Defines what a simulated command can observe, the effects that it can have, and how it is declined.

import type { Random } from '../../../base/env/random.ts';

/** A container's files. Every `path` but that of `resolve` is already resolved. */
export interface CommandFiles {
  /** Applies the working directory, and normalizes the path. */
  resolve(path: string): string;
  /** Null if the file is missing; undefined if the path is not simulated. */
  read(path: string): string | null | undefined;
  /** Whether opening the file for writing is known to succeed. */
  canWrite(path: string): boolean;
  /** Whether a write that is not known to succeed could do so, depending on the image or the host. */
  mayWrite(path: string): boolean;
  /** Whether `mkdir -p` is known to succeed. */
  canMakeDirectory(path: string): boolean;
  /** Whether a wildcard pattern could match a known file or directory. */
  mayMatch(pattern: string): boolean;
  isKnownDirectory(path: string): boolean;
}

export interface CommandContext {
  envs: Record<string, string>;
  hostname: string;
  /** Whether the image's `sh` is known to be that of BusyBox. */
  isBusyBox: boolean;
  files: CommandFiles;
  runAsUser?: number | undefined;
  workingDir?: string;
  random: Random;
  /** Cluster ms. */
  now(): number;
}

/** The context of a command that has started. */
export interface RunContext extends CommandContext {
  /** Cluster ms. */
  startedAt: number;
  /** Reports an approximation. The text completes "a hollow node ...". */
  notice(text: string): void;
}

/** The context of a command, with the settings of the shell that runs it. */
export interface Scope extends RunContext {
  /** False if the container's command is run directly. */
  hasShell: boolean;
  /** Whether the shell could be dash, whose `echo` always interprets backslashes and has no -e. */
  mayBeDash: boolean;
  isBash: boolean;
  errexit: boolean;
  nounset: boolean;
  /** `sh -f`: wildcards in the values of variables are plain text. */
  noglob?: boolean;
}

export type Stream = 'stdout' | 'stderr';

export interface FileWrite {
  file: string;
  content: string;
  append: boolean;
}

/** A side effect for the caller to perform before it resumes the interpreter. */
export type Effect =
  | { write: string; stream: Stream }
  | FileWrite
  | { directory: string }
  // `isRepeat`: an endless loop has completed an iteration before.
  | { sleepMilliseconds: number; isRepeat?: boolean }
  | { ignoreTerm: true };

/** Stops the simulation. The message is a noun phrase that completes "cannot simulate ...". */
export class Unsupported extends Error {}
