// What `whatif` and `explore` share in the terminal: their help, their progress line, Ctrl-C, and exit code 2.

import { findCall } from '../../base/command/call.ts';
import type { Flags } from '../../base/command/flags.ts';
import type { CommandNode } from '../../base/command/tree.ts';
import { abortable } from '../../base/lib/async/abortable.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import { errorText, usageExitCode } from '../../experiments/whatif/command.ts';
import { sentence } from '../../explain/explanation.ts';
import type { CommandContext, ShellCommand, ShellIo } from '../command.ts';
import { clientCommand } from './cluster-cli.ts';

export interface ReportCall {
  flags: Flags;
  args: string[];
  io: ShellIo;
  shell: CommandContext;
}

/** Writes to stderr, if that is the terminal. A pipe on stdin hides the terminal from a client's `io`. */
export const statusWriter = ({ io: { tty, stderr }, outputs }: CommandContext) =>
  tty && outputs.get(2) === stderr ? stderr : undefined;

/** `run` resolves with the exit code, and rejects for bad usage or input. */
export function reportCommand(
  tree: CommandNode,
  run: (call: ReportCall) => Promise<number>,
  completionTree = tree,
): ShellCommand {
  const [name = ''] = tree.use.split(' ');
  async function dispatch(words: string[], io: ShellIo, shell: CommandContext): Promise<number> {
    const { flags, parse, help } = findCall(tree, words);
    const { args } = parse(undefined, (message) => new Error(`${sentence(message)} See ${name} --help.`));
    if (flags.bool('help')) {
      io.stdout(help());
      return 0;
    }
    if (io.inExam) throw new Error('simulations are off during an exam. They return once your work is marked.');
    return run({ flags, args, io, shell });
  }
  return clientCommand(completionTree, async (words, io, shell) => {
    try {
      const work = dispatch(words, io, shell);
      return await (io.signal ? abortable(work, io.signal) : work);
    } catch (error) {
      if (io.signal?.aborted) return interruptedExitCode;
      io.stderr(errorText(name, error));
      return usageExitCode;
    }
  });
}
