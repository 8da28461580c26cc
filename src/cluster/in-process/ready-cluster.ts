// Runs work on a throwaway simulated cluster once its nodes are ready: hollow nodes, virtual time, one seed.

import { createMemoryDisks, type MemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import type { Node } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import type { ClusterConfig } from '../config/config.ts';
import { type SimulatedCluster, startSimulatedCluster } from './in-process-cluster.ts';

/** In virtual ms. */
const timeout = 60 * 60_000;
const pollMs = 500;
const addonInstallationMs = 30_000;
const leaderElectionMs = 5000;

async function listNodes(cluster: SimulatedCluster): Promise<Node[]> {
  const response = await cluster.fetch('/api/v1/nodes');
  return response.ok ? ((await response.json()) as { items: Node[] }).items : [];
}

async function nodesReady(cluster: SimulatedCluster): Promise<void> {
  for (;;) {
    if (cluster.config.kubeadm?.bare && cluster.processes().every(({ state }) => state !== 'starting')) return;
    // The API server may still be starting.
    const nodes = await listNodes(cluster).catch(() => []);
    const expected = cluster.processes().filter(({ role }) => role === 'node').length;
    if (nodes.length > 0 && nodes.length === expected && nodes.every(isReady)) return;
    await new Promise<void>((resolve) => cluster.simulation.after(pollMs, resolve));
  }
}

interface Bootstrapped {
  disks: MemoryDisks;
  /** Cluster time at its end. */
  time: number;
}

const bootstrapped = new Map<ClusterConfig, Promise<Bootstrapped>>();

/** Bootstraps a cluster once, so that each run can start from a copy of its disks. */
async function bootstrap(config: ClusterConfig): Promise<Bootstrapped> {
  const disks = createMemoryDisks();
  const cluster = startSimulatedCluster({ openDisk: disks.open }, { config });
  const { simulation } = cluster;
  try {
    await simulation.finish(nodesReady(cluster), timeout);
    await simulation.run(addonInstallationMs);
    // Deletes the Leases, or the next leaders would wait for them to expire.
    for (const { name, role } of cluster.processes())
      if (role === 'kube-controller-manager' || role === 'kube-scheduler') cluster.faults.kill(name);
    const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases';
    await simulation.finish(cluster.fetch(leases, { method: 'DELETE' }), timeout);
    return { disks, time: simulation.now() };
  } finally {
    await cluster.stop();
  }
}

/** Empty disks, or a copy of those of a cluster that was bootstrapped with `config`. */
async function disksFor(config: ClusterConfig | undefined): Promise<{ disks: MemoryDisks; time?: number }> {
  if (!config) return { disks: createMemoryDisks() };
  const bootstrapping = bootstrapped.get(config) ?? bootstrap(config);
  bootstrapped.set(config, bootstrapping);
  const { disks, time } = await bootstrapping;
  return { disks: disks.copy(), time };
}

/** Runs `work` on its own cluster with ready nodes: a new one, or a copy of one bootstrapped with `before`. */
export async function onReadyCluster(
  seed: number,
  work: (cluster: SimulatedCluster) => Promise<void>,
  before?: ClusterConfig,
  config = before,
): Promise<void> {
  const { disks, time } = await disksFor(before);
  const cluster = startSimulatedCluster({ seed, openDisk: disks.open }, { config, state: { time } });
  try {
    await cluster.simulation.finish(nodesReady(cluster), timeout);
    if (before) await cluster.simulation.run(leaderElectionMs);
    await cluster.simulation.finish(work(cluster), timeout);
  } finally {
    await cluster.stop();
  }
}
