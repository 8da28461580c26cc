// The cluster that `drydock doctor` tests if `drydock up` has none running. Its objects are in memory.
//
// Invariant: its node names, subnets and label are no other cluster's, so it changes nothing of a stopped one.

import { realClock as clock } from '../../../../base/env/scaled-clock.ts';
import { defaultClusterConfig, type NodeConfig } from '../../../../cluster/config/config.ts';
import { DockerClient } from '../../../../nodes/docker/client/client.ts';
import { deniesPrivilegedPorts } from '../../../../nodes/docker/network/privileged-ports.ts';
import type { BundledImages } from '../../../../nodes/docker/settings.ts';
import { type Headless, startHeadless } from '../../headless/headless.ts';
import { loopback } from '../../site/tab-proxy.ts';
import { takeInventory } from '../../up/inventory.ts';
import { type Obstacle, waitForNodes } from '../../up/readiness.ts';
import { removeFromEngine } from '../../up/remove.ts';
import { waitForDefaultObjects } from '../default-objects.ts';
import { openDockerLog } from '../docker-log.ts';
import { lockEngine } from '../engine/lock.ts';
import type { CheckResult } from './results.ts';
import { runSelfTest } from './self-test.ts';

const clusterId = 'doctor';
const nodeNames = ['doctor-1', 'doctor-2'];
const nodeTimeoutMs = 180_000;

const workers = nodeNames.map(
  (name, i): NodeConfig => ({ role: 'worker', runtime: 'docker', engine: '', name, podCidr: `10.244.${251 + i}.0/24` }),
);

export interface TemporaryClusterOptions {
  socketPath: string;
  bundledImages: BundledImages | undefined;
  /** The audit log's file. */
  log: string;
  signal: AbortSignal;
  /** Called before the cluster is removed. `obstacles` are what kept its nodes from becoming Ready. */
  onFindings(findings: { obstacles: Obstacle[]; results: CheckResult[]; arePortsDenied?: boolean }): void;
}

/** Rejects if the cluster cannot be started or removed. First removes what a killed run has left. */
export async function testTemporaryCluster(options: TemporaryClusterOptions): Promise<void> {
  const { socketPath, bundledImages, log, signal, onFindings } = options;
  const docker = loggingClient(socketPath, log);
  // The cluster's own lock does not cover the removals.
  const lock = await lockEngine(socketPath, clusterId).catch((cause) => {
    throw new Error('another "drydock doctor" is using the engine: wait for it to end', { cause });
  });
  let api: Headless | undefined;
  try {
    await remove(docker);
    api = await startCluster(options);
    const wait = { api, docker, nodeNames, clock, signal };
    const obstacles = await waitForNodes(wait, nodeTimeoutMs);
    if (obstacles.length > 0) return onFindings({ obstacles, results: [] });
    await waitForDefaultObjects(api, clock, signal);
    const results = await runSelfTest({ ...wait, isNew: true, bundledImages });
    onFindings({ obstacles, results, arePortsDenied: await deniesPrivilegedPorts(docker, nodeNames[0]!) });
  } finally {
    await api?.stop();
    await remove(docker).finally(() => lock.release());
  }
}

/** Removes what a killed run has left, since no prune does. Does nothing while another run uses the engine. */
export async function removeTemporaryCluster(socketPath: string, log: string): Promise<void> {
  const lock = await lockEngine(socketPath, clusterId).catch(() => undefined);
  if (lock) await remove(loggingClient(socketPath, log)).finally(() => lock.release());
}

const loggingClient = (socketPath: string, log: string) =>
  new DockerClient(socketPath, openDockerLog(log, clock)(clusterId));

async function remove(docker: DockerClient): Promise<void> {
  const found = await takeInventory(docker, [clusterId], (id) => id);
  if (found.clusters.length > 0) await removeFromEngine(docker, found, true);
}

const startCluster = ({ socketPath, bundledImages, log }: TemporaryClusterOptions) =>
  startHeadless({
    port: 0,
    bindAddress: loopback,
    kubeconfigOut: undefined,
    tokenAuthFile: undefined,
    etcdServers: [],
    dataDir: undefined,
    hollowNodes: 0,
    controllers: true,
    authorizationMode: 'RBAC',
    docker: { sockets: [socketPath], nodes: workers.length, settings: { publish: {}, bundledImages }, log },
    viewed: {
      config: { ...defaultClusterConfig, nodes: [{ role: 'control-plane' }, ...workers] },
      clusterId,
      clock: {},
      onRequest() {},
    },
  });
