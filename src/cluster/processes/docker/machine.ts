// The machine of a Docker node, with what its process runs besides the kubelet and kube-proxy. It is the same in the
// page and without a browser.

import type { Env } from '../../../base/env/env.ts';
import { fnv1a64 } from '../../../base/lib/encoding/checksum.ts';
import { managerName } from '../../../kubernetes/api/addon-state.ts';
import { kubeletPort } from '../../../kubernetes/apiserver/streams/kubelet.ts';
import { RestClient, storageLabel } from '../../../kubernetes/client/index.ts';
import type { KeyPairPem } from '../../../kubernetes/controllers/certificates/authority.ts';
import type { DockerControl } from '../../../kubernetes/cri/docker-control.ts';
import { apiServerUrl, type ClusterPlan, installerUser, tokenOf } from '../../config/plan.ts';
import { bindPrograms } from '../bind-programs.ts';
import { kubeletHttps } from '../kubelet-https.ts';
import type { Machine, MachineConfig } from '../node.ts';
import { AgentConnection } from './agent-connection.ts';
import { HostedRuntime } from './hosted-runtime.ts';
import { MachineFaults } from './machine-faults.ts';
import { startPortPublisher } from './port-publisher.ts';
import { startVolumeDriver } from './volume-driver.ts';

/** A node on an engine, reached directly or through the local server. */
export interface DockerParts extends Pick<Machine, 'runtime' | 'os' | 'kubelet' | 'failed' | 'stop'> {
  control: DockerControl;
  /** The cluster's CA, if the plan has none. */
  authority?: KeyPairPem;
}

/**
 * The same for all nodes of one engine. It differs between sandboxes, so that a copy neither changes nor removes the
 * original's data.
 */
const storageLocation = ({ config }: ClusterPlan, { engine }: MachineConfig) =>
  `docker-${fnv1a64(`${config.name} ${engine}`).toString(16)}`;

export function dockerMachine(env: Env, plan: ClusterPlan, node: MachineConfig, parts: DockerParts): Machine {
  const { control, authority, ...machine } = parts;
  const clientOf = (user: string, userAgent: string) =>
    new RestClient({
      fetch: (input, init) => env.network.fetch(input, init),
      server: apiServerUrl,
      token: tokenOf(plan, user),
      userAgent,
      clock: env.clock,
    });
  const publisherClients = {
    proxy: clientOf('system:kube-proxy', 'port-publisher'),
    node: clientOf(`system:node:${node.name}`, 'port-publisher'),
    addonManager: clientOf(installerUser, managerName),
  };
  const publisher = startPortPublisher(env, publisherClients, control, node.ip);
  const location = storageLocation(plan, node);
  const driverClients = {
    // The role disk-csi-driver is bound to this user.
    driver: clientOf('system:kube-controller-manager', 'docker-volume-driver'),
    node: clientOf(`system:node:${node.name}`, 'docker-volume-driver'),
  };
  const services = [publisher, startVolumeDriver(env, driverClients, control, { nodeName: node.name, location })];
  const faults = new MachineFaults(control);
  Object.assign(machine.os, { clock: faults.clock });
  const programs = bindPrograms(env, node.programs);
  const agent = new AgentConnection(control);
  const hosted = new HostedRuntime({ env, clock: faults.clock, programs }, machine.runtime, control, agent);
  void agent.listen(env.clock, kubeletPort, kubeletHttps(env, plan, node.ip, authority));
  return {
    ...machine,
    runtime: hosted.runtime,
    kind: 'docker',
    // Upstream's 1 s would delay a new Service and then its endpoints, although a sync here takes milliseconds.
    proxy: { minSyncPeriodMs: 100 },
    routes: { 'published-ports': async () => Response.json(await publisher.ports()) },
    kubelet: { ...machine.kubelet, nodeLabels: { ...node.labels, [storageLabel]: location } },
    setDockerFaults: (changed) => faults.set(changed),
    frozenSignal: () => faults.frozenSignal,
    powerOff: () => faults.powerOff(),
    async stop() {
      await Promise.all(services.map((service) => service.stop()));
      await hosted.stop();
      await faults.stop();
      await machine.stop();
    },
  };
}
