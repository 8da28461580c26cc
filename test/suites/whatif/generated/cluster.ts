// An ordinary simulated cluster that runs a generated application. It has every controller and default add-on,
// authorization, Events, leader election and a Raft log.

import { createMemoryDisks } from '../../../../src/base/env/simulated/memory-disk.ts';
import { memoryFiles } from '../../../../src/base/files/memory-files.ts';
import { type ClusterConfig, defaultClusterConfig, replicasOfEach } from '../../../../src/cluster/config/config.ts';
import { type SimulatedCluster, startSimulatedCluster } from '../../../../src/cluster/in-process/in-process-cluster.ts';
import { manifestText } from '../../../../src/experiments/whatif/testing/files.ts';
import { createKubeconfig, runKubectl } from '../../../../src/tools/kubectl/index.ts';
import { type Application, nodeCapacity } from './application.ts';
import { dedicatedTaint } from './workload.ts';

const bootMs = 20_000;
/** Enough for a StatefulSet's four pods to start in order, and for a CronJob to run. */
const deployMs = 250_000;

export interface Deployed {
  application: Application;
  cluster: SimulatedCluster;
  /** Rejects if it fails. The file app.yaml has the manifests. */
  kubectl(command: string): Promise<void>;
}

function configOf({ nodes }: Application): ClusterConfig {
  const workers = nodes.map(({ name, labels }) => ({ role: 'worker' as const, name, labels, capacity: nodeCapacity }));
  return { ...defaultClusterConfig, nodes: [{ role: 'control-plane' }, ...workers], controlPlane: replicasOfEach(1) };
}

/** The same application always ends up in the same state. The cluster stops after `work`. */
export async function withDeployed<T>(application: Application, work: (deployed: Deployed) => Promise<T>): Promise<T> {
  const host = {
    seed: application.seed,
    openDisk: createMemoryDisks().open,
    tracing: false,
    network: 'calls',
  } as const;
  const cluster = startSimulatedCluster(host, { config: configOf(application) });
  const { simulation, fetch } = cluster;
  const files = memoryFiles({ 'app.yaml': manifestText(application.objects) });

  async function kubectl(command: string): Promise<void> {
    let errors = '';
    const stderr = (text: string | Uint8Array) => {
      errors += text;
    };
    const io = { fetch, clock: simulation, config: createKubeconfig(), files, stdout: () => {}, stderr };
    if ((await runKubectl(command.split(' '), io)) !== 0) throw new Error(`kubectl ${command}: ${errors}`);
  }

  try {
    await simulation.run(bootMs);
    const { key, value, effect } = dedicatedTaint;
    for (const { name } of application.nodes.filter(({ isDedicated }) => isDedicated))
      await simulation.finish(kubectl(`taint node ${name} ${key}=${value}:${effect}`));
    await simulation.finish(kubectl('apply -f app.yaml --validate=false'));
    await simulation.fastForward(deployMs);
    return await work({ application, cluster, kubectl });
  } finally {
    await cluster.stop();
  }
}
