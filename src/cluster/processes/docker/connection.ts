// A Docker host as a node's machine, controlled through the local server (src/cli/bridge/docker/docker-hosts.ts).
//
// Invariant: the node process ends with the connection; its pods keep running, and the next process adopts them.

import type { Env } from '../../../base/env/env.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import type { HttpClientLink } from '../../../base/lib/http/http-link.ts';
import { remoteNode } from '../../../kubernetes/cri/wire/client.ts';
import { remoteControl } from '../../../kubernetes/cri/wire/docker-control.ts';
import { chunksOf, pipe } from '../../../kubernetes/cri/wire/processes.ts';
import { packFrames, unpackFrames } from '../../../nodes/network/frames.ts';
import { EthernetSwitch } from '../../../nodes/network/switch.ts';
import { macAddress } from '../../../nodes/v86/os.ts';
import { allNodes, type WorkerNode } from '../../config/config.ts';
import { advertiseAddress } from '../../config/pki.ts';
import type { ClusterPlan, LocalServer } from '../../config/plan.ts';
import type { Machine, MachineConfig } from '../node.ts';
import { openServerConnection } from '../server-connection.ts';
import { dockerMachine } from './machine.ts';

/** Connects to a host. Rejects if the server or the engine refuses. */
export async function connectDockerHost(
  server: LocalServer,
  opening: object,
): Promise<{ link: HttpClientLink; closed: Promise<Error> }> {
  const { link, closed } = await openServerConnection(server, 'docker');
  const { cluster } = server;
  const response = await link
    .fetch('http://docker/open', { method: 'POST', body: JSON.stringify({ ...opening, cluster }) })
    .catch(async () => Promise.reject(await closed));
  if (!response.ok) {
    // Closing the link would discard the unread body.
    const reason = await response.text();
    link.close();
    throw new Error(reason);
  }
  return { link, closed };
}

const openingOf = ({ engine }: WorkerNode, nodeName: string, { pki }: ClusterPlan) => ({
  engine,
  nodeName,
  ...advertiseAddress,
  ...pki?.apiServer,
});

const broadcastMac = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff];
const experimentalEtherType = [0x88, 0xb5];

const macBytes = (ip: string) =>
  macAddress(ip)
    .split(':')
    .map((part) => Number.parseInt(part, 16));

export async function openDockerMachine(env: Env, plan: ClusterPlan, node: MachineConfig): Promise<Machine> {
  if (!plan.localServer)
    throw new Error(
      'a Docker host needs the local server: start drydock --docker=..., and open the URL that it prints',
    );
  const { link, closed } = await connectDockerHost(plan.localServer, openingOf(node, env.name, plan));
  const fetch = (path: string, init: RequestInit) => link.fetch(`http://docker${path}`, init);
  const { readable, writable } = pipe();
  const toHost = writable.getWriter();
  const ethernet = new EthernetSwitch(env.network, {
    name: env.name,
    peers: allNodes(plan.config).map(({ name }) => name),
    // a full queue loses frames, as in a switch
    deliver: (frames) => {
      if ((toHost.desiredSize ?? 0) > 0) toHost.write(packFrames(frames)).catch(() => {});
    },
  });
  const { body } = await fetch('/ethernet', { method: 'POST', body: readable, duplex: 'half' } as RequestInit);
  const carry = async () => {
    for await (const batch of chunksOf(body as ReadableStream<Uint8Array>)) ethernet.send(unpackFrames(batch));
  };
  carry().catch(() => {}); // the link to the host broke
  // An empty broadcast frame announces this node to those that started before it.
  ethernet.send([Uint8Array.of(...broadcastMac, ...macBytes(node.ip), ...experimentalEtherType)]);
  return dockerMachine(env, plan, node, {
    control: remoteControl(fetch),
    ...remoteNode({ fetch, clock: new ScaledClock(), clusterClock: env.clock }),
    failed: closed,
    async stop() {
      ethernet.close();
      link.close();
    },
  });
}
