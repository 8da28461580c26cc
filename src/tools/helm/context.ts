// What a Helm command receives from the shell, and its access to files.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import type { Command, CommandContext } from '../kubectl/cli/command.ts';
import type { KubectlIo } from '../kubectl/io.ts';

export interface HelmIo extends KubectlIo {
  /** The path of repositories.yaml. */
  repositoryConfig: string;
  absolute(path: string): string;
  /** The files in a directory and its subdirectories, relative to it. */
  filesUnder(directory: string): Promise<string[]>;
  /** Awaited between pieces of a long computation. Throws after Ctrl-C. */
  pause(): Promise<undefined> | undefined;
  /** Receives the objects that were still outstanding when a wait failed. */
  onWaitFailure?(objects: { kind: string; namespace: string; name: string }[]): void;
}

export interface Context extends CommandContext {
  io: HelmIo;
}

export interface HelmCommand extends Command {
  /** The number of arguments. Default: none. */
  arity?: [min: number, max: number];
  commands?: HelmCommand[];
  run?(context: Context): Promise<undefined>;
}

export async function readFile(io: HelmIo, path: string): Promise<Uint8Array | undefined> {
  const content = await io.files.read(path);
  return content === undefined ? undefined : toBytes(content);
}

export async function writeFile(
  io: HelmIo,
  path: string,
  content: string | Uint8Array,
  { parents = true } = {},
): Promise<void> {
  if (!io.files.write) throw new Error(`open ${path}: read-only file system`);
  await io.pause();
  await io.files.write(path, content, { parents });
}
