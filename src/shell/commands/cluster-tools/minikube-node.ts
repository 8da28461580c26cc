// minikube node.

import { flagList } from '../../../base/command/flags.ts';
import type { NodePool } from '../../../cluster/cluster.ts';
import { allNodes } from '../../../cluster/config/config.ts';
import { type CommandContext, out } from '../../command.ts';
import { nodeNames } from '../ssh/connection.ts';
import type { Call, ToolCommand } from './cli.ts';
import { flushDisks, ownCluster, powerOff, powerOn } from './power.ts';

/** Translates minikube's names by position: minikube, then PROFILE-m02 or m02, and so on. Others are unchanged. */
export function nodeName({ io }: CommandContext, name: string): string {
  const position = name === 'minikube' ? 1 : Number(/(?:^|-)m(\d\d)$/.exec(name)?.[1]);
  return nodeNames(io)[position - 1] ?? name;
}

function operand({ run, args: [given] }: Call, verb: string): string {
  if (!given) throw new Error(`Usage: minikube node ${verb} [name]`);
  const name = nodeName(run, given);
  if (allNodes(ownCluster(run).config).some((each) => each.name === name)) return name;
  throw new Error(`Could not find node ${given}. "minikube node list" lists the nodes.`);
}

function nodePool(run: CommandContext): NodePool {
  const pool = ownCluster(run).nodePool;
  if (!pool) throw new Error('the nodes of this cluster are fixed by its configuration');
  return pool;
}

const commands: ToolCommand[] = [
  {
    use: 'add',
    short: 'Add a worker node',
    flags: flagList('worker control-plane delete-on-failure'),
    async action({ run, flags }) {
      if (flags.bool('control-plane')) throw new Error('only worker nodes can be added here');
      const name = nodePool(run).add();
      out(run, `Adding node ${name} ...\n`);
      await powerOn(run, [name]);
      return `Successfully added ${name}!`;
    },
  },
  {
    use: 'delete NODE',
    short: 'Remove the last node',
    async action(call) {
      const name = operand(call, 'delete');
      const pool = nodePool(call.run);
      await flushDisks(call.run, name);
      const last = nodeNames(call.run.io).at(-1);
      if (name !== last)
        throw new Error(`only the last node, ${last}, can be deleted. Use: minikube node stop ${name}`);
      return `Node ${await pool.remove()} was successfully deleted.`;
    },
  },
  {
    use: 'list',
    short: 'List the nodes and their IP addresses',
    action: ({ run }) =>
      allNodes(ownCluster(run).config)
        .map(({ name, ip }) => `${name}\t${ip}`)
        .join('\n'),
  },
  {
    use: 'start NODE',
    short: 'Power on a node',
    async action(call) {
      const name = operand(call, 'start');
      await powerOn(call.run, [name]);
      return `Successfully started node ${name}!`;
    },
  },
  {
    use: 'stop NODE',
    short: 'Power off a node',
    async action(call) {
      const name = operand(call, 'stop');
      await flushDisks(call.run, name);
      await powerOff(call.run, [name]);
      return `Successfully stopped node ${name}`;
    },
  },
];

export const node: ToolCommand = { use: 'node', short: 'Add, remove, stop and start nodes', commands };
