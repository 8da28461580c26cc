// `istioctl`, compatible with Istio's client: finds the subcommand, runs it and reports errors.

import { istioNamespace } from '../../../addons/istio/api/index.ts';
import { completionScript } from '../../../addons/istio/release/names.ts';
import { findCall } from '../../../base/command/call.ts';
import { CliError, UsageError } from '../../../base/command/errors.ts';
import { text } from '../../../base/command/flags.ts';
import { nameOfCommand, suggestions } from '../../../base/command/tree.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import { connect } from '../../../tools/kubectl/connect.ts';
import { globalFlags } from '../../../tools/kubectl/kube.ts';
import { waitForControllers } from '../../../tools/kubectl/recent-writes.ts';
import { findInPath } from '../../commands/bash.ts';
import { clientCommand } from '../../commands/cluster-cli.ts';
import { analyze } from './analyze.ts';
import { dashboard } from './dashboard.ts';
import { describe } from './describe.ts';
import { install, uninstall } from './install.ts';
import type { IstioctlIo } from './install-options.ts';
import { kubeInject } from './kube-inject.ts';
import { manifest, profile } from './manifest.ts';
import { proxyConfig } from './proxy-config.ts';
import { proxyStatus, versionCommand } from './status.ts';
import { rejectUnsupported } from './unsupported.ts';

const usageExitCode = 64;

const commonFlags = [
  ...globalFlags.filter(({ name }) => /^(as|as-group|as-uid|context|namespace)$/.test(name)),
  text('kubeconfig', 'The kubeconfig file to use', { short: 'c' }),
  text('istioNamespace', "istiod's namespace", { short: 'i', default: istioNamespace }),
];

const completion: Command = {
  use: 'completion SHELL',
  short: 'Print a completion script. This terminal needs none',
  run: async ({ kube }) => void kube.out(completionScript),
};

const root: Command = {
  use: 'istioctl',
  short: "Install and inspect the service mesh. This is Drydock's own implementation of Istio's client",
  globalFlags: commonFlags,
  commands: [
    analyze,
    completion,
    dashboard,
    {
      use: 'experimental',
      aliases: ['x', 'exp'],
      short: 'Experimental commands',
      commands: [describe, proxyStatus, uninstall, versionCommand],
    },
    install,
    kubeInject,
    manifest,
    profile,
    proxyConfig,
    proxyStatus,
    uninstall,
    versionCommand,
  ],
};

async function dispatch(words: string[], io: IstioctlIo): Promise<number | undefined> {
  const { command, flags, path, subcommands, operand, parse, help } = findCall(root, words);
  const usage = (message: string) => new UsageError(path, message);
  const unknown = command.commands && operand;
  if (unknown) {
    rejectUnsupported([...subcommands, unknown].join(' '));
    const [similar] = suggestions(unknown, command.commands?.map(nameOfCommand) ?? []);
    throw usage(`unknown command "${unknown}" for "${path}"${similar ? `\n\nDid you mean this?\n\t${similar}\n` : ''}`);
  }
  const parsed = parse(rejectUnsupported, usage);
  if (flags.bool('help') || !command.run) {
    io.stdout(help());
    return undefined;
  }
  const takesArguments = command.use.includes(' ');
  if (parsed.args.length > 0 && !takesArguments) throw usage(`accepts 0 arg(s), received ${parsed.args.length}`);
  if (io.realCluster)
    throw new Error("Drydock's istioctl works only with its own mesh. For a real cluster, use Istio's");
  if (flags.string('istioNamespace') !== istioNamespace)
    throw new Error(`istiod always runs in ${istioNamespace} in this cluster`);
  await waitForControllers(io);
  return command.run({ kube: await connect(io, flags), flags, path, usage, ...parsed });
}

export const istioctl = clientCommand(root, async (words, io, shell) => {
  const { name } = shell.state;
  const findLauncher = () => findInPath(name.endsWith('/istioctl') ? name : 'istioctl', shell);
  try {
    return (await dispatch(words, io.inScenario ? { ...io, findLauncher } : io)) ?? 0;
  } catch (error) {
    if (io.signal?.aborted) return interruptedExitCode;
    io.stderr(`Error: ${messageOf(error)}\n`);
    if (!(error instanceof UsageError)) return error instanceof CliError ? error.exitCode : 1;
    io.stderr(`Run '${error.commandPath} --help' for usage.\n`);
    return usageExitCode;
  }
});
