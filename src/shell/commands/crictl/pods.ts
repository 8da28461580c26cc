// crictl's subcommands for pod sandboxes.

import { bool } from '../../../base/command/flags.ts';
import { timeAgo } from '../../../base/command/human-units.ts';
import type { PodSandboxStatus } from '../../../kubernetes/cri/runtime.ts';
import { out } from '../../command.ts';
import type { NodeCommand, NodeContext } from '../node-cli.ts';
import {
  filterFlags,
  findByIds,
  nanoseconds,
  objectFlags,
  printList,
  printObjects,
  select,
  shortId,
  tableFlags,
  timestamp,
} from './common.ts';

const states = { ready: 'Ready', notready: 'NotReady' };

async function find({ node, args, flags }: NodeContext): Promise<PodSandboxStatus[]> {
  const all = await node.runtime.listPodSandboxes();
  return flags.bool('all') ? all : findByIds(all, args, 'sandbox');
}

const criSandbox = ({ id, metadata, state, labels, annotations }: PodSandboxStatus) => ({
  id,
  metadata,
  state: `SANDBOX_${state.toUpperCase()}`,
  labels,
  annotations,
});

async function list(context: NodeContext): Promise<void> {
  const { node, flags, now } = context;
  const pods = select(await node.runtime.listPodSandboxes(), flags, Object.keys(states));
  const items = pods.map((pod) => ({ ...criSandbox(pod), createdAt: nanoseconds(pod.createdAt) }));
  printList(context, 'items', items, [
    ['POD ID', 'CREATED', 'STATE', 'NAME', 'NAMESPACE', 'ATTEMPT', 'RUNTIME'],
    ...pods.map(({ id, createdAt, state, metadata: { name, namespace, attempt } }) => [
      shortId(id, flags),
      timeAgo(now - createdAt),
      states[state],
      name,
      namespace,
      attempt,
      '(default)',
    ]),
  ]);
}

async function inspect(context: NodeContext): Promise<void> {
  const pods = (await find(context)).map((pod) => ({
    status: { ...criSandbox(pod), createdAt: timestamp(pod.createdAt), network: { ip: pod.ip } },
  }));
  printObjects(context, pods);
}

async function stop(context: NodeContext): Promise<void> {
  for (const { id } of await find(context)) {
    await context.node.runtime.stopPodSandbox(id);
    out(context.run, `Stopped sandbox ${id}\n`);
  }
}

async function remove(context: NodeContext): Promise<void> {
  const { node, flags, run } = context;
  const errors: string[] = [];
  for (const { id, state } of await find(context)) {
    if (state === 'ready' && !flags.bool('force')) {
      errors.push(`pod sandbox "${id}" is running, please stop it first`);
      continue;
    }
    await node.runtime.stopPodSandbox(id);
    await node.runtime.removePodSandbox(id);
    out(run, `Removed sandbox ${id}\n`);
  }
  if (errors.length > 0) throw new Error(errors.join('\n'));
}

export const podCommands: NodeCommand[] = [
  { use: 'pods', short: 'List pod sandboxes', action: list, flags: [...tableFlags, ...filterFlags] },
  { use: 'inspectp POD-ID...', short: 'Show the status of pod sandboxes', action: inspect, flags: objectFlags },
  { use: 'stopp POD-ID...', short: 'Stop pod sandboxes', action: stop },
  {
    use: 'rmp POD-ID...',
    short: 'Remove pod sandboxes',
    action: remove,
    flags: [bool('all', 'Remove all pod sandboxes', { short: 'a' }), bool('force', 'Stop them first', { short: 'f' })],
  },
];
