// A Docker node of a headless cluster.
// Invariant: a node that has stopped creates nothing more on its engine. Its pods keep running.

import { connect } from 'node:net';
import type { Env } from '../../../base/env/env.ts';
import { realClock } from '../../../base/env/scaled-clock.ts';
import type { Duplex as Connection } from '../../../base/lib/socket.ts';
import { allNodes } from '../../../cluster/config/config.ts';
import { type ClusterPlan, tokenOf } from '../../../cluster/config/plan.ts';
import { dockerMachine } from '../../../cluster/processes/docker/machine.ts';
import type { Machine, MachineConfig } from '../../../cluster/processes/node.ts';
import { onKill, type ProcessHost } from '../../../cluster/processes/process.ts';
import { defaults } from '../../../kubernetes/apiserver/config.ts';
import type { KeyPairPem } from '../../../kubernetes/controllers/certificates/authority.ts';
import { inputOf } from '../../../nodes/docker/client/streams.ts';
import { createDockerNode } from '../../../nodes/docker/index.ts';
import type { DockerSettings } from '../../../nodes/docker/settings.ts';
import { EthernetSwitch } from '../../../nodes/network/switch.ts';
import { findLogin } from './engine/logins.ts';
import { serveNodeDns } from './node-dns.ts';

export interface DockerNodeOptions {
  socketPath: string;
  /** If set, the node serves DNS itself and needs no add-on. Otherwise it is configured like a node of the page. */
  podCidr: string | undefined;
  settings: DockerSettings | undefined;
  /** Where this process serves the API over TLS. */
  gateway: { host: string; port: number };
  /** The cluster's CA. */
  authority: KeyPairPem;
  /** Called before each command is sent to the engine. */
  log: (command: string) => void;
  /** The ID of a persistent cluster, or else empty. */
  cluster: string;
}

/** Rejects if the engine is unreachable, or holds this node for another cluster. */
export async function openLocalDockerMachine(
  env: Env,
  plan: ClusterPlan,
  config: MachineConfig,
  host: ProcessHost,
  { socketPath, podCidr, settings, gateway, authority, log, cluster }: DockerNodeOptions,
): Promise<Machine> {
  const peers = allNodes(plan.config).flatMap(({ name, runtime }) => (runtime === 'docker' ? [name] : []));
  const ethernet =
    podCidr && peers.length === 1
      ? undefined
      : new EthernetSwitch(env.network, { name: env.name, peers, deliver: (frames) => node.receiveFrames(frames) });
  let hasStopped = false;
  const node = createDockerNode(realClock, {
    socketPath,
    nodeName: env.name,
    services: {
      dns: podCidr ? (ports) => serveNodeDns(env, ports, tokenOf(plan, 'system:kube-controller-manager')) : undefined,
      apiServer: {
        address: defaults.advertiseAddress,
        port: defaults.advertisePort,
        take: (connection) => joinGateway(connection, gateway),
      },
    },
    cluster,
    settings: { ...settings, findLogin },
    log(command) {
      if (hasStopped) throw new Error(`node ${env.name} has stopped`);
      log(command);
    },
    ...(ethernet && { onFrames: (frames) => ethernet.send(frames) }),
  });
  await node.claim();
  onKill(host, () => node.close());
  const machine = dockerMachine(env, plan, config, {
    runtime: node.runtime,
    os: node.os,
    control: node.control,
    authority,
    async stop() {
      ethernet?.close();
      node.close();
      hasStopped = true;
      await node.creationsSettled();
    },
  });
  if (!podCidr) return machine;
  return {
    ...machine,
    kubelet: { ...machine.kubelet, podCidr, clusterDns: [config.ip] },
    proxy: { configured: false, serviceCidr: defaults.serviceCidr },
  };
}

/**
 * Pipes both directions until one side closes. TLS runs between the pod and the gateway. Node's Duplex.toWeb would
 * crash the process if both sides close at once.
 */
export function joinGateway({ readable, writable }: Connection, { host, port }: { host: string; port: number }): void {
  const socket = connect(port, host).on('error', () => {});
  readable.pipeTo(inputOf(socket)).catch(() => {});
  const writer = writable.getWriter();
  const respond = async () => {
    for await (const bytes of socket) await writer.write(bytes);
  };
  respond()
    .then(
      () => writer.close(),
      () => writer.abort(),
    )
    .catch(() => {}); // the pod has gone
}
