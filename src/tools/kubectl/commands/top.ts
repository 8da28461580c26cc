// kubectl top: resource usage of nodes and pods, from the metrics API.

import { CliError } from '../../../base/command/errors.ts';
import { bool, text } from '../../../base/command/flags.ts';
import { alignTabs, tableTabs } from '../../../base/command/tabwriter.ts';
import type { Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { addQuantity, type Quantity, quantityMilliValue, quantityValue } from '../../../kubernetes/api/quantity.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { allNamespacesFlag, fieldSelectorFlag, selectorFlag } from '../resource/builder.ts';

interface Usage {
  cpu: string;
  memory: string;
}
interface PodMetrics {
  metadata: { name: string; namespace: string };
  containers: { name: string; usage: Usage }[];
}
interface NodeMetrics {
  metadata: { name: string };
  usage: Usage;
}

async function metrics<T>({ kube, flags }: CommandContext, path: string): Promise<T> {
  const available = (await kube.discovery.groupVersions()).some((each) => each.startsWith('metrics.k8s.io/'));
  if (!available) throw new CliError('Metrics API not available');
  const query = {
    labelSelector: flags.string('selector'),
    fieldSelector: flags.has('field-selector') ? flags.string('field-selector') : '',
  };
  return await kube.client.json<T>(`/apis/metrics.k8s.io/v1beta1${path}`, { query });
}

const millicores = (cpu: string) => quantityMilliValue(cpu);
const mebibytes = (memory: string | Quantity) => Math.trunc(quantityValue(memory) / 1024 ** 2);
const usageCells = (cpu: string | Quantity, memory: string | Quantity) => [
  `${quantityMilliValue(cpu)}m`,
  `${mebibytes(memory)}Mi`,
];

/** Every cell ends with a tab, so that the last column is padded too. */
function formatTable(lines: string[]): string {
  const table = lines.map((line) => `${line}\t`).join('\n');
  return alignTabs(`${table}\n`, tableTabs);
}

function sortKeyOf(flags: CommandContext['flags']): string {
  const by = flags.string('sort-by');
  if (!['', 'cpu', 'memory'].includes(by)) throw new CliError('--sort-by accepts only cpu or memory');
  return by;
}

const unsupportedFlags = [
  bool('use-protocol-buffers', 'Request metrics as protocol buffers.', { default: 'true' }),
  bool('show-swap', 'Print swap usage.'),
];
const ignoredFlags = {
  'use-protocol-buffers': 'metrics are requested as JSON',
  'show-swap': 'swap usage is not measured',
};

const node: Command = {
  use: 'node [NAME | -l label]',
  aliases: ['nodes', 'no'],
  short: 'Display resource (CPU/memory) usage of nodes',
  arguments: 'name:nodes',
  flags: [
    selectorFlag,
    bool('no-headers', "Don't print headers."),
    bool('show-capacity', 'Print node resources based on Capacity instead of Allocatable.'),
    text('sort-by', 'Sort by cpu or memory.'),
    ...unsupportedFlags,
  ],
  ignoredFlags,
  async run(context) {
    const { kube, flags, args } = context;
    const key = sortKeyOf(flags);
    const found = args[0]
      ? [await metrics<NodeMetrics>(context, apiPath`/nodes/${args[0]}`)]
      : (await metrics<{ items: NodeMetrics[] }>(context, '/nodes')).items;
    if (found.length === 0) throw new CliError('metrics not available yet');
    const nodes = (await kube.client.json<{ items: Node[] }>('/api/v1/nodes')).items;
    found.sort((a, b) => {
      if (key === 'cpu') return millicores(b.usage.cpu) - millicores(a.usage.cpu);
      if (key === 'memory') return mebibytes(b.usage.memory) - mebibytes(a.usage.memory);
      return a.metadata.name < b.metadata.name ? -1 : 1;
    });

    const lines = flags.bool('no-headers') ? [] : ['NAME\tCPU(cores)\tCPU(%)\tMEMORY(bytes)\tMEMORY(%)'];
    for (const { metadata, usage } of found) {
      const status = nodes.find((each) => each.metadata.name === metadata.name)?.status;
      const available = (flags.bool('show-capacity') ? status?.capacity : status?.allocatable) as
        | { cpu?: string; memory?: string }
        | undefined;
      const share = (part: number, all: number) => (all > 0 ? `${Math.trunc((part / all) * 100)}%` : '<unknown>');
      const cpu = share(millicores(usage.cpu), millicores(available?.cpu ?? '0'));
      const memory = share(quantityValue(usage.memory), quantityValue(available?.memory ?? '0'));
      lines.push(`${metadata.name}\t${millicores(usage.cpu)}m\t${cpu}\t${mebibytes(usage.memory)}Mi\t${memory}`);
    }
    kube.out(formatTable(lines));
    return 0;
  },
};

const metricsDelayMs = 120_000;

/** Throws if there are pods whose metrics are overdue or not available yet. */
async function checkPods({ kube, flags }: CommandContext, path: string): Promise<void> {
  const query = { labelSelector: flags.string('selector'), fieldSelector: flags.string('field-selector') };
  const { items } = await kube.client.json<{ items: Pod[] }>(path, { query });
  for (const { metadata } of items) {
    const age = kube.io.clock.now() - Date.parse(metadata.creationTimestamp ?? '');
    if (age > metricsDelayMs) {
      const minutes = Math.floor(age / 60_000);
      const seconds = Math.floor(age / 1000) % 60;
      throw new CliError(
        `Metrics not available for pod ${metadata.namespace}/${metadata.name}, age: ${minutes}m${seconds}s`,
      );
    }
  }
  if (items.length > 0) throw new CliError('metrics not available yet');
}

const pod: Command = {
  use: 'pod [NAME | -l label]',
  aliases: ['pods', 'po'],
  short: 'Display resource (CPU/memory) usage of pods',
  arguments: 'name:pods',
  flags: [
    selectorFlag,
    fieldSelectorFlag,
    allNamespacesFlag,
    bool('containers', 'Print usage of containers within a pod.'),
    bool('no-headers', "Don't print headers."),
    bool('sum', 'Print the sum of the resource usage.'),
    text('sort-by', 'Sort by cpu or memory.'),
    ...unsupportedFlags,
  ],
  ignoredFlags,
  async run(context) {
    const { kube, flags, args } = context;
    const key = sortKeyOf(flags);
    const allNamespaces = flags.bool('all-namespaces');
    const base = allNamespaces ? '/pods' : apiPath`/namespaces/${kube.namespace}/pods`;
    const found = args[0]
      ? [await metrics<PodMetrics>(context, base + apiPath`/${args[0]}`)]
      : (await metrics<{ items: PodMetrics[] }>(context, base)).items;
    if (found.length === 0) {
      await checkPods(context, `/api/v1${base}`);
      kube.err(allNamespaces ? 'No resources found\n' : `No resources found in ${kube.namespace} namespace.\n`);
      return 0;
    }
    const total = (each: PodMetrics, name: 'cpu' | 'memory') =>
      each.containers.reduce((sum, container) => addQuantity(sum, container.usage[name]), addQuantity('0', '0'));
    const fullName = ({ metadata }: PodMetrics) => `${metadata.namespace}/${metadata.name}`;
    found.sort((a, b) => {
      if (key === 'cpu' || key === 'memory') {
        return quantityMilliValue(total(b, key)) - quantityMilliValue(total(a, key));
      }
      return fullName(a) < fullName(b) ? -1 : 1;
    });

    const byContainer = flags.bool('containers');
    const nameColumns = byContainer ? ['POD', 'NAME'] : ['NAME'];
    if (allNamespaces) nameColumns.unshift('NAMESPACE');
    const rows: string[][] = [];
    if (!flags.bool('no-headers')) rows.push([...nameColumns, 'CPU(cores)', 'MEMORY(bytes)']);
    for (const each of found) {
      const names = allNamespaces ? [each.metadata.namespace, each.metadata.name] : [each.metadata.name];
      if (byContainer) {
        for (const { name, usage } of each.containers) {
          rows.push([...names, name, ...usageCells(usage.cpu, usage.memory)]);
        }
      } else {
        rows.push([...names, ...usageCells(total(each, 'cpu'), total(each, 'memory'))]);
      }
    }
    if (flags.bool('sum')) {
      const blanks = nameColumns.map(() => '');
      const sum = (name: 'cpu' | 'memory') =>
        found.reduce((all, each) => addQuantity(all, total(each, name)), addQuantity('0', '0'));
      rows.push([...blanks, '________', '________']);
      rows.push([...blanks, ...usageCells(sum('cpu'), sum('memory'))]);
    }
    kube.out(formatTable(rows.map((cells) => cells.join('\t'))));
    return 0;
  },
};

export const command: Command = { use: 'top', short: 'Display resource (CPU/memory) usage', commands: [node, pod] };
