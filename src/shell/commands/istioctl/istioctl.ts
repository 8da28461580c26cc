// `istioctl`, compatible with Istio's client: finds the subcommand, runs it and reports errors.

import { istioNamespace } from '../../../client/istio/index.ts';
import { type Command, descend, firstWord, nameOfCommand, suggestions } from '../../../kubectl/cli/command.ts';
import { CliError, UsageError } from '../../../kubectl/cli/errors.ts';
import { bool, Flags, text } from '../../../kubectl/cli/flags.ts';
import type { KubectlIo } from '../../../kubectl/io.ts';
import { globalFlags } from '../../../kubectl/kube.ts';
import { waitForControllers } from '../../../kubectl/recent-writes.ts';
import { messageOf } from '../../../lib/errors.ts';
import { connect, helpText } from '../cluster-cli.ts';
import { analyze } from './analyze.ts';
import { dashboard } from './dashboard.ts';
import { describe } from './describe.ts';
import { install, uninstall } from './install.ts';
import { kubeInject } from './kube-inject.ts';
import { proxyConfig } from './proxy-config.ts';
import { proxyStatus, versionCommand } from './status.ts';
import { rejectUnsupported } from './unsupported.ts';

const usageExitCode = 64;

const commonFlags = [
  ...globalFlags.filter(({ name }) => /^(as|as-group|as-uid|context|namespace)$/.test(name)),
  text('kubeconfig', 'The kubeconfig file to use', { short: 'c' }),
  text('istioNamespace', "istiod's namespace", { short: 'i', default: istioNamespace }),
  bool('help', 'Help for this command', { short: 'h' }),
];

const root: Command = {
  use: 'istioctl',
  short: "Install and inspect the service mesh. This is Drydock's own implementation of Istio's client",
  commands: [
    analyze,
    dashboard,
    {
      use: 'experimental',
      aliases: ['x', 'exp'],
      short: 'Experimental commands',
      commands: [describe, proxyStatus, uninstall, versionCommand],
    },
    install,
    kubeInject,
    proxyConfig,
    proxyStatus,
    uninstall,
    versionCommand,
  ],
};

async function dispatch(words: string[], io: KubectlIo): Promise<number | undefined> {
  const flagsOf = ({ flags = [] }: Command) => [...flags, ...commonFlags];
  const { command, args, ...found } = descend(root, words, flagsOf);
  const path = found.path.join(' ');
  const usage = (message: string) => new UsageError(path, message);
  const unknown = command.commands && args[firstWord(args, flagsOf(command))];
  if (unknown) {
    rejectUnsupported([...found.path.slice(1), unknown].join(' '));
    const [similar] = suggestions(unknown, command.commands?.map(nameOfCommand) ?? []);
    throw usage(`unknown command "${unknown}" for "${path}"${similar ? `\n\nDid you mean this?\n\t${similar}\n` : ''}`);
  }

  const flags = new Flags(flagsOf(command));
  let parsed: ReturnType<Flags['parse']>;
  try {
    parsed = flags.parse(args);
  } catch (error) {
    rejectUnsupported(messageOf(error).split(' ').at(-1) ?? '');
    throw usage(messageOf(error));
  }
  if (flags.bool('help') || !command.run) {
    io.stdout(helpText(command, found.path, commonFlags));
    return 0;
  }
  if (parsed.args.length > 0 && !command.use.includes(' '))
    throw usage(`accepts 0 arg(s), received ${parsed.args.length}`);
  if (io.realCluster)
    throw new Error("Drydock's istioctl works only with its own mesh. For a real cluster, use Istio's");
  if (flags.string('istioNamespace') !== istioNamespace)
    throw new Error(`istiod always runs in ${istioNamespace} in this cluster`);
  await waitForControllers(io);
  return command.run({ kube: await connect(io, flags), flags, path, usage, ...parsed });
}

export async function runIstioctl(words: string[], io: KubectlIo): Promise<number> {
  try {
    return (await dispatch(words[0] === 'help' ? [...words.slice(1), '--help'] : words, io)) ?? 0;
  } catch (error) {
    if (io.signal?.aborted) return 130;
    io.stderr(`Error: ${messageOf(error)}\n`);
    if (!(error instanceof UsageError)) return error instanceof CliError ? error.exitCode : 1;
    io.stderr(`Run '${error.commandPath} --help' for usage.\n`);
    return usageExitCode;
  }
}
