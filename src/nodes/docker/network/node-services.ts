// Services that a Docker host's node provides to its pods: DNS on port 53, and the API server at its advertised
// address, which is otherwise unreachable from there.
// Invariant: both listen while the agent is connected, and are reopened for each new session.

import type { Duplex } from '../../../base/lib/socket.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { acceptConnections } from '../../v86/network/connections.ts';
import { containerSockets } from '../../v86/network/container-sockets.ts';
import { openDatagrams } from '../../v86/network/datagrams.ts';
import type { AgentSession } from '../host/agent-session.ts';
import { answerComputerNames, type ComputerLookup, computerAddress } from './computer-names.ts';
import { dnsPort, forwardDns } from './dns-forwarder.ts';

/** Ports of the node. */
export type NodePorts = Pick<ContainerHost, 'signal' | 'listen' | 'accept'>;

export interface NodeServices {
  /** Serves port 53. By default, the node forwards queries to the engine's DNS server. */
  dns?: ((ports: NodePorts) => void) | undefined;
  apiServer: {
    /** Where it is advertised: "172.18.0.1". */
    address: string;
    port: number;
    /** Handles a connection from a pod. */
    take(connection: Duplex): void;
  };
}

export async function openNodeServices(
  { agent, ended }: AgentSession,
  services: NodeServices,
  lookup: ComputerLookup,
): Promise<void> {
  const controller = new AbortController();
  void ended.then(() => controller.abort());
  const { signal } = controller;
  const { address, port, take } = services.apiServer;
  await agent.batch(['address', 'lo', `${address}/32`]);
  await acceptConnections(agent, ['host', address, 'port', String(port)], signal, take);
  const computer = computerAddress(lookup, (until) => openDatagrams(agent, 0, until));
  const ports = {
    signal,
    async listen(each: number) {
      const opened = await openDatagrams(agent, each, signal);
      return each === dnsPort ? answerComputerNames(opened, computer) : opened;
    },
    ...containerSockets(agent, [], signal),
  };
  if (services.dns) services.dns(ports);
  else await forwardDns(ports);
}
