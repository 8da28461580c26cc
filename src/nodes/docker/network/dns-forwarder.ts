// Gives pods the engine's DNS server, which knows the containers on the node's Docker network and forwards other
// queries to the host's resolvers. It listens only on the loopback of the node's container, so port 53 of the node
// relays to it.

import type { Duplex } from '../../../base/lib/socket.ts';
import type { ContainerHost, Datagram, DatagramPort } from '../../../kubernetes/cri/hosted-container.ts';

export const embeddedDns = '127.0.0.11';
export const dnsPort = 53;
const anyPort = 0;
const headerBytes = 12;
/** A query's ID has 16 bits. */
const idCount = 2 ** 16;

/** Resolves once both ports are open. */
export async function forwardDns(node: Pick<ContainerHost, 'listen' | 'accept' | 'dial'>): Promise<void> {
  relayDatagrams(await node.listen(dnsPort), await node.listen(anyPort));
  await node.accept(dnsPort, (client) => {
    node.dial(embeddedDns, dnsPort).then(
      (server) => relayConnection(client, server),
      () => client.writable.abort().catch(() => {}),
    );
  });
}

/** All clients share one upstream port, so their queries get new IDs. An unanswered one stays until its ID is reused. */
function relayDatagrams(clients: DatagramPort, upstream: DatagramPort): void {
  const pending = new Map<number, { address: string; port: number; id: number }>();
  let nextId = 0;
  void forEachMessage(clients, ({ address, port, payload }, header) => {
    const id = nextId++ % idCount;
    pending.set(id, { address, port, id: header.getUint16(0) });
    header.setUint16(0, id);
    upstream.send({ address: embeddedDns, port: dnsPort, payload });
  });
  void forEachMessage(upstream, ({ address, payload }, header) => {
    const id = header.getUint16(0);
    const client = pending.get(id);
    if (!client || address !== embeddedDns) return;
    pending.delete(id);
    header.setUint16(0, client.id);
    clients.send({ address: client.address, port: client.port, payload });
  });
}

async function forEachMessage(port: DatagramPort, take: (datagram: Datagram, header: DataView) => void): Promise<void> {
  for await (const datagram of port.received) {
    const { buffer, byteOffset, length } = datagram.payload;
    if (length >= headerBytes) take(datagram, new DataView(buffer, byteOffset, headerBytes));
  }
}

/** Either side may reset the connection. */
function relayConnection(client: Duplex, server: Duplex): void {
  client.readable.pipeTo(server.writable).catch(() => {});
  server.readable.pipeTo(client.writable).catch(() => {});
}
