// Trees of subcommands, with cobra's lookup rules.

import { editDistance } from '../lib/edit-distance.ts';
import type { FlagSpec } from './flags.ts';
import { type Syntax, scan } from './scan.ts';

export interface CommandNode extends Syntax {
  /** The name, then placeholders for the operands, which completion reads: "rollback RELEASE [REVISION]". */
  use: string;
  aliases?: string[];
  short?: string;
  long?: string;
  examples?: string[];
  flags?: FlagSpec[];
  /** On the root: the flags of every subcommand. */
  globalFlags?: FlagSpec[];
  commands?: CommandNode[];
  /** Loads the full definition. */
  load?(): Promise<CommandNode>;
}

export const nameOfCommand = (command: CommandNode): string => command.use.split(' ')[0]!;

/** Finds the subcommand that `args` name, skipping flags. */
export function descend<Command extends Omit<CommandNode, 'commands'> & { commands?: Command[] }>(
  root: Command,
  args: string[],
  flagsOf: (command: Command) => FlagSpec[],
): { command: Command; path: string[]; args: string[] } {
  let command = root;
  const path = [nameOfCommand(root)];
  let rest = args;
  while (command.commands) {
    const at = firstWord(rest, flagsOf(command));
    if (at < 0) break;
    const word = rest[at]!;
    const next = command.commands.find((each) => nameOfCommand(each) === word || each.aliases?.includes(word));
    if (!next) break;
    rest = [...rest.slice(0, at), ...rest.slice(at + 1)];
    command = next;
    path.push(nameOfCommand(next));
  }
  return { command, path, args: rest };
}

/** The index of the first operand, or -1. */
export function firstWord(args: string[], specs: FlagSpec[]): number {
  for (const { type, at } of scan(args, specs)) {
    if (type === 'operand') return at;
    if (type === 'end') break;
  }
  return -1;
}

/** The names that are within edit distance 2 of `word`, or start with it. */
export function suggestions(word: string, names: string[]): string[] {
  return names.filter((name) => editDistance(word.toLowerCase(), name) <= 2 || name.startsWith(word.toLowerCase()));
}
