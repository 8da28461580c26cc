// What a Docker host's node answers its pods itself: names at port 53 of its address, and the API server at the address where that is advertised, which leads
// nowhere else from there.
//
// Invariant: both are open while the node's agent is connected, and open again with the next one.

import type { Duplex } from '../../../lib/socket.ts';
import type { ContainerHost } from '../../hosted-container.ts';
import { asDuplex } from '../../v86/containers/process.ts';
import { acceptConnections, acceptStreams } from '../../v86/network/connections.ts';
import { openDatagrams } from '../../v86/network/datagrams.ts';
import type { AgentSession } from '../host/agent-session.ts';

/** Ports of the node. */
export type NodePorts = Pick<ContainerHost, 'signal' | 'listen' | 'accept'>;

export interface NodeServices {
  dns(ports: NodePorts): void;
  apiServer: {
    /** Where it is advertised: "172.18.0.1". */
    address: string;
    port: number;
    /** Takes one connection of a pod's. */
    take(connection: Duplex): void;
  };
}

export async function openNodeServices({ agent, ended }: AgentSession, services: NodeServices): Promise<void> {
  const over = new AbortController();
  void ended.then(() => over.abort());
  const { signal } = over;
  const { address, port, take } = services.apiServer;
  await agent.batch(['address', 'lo', `${address}/32`]);
  await acceptConnections(agent, ['host', address, 'port', String(port)], signal, take);
  services.dns({
    signal,
    listen: (each) => openDatagrams(agent, each, signal),
    accept: (each, taker) =>
      acceptStreams(agent, ['port', String(each)], signal, (stream, info) => taker(asDuplex(stream), info)),
  });
}
