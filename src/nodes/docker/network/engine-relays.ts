// Serves a registry on the loopback of the engine's own network namespace, from which the engine pushes and pulls. If
// the engine is in a virtual machine, that port is free even though the computer's is taken, as 5000 is on a Mac.

import type { Duplex } from '../../../base/lib/socket.ts';
import type { ServicePortRequest } from '../../../kubernetes/cri/docker-control.ts';
import { dial } from '../../v86/containers/process.ts';
import { acceptConnections } from '../../v86/network/connections.ts';
import type { NodeContainer } from '../host/node-container.ts';

interface Relay {
  node: NodeContainer;
  request: ServicePortRequest;
  listener: AbortController;
}

const isSame = (a: ServicePortRequest, b: ServicePortRequest) =>
  a.protocol === b.protocol && a.ip === b.ip && a.port === b.port;

export class EngineRelays {
  private readonly relays = new Set<Relay>();

  has(request: ServicePortRequest): boolean {
    return [...this.relays].some((relay) => isSame(relay.request, request));
  }

  /** Closes the relays that go through another node or session, or are no longer requested. */
  retain(node: NodeContainer, requests: readonly ServicePortRequest[]): void {
    for (const relay of this.relays) {
      if (relay.node === node && requests.some((request) => isSame(relay.request, request))) continue;
      relay.listener.abort();
      this.relays.delete(relay);
    }
  }

  /** Does nothing if the port is taken there too, as it is if the engine runs directly on the computer. */
  async open(node: NodeContainer, request: ServicePortRequest): Promise<void> {
    const listener = new AbortController();
    const where = ['host', '127.0.0.1', 'port', String(request.port), 'netns', `/proc/${node.hostPid}/ns/net`];
    await acceptConnections(node.agent, where, listener.signal, (client) => void relay(node, request, client)).then(
      () => this.relays.add({ node, request, listener }),
      () => {},
    );
  }
}

async function relay({ agent }: NodeContainer, { ip, port }: ServicePortRequest, client: Duplex): Promise<void> {
  const server = await dial(agent, ip, port).catch(() => undefined);
  await Promise.allSettled(
    server
      ? [client.readable.pipeTo(server.writable), server.readable.pipeTo(client.writable)]
      : [client.writable.abort(), client.readable.cancel()],
  );
}
