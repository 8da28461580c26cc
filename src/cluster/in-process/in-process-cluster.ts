// The usual parts of a cluster whose processes all run in this thread. They are the ones that the page's workers run,
// on hollow nodes.

import { withCrypto } from '../../base/env/crypto.ts';
import type { Simulation } from '../../base/env/simulated/simulation.ts';
import { type AssembledCluster, type Assembly, assembleCluster } from '../assembly/assemble.ts';
import { defaultClusterConfig } from '../config/config.ts';
import { makePki } from '../config/pki.ts';
import { etcdProcess } from '../processes/etcd.ts';
import { apiServerProcess } from '../processes/kube-apiserver.ts';
import { controllerManagerProcess, tightLimits } from '../processes/kube-controller-manager.ts';
import { schedulerProcess } from '../processes/kube-scheduler.ts';
import { hollowMachine, nodeProcess } from '../processes/node.ts';
import type { StartProcess } from '../processes/process.ts';
import { type SimulatedHost, type SimulatedHostOptions, simulatedHost } from './simulated-host.ts';
import type { ThreadHost } from './thread-host.ts';

export type InProcessCluster<H extends ThreadHost = ThreadHost> = AssembledCluster<StartProcess, H>;
export type SimulatedCluster = InProcessCluster<SimulatedHost> & { simulation: Simulation };

type Parts<H extends ThreadHost> = Partial<Omit<Assembly<StartProcess, H>, 'pki'>>;

/** Starts every process. `parts` replace the usual ones. */
export function startInProcessCluster<H extends ThreadHost>(
  parts: Parts<H> & Pick<Assembly<StartProcess, H>, 'host'>,
): InProcessCluster<H> {
  const { config = defaultClusterConfig, components } = parts;
  const needsPki = config.kubeadm && !parts.plan?.pki;
  const now = () => cluster.clock.now();
  const cluster: InProcessCluster<H> = assembleCluster<StartProcess, H>({
    store: { member: etcdProcess() },
    nodes: nodeProcess(async (env, plan, node) => hollowMachine(env, plan, node)),
    ...parts,
    config,
    components: {
      'kube-apiserver': apiServerProcess(),
      'kube-controller-manager': controllerManagerProcess(tightLimits),
      'kube-scheduler': schedulerProcess(),
      ...components,
    },
    // A kubeadm-style cluster cannot do without certificates. They are dated by the host's clock.
    pki: needsPki ? Promise.resolve().then(() => withCrypto(() => makePki(config, now()))) : undefined,
  });
  cluster.boot();
  return cluster;
}

/** Starts a cluster in virtual time, which advances only while `cluster.simulation` is run. */
export function startSimulatedCluster(
  host: SimulatedHostOptions,
  parts: Omit<Parts<SimulatedHost>, 'host'> = {},
): SimulatedCluster {
  const cluster = startInProcessCluster({ ...parts, host: simulatedHost(host) });
  return {
    ...cluster,
    get config() {
      return cluster.config;
    },
    simulation: cluster.host.simulation,
  };
}
