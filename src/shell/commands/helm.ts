// `helm`: finds the subcommand in src/tools/helm, gives it the shell's files and environment, and reports errors.

import { findCall } from '../../base/command/call.ts';
import { UsageError } from '../../base/command/errors.ts';
import { Flags } from '../../base/command/flags.ts';
import { timeSlices } from '../../base/env/time-slice.ts';
import { filesUnder } from '../../base/files/files-under.ts';
import { absolute } from '../../base/files/path.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import {
  commonFlags,
  connectionFlags,
  ignoredFlags,
  normalizeFlags,
  rejectUnsupported,
} from '../../tools/helm/commands/flags.ts';
import { root } from '../../tools/helm/commands/root.ts';
import type { HelmCommand, HelmIo } from '../../tools/helm/context.ts';
import { connect } from '../../tools/kubectl/connect.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import { globalFlags } from '../../tools/kubectl/kube.ts';
import type { CommandContext } from '../command.ts';
import { clientCommand } from './cluster-cli.ts';
import { describeFailure } from './why/failed-commands.ts';

const flagVariables = {
  HELM_NAMESPACE: 'namespace',
  HELM_KUBECONTEXT: 'kube-context',
  HELM_REPOSITORY_CONFIG: 'repository-config',
};

function helmIo(io: KubectlIo, shell: CommandContext, flags: Flags): HelmIo {
  const { state } = shell;
  const resolve = (path: string) => absolute(path, state.folder);
  return {
    ...io,
    repositoryConfig:
      flags.string('repository-config') || `${state.environment()['HOME']}/.config/helm/repositories.yaml`,
    absolute: resolve,
    pause: timeSlices(io.signal),
    filesUnder: (directory) => filesUnder(shell.io.files, resolve(directory)),
    onWaitFailure: (objects) => describeFailure(shell, { from: 'wait', objects }),
  };
}

function kubectlFlags(flags: Flags): Flags {
  const translated = new Flags(globalFlags);
  for (const [name, kubectlName] of Object.entries(connectionFlags))
    for (const value of flags.list(name)) translated.set(translated.spec(kubectlName)!, value);
  return translated;
}

function describeArity(min: number, max: number, count: number): string {
  if (max === 0) return 'accepts no arguments';
  const bound = count < min ? min : max;
  const noun = bound > 1 ? 'arguments' : 'argument';
  if (min === max) return `requires ${bound} ${noun}`;
  const qualifier = count < min ? 'at least' : 'at most';
  return `requires ${qualifier} ${bound} ${noun}`;
}

function checkArity({ arity, use }: HelmCommand, path: string[], count: number): void {
  const [min, max] = arity ?? [0, 0];
  if (count >= min && count <= max) return;
  const parent = path.slice(0, -1).join(' ');
  throw new Error(`"${path.join(' ')}" ${describeArity(min, max, count)}\n\nUsage:  ${parent} ${use} [flags]`);
}

const tree: HelmCommand = { ...root, globalFlags: [...commonFlags, ...ignoredFlags] };

async function dispatch(words: string[], io: KubectlIo, shell: CommandContext): Promise<void> {
  const { command, flags, path, operand, parse, help } = findCall(tree, words);
  if (command.commands && operand) {
    rejectUnsupported(`${path} ${operand}`);
    throw new Error(`unknown command "${operand}" for "${path}"\nRun '${path} --help' for usage.`);
  }
  const environment = shell.state.environment();
  const driver = environment['HELM_DRIVER'] || 'secret';
  if (driver !== 'secret' && driver !== 'secrets') throw new Error('HELM_DRIVER: only the secret driver is supported');
  for (const [variable, name] of Object.entries(flagVariables))
    if (environment[variable]) flags.set(flags.spec(name)!, environment[variable]);
  const parsed = parse(rejectUnsupported);
  if (flags.bool('help') || !command.run) return io.stdout(help());
  normalizeFlags(flags, io.stderr);
  checkArity(command, path.split(' '), parsed.args.length);
  const kube = await connect(io, kubectlFlags(flags));
  await command.run({
    ...parsed,
    kube,
    flags,
    path,
    io: helmIo(io, shell, flags),
    usage: (message) => new UsageError(path, message),
  });
}

export const helm = clientCommand(tree, async (words, io, shell) => {
  try {
    await dispatch(words, io, shell);
    return 0;
  } catch (error) {
    if (io.signal?.aborted) return interruptedExitCode;
    io.stderr(`Error: ${messageOf(error)}\n`);
    if (messageOf(error).includes('conflict occurred while applying'))
      io.hint?.('Another tool, such as kubectl, changed this field. To overwrite it, add --force-conflicts.');
    return 1;
  }
});
