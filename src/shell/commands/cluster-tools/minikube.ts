// The subcommands of minikube that handouts and tutorials use.

import { flagList, int, strings, text } from '../../../base/command/flags.ts';
import { out } from '../../command.ts';
import { clusterTool, refusal, type ToolCommand } from './cli.ts';
import { createCluster, parsePortMapping } from './create.ts';
import { addon, kubectl, nodeAddress, service, ssh, status } from './minikube-access.ts';
import { config } from './minikube-config.ts';
import { dockerEnv, image } from './minikube-image.ts';
import { node } from './minikube-node.ts';
import { deleteCommand, stopCommand } from './power.ts';

/** Removes -p or --profile. Use `onlyFirst` if the other words are a command line, in which -p has its own meaning. */
function withoutProfile(words: string[], { onlyFirst = false } = {}): string[] {
  const at = words.findIndex((word) => /^(-p|--profile)(=|$)/.test(word));
  if (at < 0 || (onlyFirst && at > 0)) return words;
  const wordCount = words[at]?.includes('=') ? 1 : 2;
  return words.toSpliced(at, wordCount);
}

const notice = (use: string, short: string): ToolCommand => ({ use, short, lenient: true, action: () => `${short}.` });

const start: ToolCommand = {
  use: 'start',
  short: 'Start the cluster if it is stopped, and compare it with the one requested',
  lenient: true,
  flags: [
    int('nodes', 'Number of nodes', { short: 'n', default: '1' }),
    text('kubernetes-version', 'Kubernetes version'),
    strings('ports', 'Port mappings, as in 8080:30080'),
    strings('addons', 'Add-ons to enable'),
  ],
  async action({ run, flags, ignored }) {
    const summary = await createCluster(run, {
      context: flags.string('profile'),
      nodes: flags.int('nodes'),
      version: flags.string('kubernetes-version'),
      ports: flags.list('ports').map(parsePortMapping),
      ignored,
    });
    out(run, `${summary}\n`);
    // As in minikube, an add-on that fails does not fail the start.
    for (const name of flags.list('addons')) {
      await addon(['enable', name], run);
      run.signal?.throwIfAborted();
    }
  },
};

const commands: ToolCommand[] = [
  { use: 'addons', short: 'Manage add-ons', forward: (words, run) => addon(withoutProfile(words), run) },
  config,
  notice('dashboard', 'Use the cluster view instead of the dashboard'),
  deleteCommand,
  dockerEnv,
  image,
  {
    use: 'ip',
    short: "Print a node's IP address",
    lenient: true,
    // Without an address, the exit code is 1.
    action: async ({ run }) => (await nodeAddress(run)) || 1,
  },
  {
    use: 'kubectl',
    short: 'Run kubectl',
    forward: (words, run) => kubectl(withoutProfile(words, { onlyFirst: true }), run),
  },
  node,
  refusal('pause', "Pause, at the top of this page, stops the cluster's clock."),
  { use: 'service', short: "Print a Service's URLs", forward: (words, run) => service(withoutProfile(words), run) },
  {
    use: 'ssh',
    short: 'Log in to a node',
    forward: (words, run) => ssh(withoutProfile(words, { onlyFirst: true }), run),
  },
  start,
  { use: 'status', short: 'Print whether the cluster is running', lenient: true, action: ({ run }) => status(run) },
  stopCommand('minikube start'),
  notice('tunnel', 'Services of type LoadBalancer get external IP addresses without a tunnel'),
];

const globalFlags = [
  text('profile', 'No effect: there is one cluster', { short: 'p', default: 'minikube' }),
  ...flagList('alsologtostderr v='),
];

export const minikube = clusterTool({ use: 'minikube', globalFlags, commands }, 'minikube: ');
