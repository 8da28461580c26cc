// `kn`, compatible with the Serving commands of the Knative client: finds the subcommand, runs it and reports errors.

import { version } from '../../../addons/knative-serving/images.ts';
import { findCall } from '../../../base/command/call.ts';
import { UsageError } from '../../../base/command/errors.ts';
import { bool, text } from '../../../base/command/flags.ts';
import { nameOfCommand } from '../../../base/command/tree.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import { isNotFound } from '../../../tools/kubectl/cli/errors.ts';
import { connect } from '../../../tools/kubectl/connect.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import { globalFlags } from '../../../tools/kubectl/kube.ts';
import type { CommandContext } from '../../command.ts';
import { clientCommand } from '../../commands/cluster-cli.ts';
import { domain } from './domain.ts';
import { revision } from './revision.ts';
import { route } from './route.ts';
import { service } from './service.ts';
import { noEventing, rejectUnsupportedCommand, rejectUnsupportedFlag } from './unsupported.ts';

const versionCommand: Command = {
  use: 'version',
  short: 'Show the version of this client',
  async run({ kube }) {
    kube.out(`Version:      v${version} (Drydock's own implementation)\nSupported APIs:\n* Serving\n`);
    kube.out(`  - serving.knative.dev/v1 (knative-serving v${version})\n`);
  },
};

const quickstart: Command = {
  use: 'quickstart [kind|minikube]',
  short: 'Enable the knative-serving add-on in this cluster',
  flags: [
    bool('install-serving', 'Install Serving, which is the default'),
    bool('install-eventing', 'Not supported'),
    bool('registry', 'Not supported'),
    text('name', 'Not supported'),
    text('kubernetes-version', 'Not supported', { short: 'k' }),
  ],
  async run({ kube, flags, args, usage }) {
    if (!['', 'kind', 'minikube'].includes(args.join(' '))) throw usage(`unknown command '${args.join(' ')}'`);
    for (const [name] of flags.given) if (name !== 'install-serving') kube.err(`Warning: --${name} has no effect\n`);
    kube.out(`Using the current cluster and context instead of creating new ones. ${noEventing}.\n`);
  },
};

const root: Command = {
  use: 'kn',
  short: "Manage Knative Serving resources. This is Drydock's own implementation of the Knative client",
  globalFlags: globalFlags.filter(({ name }) =>
    /^(as|as-group|as-uid|cluster|context|kubeconfig|namespace)$/.test(name),
  ),
  commands: [service, revision, route, domain, quickstart, versionCommand],
};

async function dispatch(words: string[], io: KubectlIo, shell: CommandContext): Promise<number | undefined> {
  const { command, flags, path, operand, parse, help } = findCall(root, words);
  const usage = (message: string) => new UsageError(path, message);
  const available = `for '${path}'. Available sub-commands: ${command.commands?.map(nameOfCommand).join(', ')}`;
  const unknown = command.commands && operand;
  if (unknown) {
    rejectUnsupportedCommand(`${path} ${unknown}`);
    throw usage(command === root ? `unknown command '${unknown}'` : `unknown sub-command '${unknown}' ${available}`);
  }
  const parsed = parse(rejectUnsupportedFlag, (message) => usage(`${message} for '${path}'`));
  if (flags.bool('help') || command === root) {
    io.stdout(help());
    return undefined;
  }
  if (!command.run) throw usage(`no sub-command given ${available}`);
  for (const [name] of flags.given)
    if (flags.changed(`no-${name}`)) throw new Error(`only one of --${name} and --no-${name} may be specified`);
  const code = await command.run({ kube: await connect(io, flags), flags, path, usage, ...parsed });
  return command === quickstart ? shell.words(['/usr/bin/addons', 'enable', 'knative-serving'], shell) : code;
}

export const kn = clientCommand(root, async (words, io, shell) => {
  try {
    return (await dispatch(words, io, shell)) ?? 0;
  } catch (error) {
    if (io.signal?.aborted) return interruptedExitCode;
    const noApi = isNotFound(error) && !error.status.details?.name;
    const message = noApi
      ? "no or newer Knative Serving API found on the backend, please verify the installation or update the 'kn' client"
      : messageOf(error);
    io.stderr(`Error: ${message}\nRun '${error instanceof UsageError ? error.commandPath : 'kn'} --help' for usage\n`);
    if (noApi && !io.realCluster)
      io.hint?.('Knative Serving is an add-on. To install it, run: addons enable knative-serving');
    if (message.includes('without a name change'))
      io.hint?.(
        'The template names its Revision. Pass a new --revision-name, or --revision-name="" for generated names.',
      );
    return 1;
  }
});
