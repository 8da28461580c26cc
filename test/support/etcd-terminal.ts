// The shell on a simulated etcd without Kubernetes, whose revisions change only by the test's own writes.

import type { Cluster, Faults } from '../../src/cluster/cluster.ts';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import { startCluster } from '../../src/kubernetes/etcd/testing/cluster.ts';
import { openTerminal } from '../integration/support/terminal.ts';
import { virtualTime } from '../integration/support/time.ts';

export async function startEtcdTerminal(count: number) {
  const etcd = await startCluster({ count });
  const cluster: Partial<Cluster> = {
    config: defaultClusterConfig,
    faults: { cuts: [] } as Partial<Faults> as Faults,
    processes: () => etcd.names.map((name) => ({ name, role: 'etcd', state: 'running' })),
    fetchEtcd: (member, path, init) => etcd.env.network.fetch(`http://${member}:2379${path}`, init),
  };
  const { clock, run } = await virtualTime(etcd.simulation);
  const terminal = openTerminal(cluster as Cluster, clock);
  return { etcd, files: terminal.files, sh: (script: string) => run(terminal.run(script), true) };
}
