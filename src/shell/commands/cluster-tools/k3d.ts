// The subcommands of k3d that handouts use.

import { array, flagList, int, text } from '../../../base/command/flags.ts';
import { err } from '../../command.ts';
import { clusterTool, type ToolCommand } from './cli.ts';
import { clusterName, createCluster, parsePortMapping } from './create.ts';
import { isFile, loadArchive, loadImage } from './images.ts';
import { kubeconfig } from './k3d-kubeconfig.ts';
import { deleteCommand, startCluster, stopCommand } from './power.ts';

const ignoredFlags = flagList(
  `agents-memory= api-port= c|config= e|env= gpus= host-alias= host-pid-mode k3s-arg= k3s-node-label=
  kubeconfig-switch-context kubeconfig-update-default lb-config-override= network= no-image-volume no-lb no-rollback
  registry-config= registry-create= registry-use= runtime-label= runtime-ulimit= servers-memory= subnet= timeout=
  token= v|volume= wait`,
).map((flag) => ({ ...flag, usage: 'No effect' }));

const cluster: ToolCommand[] = [
  {
    use: 'create [NAME]',
    short: 'Compare the running cluster with the one requested',
    flags: [
      int('agents', 'Number of worker nodes', { short: 'a' }),
      int('servers', 'Number of control-plane nodes', { short: 's', default: '1' }),
      text('image', 'k3s image', { short: 'i' }),
      array('port', 'Port mapping, as in 8081:80@loadbalancer', { short: 'p' }),
      ...ignoredFlags,
    ],
    action({ run, flags, args }) {
      if (args.length > 1) throw new Error(`accepts between 0 and 1 arg(s), received ${args.length}`);
      const request = {
        context: `k3d-${args[0] ?? 'k3s-default'}`,
        nodes: flags.changed('config') ? undefined : flags.int('servers') + flags.int('agents'),
        version: flags.string('image'),
        ports: flags.list('port').map((mapping) => parsePortMapping(mapping.replace(/@.*/, ''))),
        ignored: ignoredFlags.filter(({ name }) => flags.changed(name)).map(({ name }) => `--${name}`),
      };
      return createCluster(run, request, 'local-path');
    },
  },
  deleteCommand,
  {
    use: 'list',
    aliases: ['ls', 'get'],
    short: "Print the cluster's name",
    action: ({ run }) => `NAME\n${clusterName(run)}`,
  },
  {
    use: 'start',
    short: 'Start the cluster after a stop',
    lenient: true,
    action: ({ run }) => startCluster(run).then(() => `The cluster "${clusterName(run)}" is running.`),
  },
  stopCommand('k3d cluster start'),
];

const importImages: ToolCommand = {
  use: 'import IMAGE|ARCHIVE...',
  aliases: ['load'],
  short: "Make docker's images, or those of tar archives, available to pods",
  flags: flagList('c|cluster= m|mode= k|keep-tarball t|keep-tools'),
  async action({ run, args }) {
    if (args.length === 0) throw new Error('requires at least 1 arg(s), only received 0');
    let missing = 0;
    for (const name of args) {
      if (await isFile(run, name)) await loadArchive(run, name);
      else if (!(await loadImage(run, name))) {
        err(run, `WARN[0000] Image '${name}' is not a file and couldn't be found in the container runtime\n`);
        missing++;
      }
    }
    if (missing === args.length) throw new Error('no valid images specified');
  },
};

export const k3d = clusterTool(
  {
    use: 'k3d',
    globalFlags: flagList('verbose trace timestamps'),
    commands: [
      { use: 'cluster', short: 'Use, stop and start the running cluster', commands: cluster },
      { use: 'image', aliases: ['images'], short: 'Load images into the nodes', commands: [importImages] },
      kubeconfig,
    ],
  },
  'FATA[0000] ',
);
