// One call of a tool that has subcommands.

import { messageOf } from '../lib/errors.ts';
import { Flags, helpFlag } from './flags.ts';
import { helpText } from './help.ts';
import { FlagError } from './scan.ts';
import { type CommandNode, descend, firstWord } from './tree.ts';

/** Finds the subcommand that `words` name. `help X` stands for `X --help`. */
export function findCall<Command extends Omit<CommandNode, 'commands'> & { commands?: Command[] }>(
  root: Command,
  words: string[],
) {
  const globals = [...(root.globalFlags ?? []), helpFlag];
  const flagsOf = ({ flags = [] }: Command) => [...flags, ...globals];
  const line = root.commands && words[0] === 'help' ? [...words.slice(1), '--help'] : words;
  const { command, args, path } = descend(root, line, flagsOf);
  const flags = new Flags(flagsOf(command));
  return {
    command,
    /** Empty until `parse` is called. */
    flags,
    path: path.join(' '),
    /** The path without the program. */
    subcommands: path.slice(1),
    /** The first operand. In a group, it is an unknown subcommand. */
    operand: args[firstWord(args, flags.specs())],
    help: () => helpText(command, path, globals),
    /** `rejectUnsupported` may throw a better error for an unknown flag. `fail` creates every other error. */
    parse(rejectUnsupported?: (flag: string) => void, fail = (message: string) => new Error(message)) {
      try {
        return flags.parse(args, command);
      } catch (error) {
        if (error instanceof FlagError && error.problem === 'unknown') rejectUnsupported?.(error.flag);
        throw fail(messageOf(error));
      }
    },
  };
}
