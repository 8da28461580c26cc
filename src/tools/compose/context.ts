// Defines a Compose subcommand and the context in which it runs.

import { type FlagSpec, Flags } from '../../base/command/flags.ts';
import type { Context, DockerCommand } from '../docker/client.ts';

export interface ComposeContext extends Context {
  /** The flags before the subcommand. */
  globals: Flags;
}

export interface ComposeCommand {
  use: string;
  short: string;
  flags: FlagSpec[];
  /** Flags after the first operand belong to the container's command. */
  passesArguments?: boolean;
  /** Resolves with the exit code, which defaults to 0. */
  action(context: ComposeContext): Promise<number | undefined>;
}

/** Whether the command line names this service, or names none and so means all. */
export function isRequested({ args }: Context, service: string): boolean {
  return args.length === 0 || args.includes(service);
}

/** The definitions of some flags of a docker subcommand. */
export function dockerFlags({ flags = [] }: DockerCommand, names: string[]): FlagSpec[] {
  return flags.filter(({ name }) => names.includes(name));
}

/** Those of the named flags that the user gave, as words for a docker subcommand. */
export function forwardedFlags({ flags }: Context, names: string[]): string[] {
  const given = flags.given.filter(([name]) => names.includes(name));
  return given.map(([name, value]) => `--${name}=${value}`);
}

/** Resolves with the exit code. */
export async function runDockerCommand(context: Context, command: DockerCommand, words: string[]): Promise<number> {
  const flags = new Flags(command.flags ?? []);
  const { args } = flags.parse(words, command);
  const code = await command.action?.({ ...context, flags, args });
  return code ?? 0;
}
