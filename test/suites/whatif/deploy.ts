// Starts the Linux cluster with two racks, and deploys applications in it.

import { readFileSync } from 'node:fs';
import { racksConfig } from '../../../src/cluster/config/config.ts';
import type { Node, Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { isReady } from '../../../src/kubernetes/api/helpers/readiness.ts';
import { type AddonCluster, startAddonCluster } from '../../integration/support/index.ts';
import { listPods, listWorkloads, podsOf, rolledOut } from './objects.ts';
import type { Cell } from './trials.ts';

const timeoutMs = 5 * 60_000;
/** Time for kube-proxy to write the rules for the last endpoint. */
const settleMs = 5000;

export async function startWith(applications: Pick<Cell, 'application' | 'avoid'>[]): Promise<AddonCluster> {
  const cluster = await startAddonCluster({ addons: [], nodes: 'linux', config: racksConfig() });
  const allPodsReady = async () => (await cluster.get<{ items: Pod[] }>('/api/v1/pods')).items.every(isReady);
  await cluster.eventually(allPodsReady, timeoutMs);

  for (const { application, avoid = [] } of applications) {
    for (const node of avoid) await cluster.ok(`kubectl cordon ${node}`);
    if (avoid.length > 0) await cluster.eventually(() => hasCordonTaints(cluster, avoid.length));
    await cluster.apply(readFileSync(new URL(`applications/${application}.yaml`, import.meta.url), 'utf8'));
    await cluster.eventually(() => isScheduled(cluster), timeoutMs);
    for (const node of avoid) await cluster.ok(`kubectl uncordon ${node}`);
    await cluster.eventually(() => hasCordonTaints(cluster, 0));
  }

  await cluster.eventually(async () => (await listWorkloads(cluster)).every(rolledOut), timeoutMs);
  await cluster.sleep(settleMs);
  return cluster;
}

/** Topology spreading reads the taint, which follows `spec.unschedulable` after a moment. */
async function hasCordonTaints(cluster: AddonCluster, count: number): Promise<boolean> {
  const { items } = await cluster.get<{ items: Node[] }>('/api/v1/nodes');
  return items.filter(({ spec }) => spec?.taints?.length).length === count;
}

async function isScheduled(cluster: AddonCluster): Promise<boolean> {
  const workloads = await listWorkloads(cluster);
  const pods = await listPods(cluster);
  return workloads.every(({ name, desired }) => {
    const scheduled = podsOf(name, pods).filter(({ spec }) => spec?.nodeName);
    return desired > 0 && scheduled.length === desired;
  });
}
