// The subcommands of kind that handouts use.

import { flagList, text } from '../../../base/command/flags.ts';
import { collect, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { withErrorContext } from '../../../base/lib/errors.ts';
import type { CommandContext } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { nodeNames } from '../ssh/connection.ts';
import { clusterTool, type ToolCommand } from './cli.ts';
import { type ClusterRequest, clusterName, createCluster } from './create.ts';
import { loadArchive, loadImage } from './images.ts';
import { parseKindConfig } from './kind-config.ts';
import { deleteCommand } from './power.ts';

async function readConfig({ input, io, state }: CommandContext, path: string): Promise<ClusterRequest> {
  if (!path) return { context: 'kind-kind', nodes: 1, version: '', ports: [], ignored: [] };
  const stdin = ['-', '/dev/stdin'].includes(path) ? input.lend() : undefined;
  const content = stdin
    ? await collect(stdin.stream).finally(() => stdin.end())
    : await filesIn(state, io.files).read(path);
  return withErrorContext('failed to create cluster', () => {
    if (content === undefined) throw new Error(`error reading file: open ${path}: no such file or directory`);
    return parseKindConfig(new TextDecoder().decode(toBytes(content)));
  });
}

const create: ToolCommand = {
  use: 'cluster',
  short: 'Compare the running cluster with the one requested',
  flags: [
    text('config', 'A kind configuration file, or -'),
    text('image', 'Node image'),
    ...flagList('wait= retain kubeconfig='),
  ],
  async action({ run, flags, args }) {
    if (args.length > 0) throw new Error(`unknown command "${args[0]}" for "kind create cluster"`);
    const request = await readConfig(run, flags.string('config'));
    if (flags.changed('name')) request.context = `kind-${flags.string('name')}`;
    if (flags.changed('image')) request.version = flags.string('image');
    if (flags.changed('kubeconfig')) request.ignored.push('--kubeconfig');
    return createCluster(run, request, 'standard');
  },
};

const nodesFlag = text('nodes', 'No effect: all Linux nodes get the images');

const load: ToolCommand[] = [
  {
    use: 'docker-image IMAGE...',
    short: "Make docker's images available to pods",
    flags: [nodesFlag],
    async action({ run, args }) {
      if (args.length === 0) throw new Error('a list of image names is required');
      for (const name of args)
        if (!(await loadImage(run, name))) throw new Error(`image: "${name}" not present locally`);
    },
  },
  {
    use: 'image-archive FILE...',
    short: 'Load the images of a tar archive',
    flags: [nodesFlag],
    async action({ run, args }) {
      if (args.length === 0) throw new Error('name of image archive is required');
      for (const path of args) await loadArchive(run, path);
    },
  },
];

const get: ToolCommand[] = [
  { use: 'clusters', short: "Print the cluster's name", action: ({ run }) => clusterName(run) },
  { use: 'nodes', short: 'List the nodes', action: ({ run }) => nodeNames(run.io).join('\n') },
];

export const kind = clusterTool(
  {
    use: 'kind',
    globalFlags: [text('name', 'No effect: there is one cluster', { short: 'n' }), ...flagList('q|quiet v|verbosity=')],
    commands: [
      { use: 'create', short: 'Use the running cluster', commands: [create] },
      deleteCommand,
      { use: 'get', short: 'List clusters or nodes', commands: get },
      { use: 'load', short: 'Load images into the nodes', commands: load },
    ],
  },
  'ERROR: ',
);
