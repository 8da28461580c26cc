// Runs a lesson's scenario on a simulated cluster with hollow nodes: virtual time, one seed.

import { type ClusterConfig, defaultClusterConfig } from '../../cluster/config/config.ts';
import { type SimulatedCluster, startSimulatedCluster } from '../../cluster/in-process/in-process-cluster.ts';
import { createMemoryDisks, type MemoryDisks } from '../../env/simulated/memory-disk.ts';
import { type Check, isReady, lookAt } from '../check.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import type { Commands } from '../runner/play.ts';
import { commandsFor, terminalFor } from '../verify/commands.ts';
import type { Scenario } from '../verify/scenarios.ts';
import { runScenario } from '../verify/verify.ts';

/** The timeout of a scenario, in virtual ms. */
const longest = 60 * 60_000;

const sleep = (cluster: SimulatedCluster, milliseconds: number) =>
  new Promise<void>((resolve) => cluster.simulation.after(milliseconds, resolve));

async function nodesReady(cluster: SimulatedCluster): Promise<void> {
  const context = lookAt(cluster);
  for (;;) {
    const nodes = await context.list<Parameters<typeof isReady>[0]>('/api/v1/nodes').catch(() => []);
    if (nodes.length > 0 && nodes.length === cluster.processes().filter(({ role }) => role === 'node').length)
      if (nodes.every(isReady)) return;
    await sleep(cluster, 500);
  }
}

type Work = (cluster: SimulatedCluster, commands: Commands, wait: () => Promise<void>) => Promise<void>;

/** Enough for lessons that kill or disconnect no process. */
export const smallConfig: ClusterConfig = {
  ...defaultClusterConfig,
  controlPlane: { etcd: 1, apiServers: 1, controllerManagers: 1, schedulers: 1 },
};

interface Installed {
  disks: MemoryDisks;
  /** Cluster time at its end. */
  time: number;
}

const installed = new Map<ClusterConfig, Promise<Installed>>();

/** Bootstraps a cluster once, so that each scenario can start from a copy of its disks. */
async function install(config: ClusterConfig): Promise<Installed> {
  const disks = createMemoryDisks();
  const cluster = startSimulatedCluster({ config, openDisk: (process) => disks.open(process) });
  const { simulation } = cluster;
  try {
    await simulation.finish(nodesReady(cluster), longest);
    // until the add-ons are installed
    await simulation.run(30_000);
    // otherwise the next leaders would wait for these leases to expire
    for (const { name, role } of cluster.processes())
      if (role === 'kube-controller-manager' || role === 'kube-scheduler') cluster.faults.kill(name);
    const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases';
    await simulation.finish(cluster.fetch(leases, { method: 'DELETE' }), longest);
    return { disks, time: simulation.now() };
  } finally {
    await cluster.stop();
  }
}

/** A new cluster's disks, or a copy of those on which everything is installed. */
async function disksFor(config: ClusterConfig | undefined): Promise<{ disks: MemoryDisks; time?: number }> {
  if (!config) return { disks: createMemoryDisks() };
  const installing = installed.get(config) ?? install(config);
  installed.set(config, installing);
  const { disks, time } = await installing;
  return { disks: disks.copy(), time };
}

/** Runs `work` on its own cluster with ready nodes: a new one, or a copy of one bootstrapped with `before`. */
export async function onSimulatedCluster(
  seed: number,
  work: Work,
  before?: ClusterConfig,
  config = before,
): Promise<void> {
  const { disks, time } = await disksFor(before);
  const cluster = startSimulatedCluster({
    ...(config ? { config } : {}),
    openDisk: (process) => disks.open(process),
    simulation: { seed, ...(time === undefined ? {} : { start: time }) },
  });
  try {
    await cluster.simulation.finish(nodesReady(cluster), longest);
    // until leaders are elected
    if (before) await cluster.simulation.run(5000);
    await cluster.simulation.finish(
      work(cluster, commandsFor(terminalFor(cluster, cluster.simulation)), () => sleep(cluster, 500)),
      longest,
    );
  } finally {
    await cluster.stop();
  }
}

const stops = ({ text }: LessonFile) => /^(kill|cut) /m.test(text);

/** Runs a scenario on its own cluster; with `quickly`, on a copy of a bootstrapped one. */
export const simulateScenario = (
  loaded: { lesson: Lesson; checks: Record<string, Check> },
  scenario: Scenario,
  seed: number,
  quickly = false,
): Promise<void> => {
  const { start, solution, ways, wrong } = loaded.lesson;
  const kind = [...start, ...solution, ...ways, ...wrong].some(stops) ? defaultClusterConfig : smallConfig;
  const own = loaded.lesson.cluster;
  return onSimulatedCluster(
    seed,
    (cluster, commands, wait) => runScenario(loaded, scenario, cluster, { commands, wait }),
    quickly && !own ? kind : undefined,
    own,
  );
};
