// What minikube, kind and k3d share: finds the subcommand, parses its flags and reports errors.

import { findCall } from '../../../base/command/call.ts';
import type { Flags } from '../../../base/command/flags.ts';
import { type CommandNode, descend } from '../../../base/command/tree.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import { type CommandContext, err, out, type ShellCommand } from '../../command.ts';

export interface Call {
  run: CommandContext;
  flags: Flags;
  args: string[];
  /** The unknown flags of a lenient command. */
  ignored: string[];
}

export interface ToolCommand extends CommandNode {
  commands?: ToolCommand[];
  /** Accepts unknown flags, of which upstream has dozens. Their values end up in `args`. */
  lenient?: boolean;
  /** A number is the exit code, and a string is printed as a line. */
  action?(call: Call): unknown;
  /** Instead of `action`: receives its arguments unparsed. */
  forward?: ShellCommand;
}

async function dispatch(root: ToolCommand, words: string[], run: CommandContext): Promise<unknown> {
  const target = descend(root, words, () => root.globalFlags ?? []);
  if (target.command.forward) return target.command.forward(target.args, run);
  const { command, flags, path, subcommands, operand, help } = findCall(root, words);
  const usage = (message: string) => new Error(`${message}\n"${path} --help" lists what Drydock supports.`);
  if (command.commands && operand) throw usage(`unknown command "${operand}" for "${path}"`);
  const ignored: string[] = [];
  const { args } = flags.parse(words, {
    onError({ problem, flag, message }) {
      if (!command.lenient || problem !== 'unknown') throw usage(message);
      ignored.push(flag);
    },
  });
  if (words[0] === 'help' || flags.bool('help') || !command.action) return out(run, help());
  return command.action({ run, flags, args: args.slice(subcommands.length), ignored });
}

export function clusterTool(root: ToolCommand, errorPrefix: string): ShellCommand {
  const short = `Drydock's own ${root.use}, which acts on the cluster of this page`;
  const version: ToolCommand = { use: 'version', short: 'Identify this program', lenient: true, action: () => short };
  const tree: ToolCommand = { ...root, short, commands: [...(root.commands ?? []), version] };
  const program: ShellCommand = async (words, run) => {
    try {
      const result = await dispatch(tree, words[0] === '--version' ? ['version'] : words, run);
      if (typeof result === 'string') out(run, `${result}\n`);
      return typeof result === 'number' ? result : 0;
    } catch (error) {
      if (run.signal?.aborted) return interruptedExitCode;
      err(run, `${errorPrefix}${messageOf(error)}\n`);
      return 1;
    }
  };
  return Object.assign(program, { tree });
}

export const refusal = (use: string, reason: string | ((run: CommandContext) => string)): ToolCommand => ({
  use,
  short: 'Not supported; says what to do instead',
  lenient: true,
  action: ({ run }) => Promise.reject(new Error(typeof reason === 'string' ? reason : reason(run))),
});
