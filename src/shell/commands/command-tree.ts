// Runs a subcommand of kubeadm or kustomize, as cobra does.

import { findCall } from '../../base/command/call.ts';
import { UsageError } from '../../base/command/errors.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import { type ManualSection, manualUrl } from '../../base/lib/manual.ts';
import type { Command } from '../../tools/kubectl/cli/command.ts';
import { hintOf } from '../../tools/kubectl/cli/errors.ts';
import { connect } from '../../tools/kubectl/connect.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import { clientCommand } from './cluster-cli.ts';
import { describeFailure, identifyAttempt } from './why/failed-commands.ts';

export interface CommandTree {
  root: Command;
  errorPrefix: string;
  manual: ManualSection;
  /** Upstream's flags and commands (without the program's name) that are missing, each with a reason or alternative. */
  unsupported: [names: RegExp, reason: string][];
}

async function dispatch({ root, unsupported, manual }: CommandTree, words: string[], io: KubectlIo) {
  const rejectUnsupported = (name: string) => {
    const [, reason] = unsupported.find(([names]) => names.test(name)) ?? [];
    if (reason)
      throw new Error(`'${name}' is not supported by Drydock's ${root.use}. ${reason}. See ${manualUrl(manual)}`);
  };
  const { command, flags, path, subcommands, operand, parse, help } = findCall(root, words);
  // A command may be supported only through its subcommands.
  if (!command.run && words[0] !== 'help' && !words.includes('--help')) rejectUnsupported(subcommands.join(' '));
  const takesArguments = command.use.includes(' ');
  if (operand && !takesArguments) {
    // It may be the value of an unknown flag.
    if (command.run) parse(rejectUnsupported);
    rejectUnsupported([...subcommands, operand].join(' '));
    throw new Error(`unknown command "${operand}" for "${path}"`);
  }
  const parsed = parse(rejectUnsupported);
  if (flags.bool('help') || !command.run) {
    io.stdout(help());
    return undefined;
  }
  const usage = (message: string) => new UsageError(path, message);
  return command.run({ kube: await connect(io, flags), flags, path, usage, ...parsed });
}

export const treeCommand = (tree: CommandTree) =>
  clientCommand(tree.root, async (words, io, shell) => {
    if (!words.includes('--help')) identifyAttempt(shell, findCall(tree.root, words).path);
    try {
      return (await dispatch(tree, words, io)) ?? 0;
    } catch (error) {
      if (io.signal?.aborted) return interruptedExitCode;
      describeFailure(shell, { from: 'tool', error });
      io.stderr(`${tree.errorPrefix}: ${messageOf(error)}\n`);
      const hint = hintOf(error);
      if (hint) io.hint?.(hint);
      return 1;
    }
  });
