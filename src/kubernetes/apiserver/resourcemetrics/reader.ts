// Builds NodeMetrics and PodMetrics from kubelet stats. Upstream: metrics-server's pkg/api.
//
// Invariants: a node or pod is listed only if its metrics are complete. Pod metrics query only those pods' nodes.

import type { Node, Pod } from '../../api/generated/types.ts';
import { addQuantity, formatQuantity, type Quantity, quantityOf } from '../../api/quantity.ts';
import type { Selection } from '../endpoints/selection.ts';
import { UnstoredEntry } from '../endpoints/unstored-entry.ts';
import type { KubeObject } from '../object.ts';
import type { Core } from '../server/core.ts';
import type { Entry } from '../storage/entry.ts';
import { metricsGroup, metricsVersion, type Usage } from './resources.ts';
import type { Measured } from './summaries.ts';

/** Kubelets sample their containers at least this often. */
const window = '10s';

const cores = (nanos: number): Quantity => ({ nanos: BigInt(Math.round(nanos)), format: 'DecimalSI' });

const usageOf = ({ cpu, memory }: Measured): Usage => ({
  cpu: formatQuantity(cores(cpu.usageNanoCores ?? 0)),
  memory: formatQuantity(quantityOf(memory.workingSetBytes, 'BinarySI')),
});

export function sumOfUsage(containers: readonly { usage: Usage }[]): Usage {
  const sum = (name: keyof Usage) =>
    formatQuantity(containers.reduce<Quantity>((total, { usage }) => addQuantity(total, usage[name]), cores(0)));
  return { cpu: sum('cpu'), memory: sum('memory') };
}

function metricsObject(
  kind: string,
  { metadata }: Node | Pod,
  timestamp: string,
  rest: Record<string, unknown>,
): KubeObject {
  const { name, namespace, labels } = metadata;
  return {
    kind,
    apiVersion: `${metricsGroup}/${metricsVersion}`,
    metadata: {
      name,
      ...(namespace ? { namespace } : {}),
      creationTimestamp: timestamp,
      ...(labels ? { labels } : {}),
    },
    timestamp,
    window,
    ...rest,
  };
}

/** @param below narrows the key prefix: a namespace with a trailing slash */
async function selected<T extends Node | Pod>(
  core: Pick<Core, 'store'>,
  prefix: string,
  below: string,
  selection: Selection,
): Promise<T[]> {
  const all = await core.store.fresh(prefix);
  const entries = all?.list(`${prefix}${below}`) ?? [];
  return entries.filter((entry) => selection.matches(entry.object)).map((entry) => entry.object as unknown as T);
}

export async function nodeMetrics(core: Pick<Core, 'store' | 'summaries'>, selection: Selection): Promise<Entry[]> {
  const nodes = await selected<Node>(core, '/registry/minions/', '', selection);
  const found = await Promise.all(
    nodes.map(async (node) => {
      const measured = (await core.summaries.of(node.metadata.name))?.node;
      if (measured?.cpu.usageNanoCores === undefined) return [];
      return [new UnstoredEntry(metricsObject('NodeMetrics', node, measured.cpu.time, { usage: usageOf(measured) }))];
    }),
  );
  return found.flat();
}

export async function podMetrics(
  core: Pick<Core, 'store' | 'summaries'>,
  namespace: string,
  selection: Selection,
): Promise<Entry[]> {
  const pods = await selected<Pod>(core, '/registry/pods/', namespace === '' ? '' : `${namespace}/`, selection);
  const found = await Promise.all(
    pods.map(async (pod) => {
      if (!pod.spec.nodeName || pod.status?.phase !== 'Running') return [];
      const summary = await core.summaries.of(pod.spec.nodeName);
      const containers = summary?.pods.find(({ podRef }) => podRef.uid === pod.metadata.uid)?.containers ?? [];
      const [first] = containers;
      if (!first || containers.some(({ cpu }) => cpu.usageNanoCores === undefined)) return [];
      const usages = containers.map((container) => ({ name: container.name, usage: usageOf(container) }));
      return [new UnstoredEntry(metricsObject('PodMetrics', pod, first.cpu.time, { containers: usages }))];
    }),
  );
  return found.flat();
}
