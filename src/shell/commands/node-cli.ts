// What systemctl, journalctl and crictl share: they run on a node, and have subcommands, flags and --help.

import { findCall } from '../../base/command/call.ts';
import type { FlagSpec, Flags } from '../../base/command/flags.ts';
import type { CommandNode } from '../../base/command/tree.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import { workerNodes } from '../../cluster/config/config.ts';
import type { NodeClient } from '../../cluster/node-client.ts';
import { type CommandContext, err, out, type ShellCommand } from '../command.ts';
import { identifyAttempt } from './why/failed-commands.ts';

export interface NodeContext {
  node: NodeClient;
  flags: Flags;
  args: string[];
  run: CommandContext;
  /** The cluster's time, in ms. */
  now: number;
}

export interface NodeCommand extends CommandNode {
  commands?: NodeCommand[];
  /** If it resolves with a number, that is the exit code. Any other result means success. */
  action?(context: NodeContext): Promise<unknown>;
}

interface Options {
  globalFlags?: FlagSpec[];
  errorPrefix?: string;
  errorCode?: number;
  before?(context: NodeContext): Promise<void>;
}

export function nodeCli(
  root: NodeCommand,
  { globalFlags = [], errorPrefix = '', errorCode = 1, before }: Options = {},
): ShellCommand {
  const tree: NodeCommand = { ...root, globalFlags };

  async function dispatch(words: string[], run: CommandContext): Promise<unknown> {
    const { command, flags, path, operand, parse, help } = findCall(tree, words);
    const usage = (message: string) => new Error(`${message}. "${path} --help" lists what Drydock supports.`);
    if (command.commands && operand !== undefined) throw usage(`Unknown command '${operand}'`);
    const { args } = parse(undefined, usage);
    if (flags.bool('help') || !command.action) return out(run, help());
    const { node, cluster, clock } = run.io;
    if (!node) {
      const example = (cluster && workerNodes(cluster.config)[0]?.name) ?? 'NODE';
      throw new Error(`${root.use} runs on a node. Log in to one first: ssh ${example}`);
    }
    const context = { node, flags, args, run, now: clock.now() };
    identifyAttempt(run, path);
    await before?.(context);
    return command.action(context);
  }

  const program: ShellCommand = async (words, run) => {
    try {
      const code = await dispatch(words, run);
      if (run.signal?.aborted) return interruptedExitCode;
      return typeof code === 'number' ? code : 0;
    } catch (error) {
      if (run.signal?.aborted) return interruptedExitCode;
      err(run, `${errorPrefix}${messageOf(error)}\n`);
      return errorCode;
    }
  };
  return Object.assign(program, { tree });
}

/** Calls the node's service manager (src/cluster/systemd/manager.ts). */
export async function callUnits<T>(
  { node, run }: Pick<NodeContext, 'node' | 'run'>,
  path: string,
  method = 'GET',
): Promise<T> {
  const response = await node.fetch(`/units${path}`, { method, signal: run.signal });
  const body = await response.json();
  if (!response.ok) throw new Error(body.message);
  return body;
}
