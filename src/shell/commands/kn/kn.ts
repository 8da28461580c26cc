// `kn`, compatible with the Serving commands of the Knative client: finds the subcommand, runs it and reports errors.

import { version } from '../../../addons/knative-serving/images.ts';
import { type Command, descend, firstWord, nameOfCommand } from '../../../kubectl/cli/command.ts';
import { isNotFound, UsageError } from '../../../kubectl/cli/errors.ts';
import { bool, Flags, text } from '../../../kubectl/cli/flags.ts';
import type { KubectlIo } from '../../../kubectl/io.ts';
import { globalFlags } from '../../../kubectl/kube.ts';
import { messageOf } from '../../../lib/errors.ts';
import type { CommandContext } from '../../command.ts';
import { connect, helpText } from '../cluster-cli.ts';
import { domain } from './domain.ts';
import { revision } from './revision.ts';
import { route } from './route.ts';
import { service } from './service.ts';
import { noEventing, rejectUnsupportedCommand, rejectUnsupportedFlag } from './unsupported.ts';

const commonFlags = [
  ...globalFlags.filter(({ name }) => /^(as|as-group|as-uid|cluster|context|kubeconfig|namespace)$/.test(name)),
  bool('help', 'Help for this command', { short: 'h' }),
];

const versionCommand: Command = {
  use: 'version',
  short: 'Show the version of this client',
  async run({ kube }) {
    kube.out(`Version:      v${version} (Drydock's own implementation)\nSupported APIs:\n* Serving\n`);
    kube.out(`  - serving.knative.dev/v1 (knative-serving v${version})\n`);
  },
};

const quickstart = (shell: CommandContext): Command => ({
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
    return shell.words(['/usr/bin/addons', 'enable', 'knative-serving'], shell);
  },
});

async function dispatch(root: Command, words: string[], io: KubectlIo): Promise<number | undefined> {
  const { command, args, ...found } = descend(root, words, () => commonFlags);
  const path = found.path.join(' ');
  const usage = (message: string) => new UsageError(path, message);
  const available = `for '${path}'. Available sub-commands: ${command.commands?.map(nameOfCommand).join(', ')}`;
  const unknown = command.commands && args[firstWord(args, commonFlags)];
  if (unknown) {
    rejectUnsupportedCommand(`${path} ${unknown}`);
    throw usage(command === root ? `unknown command '${unknown}'` : `unknown sub-command '${unknown}' ${available}`);
  }

  const flags = new Flags([...(command.flags ?? []), ...commonFlags]);
  let parsed: ReturnType<Flags['parse']>;
  try {
    parsed = flags.parse(args);
  } catch (error) {
    rejectUnsupportedFlag(/^unknown flag: --(.*)/.exec(messageOf(error))?.[1] ?? '');
    throw usage(`${messageOf(error)} for '${path}'`);
  }
  if (flags.bool('help') || command === root) {
    io.stdout(helpText(command, found.path, commonFlags));
    return 0;
  }
  if (!command.run) throw usage(`no sub-command given ${available}`);
  for (const [name] of flags.given)
    if (flags.changed(`no-${name}`)) throw new Error(`only one of --${name} and --no-${name} may be specified`);
  return command.run({ kube: await connect(io, flags), flags, path, usage, ...parsed });
}

export async function runKn(words: string[], io: KubectlIo, shell: CommandContext): Promise<number> {
  const root: Command = {
    use: 'kn',
    short: "Manage Knative Serving resources. This is Drydock's own implementation of the Knative client",
    commands: [service, revision, route, domain, quickstart(shell), versionCommand],
  };
  try {
    return (await dispatch(root, words[0] === 'help' ? [...words.slice(1), '--help'] : words, io)) ?? 0;
  } catch (error) {
    if (io.signal?.aborted) return 130;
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
}
