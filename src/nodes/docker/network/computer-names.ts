// Answers DNS queries for the names that minikube, k3d and Docker Desktop give the user's computer.

import { decode, encode, type Packet, RECURSION_AVAILABLE, RECURSION_DESIRED } from '@dnsquery/dns-packet';
import { type Clock, timeoutSignal } from '../../../base/env/clock.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { Datagram, DatagramPort } from '../../../kubernetes/cri/hosted-container.ts';
import type { DockerClient } from '../client/client.ts';
import { gatewayOf } from '../host/node-requests.ts';
import { dnsPort, embeddedDns } from './dns-forwarder.ts';

const dockerName = 'host.docker.internal';
const computerNames = [dockerName, 'host.k3d.internal', 'host.minikube.internal'];
const ttlSeconds = 30;
/** An engine that knows the name answers by itself. Another asks the host's resolvers, which may be unreachable. */
const lookupTimeoutMs = 1000;

/** Answers the queries for these names that arrive at a server's port, and leaves the server the other datagrams. */
export function answerComputerNames(port: DatagramPort, address: () => Promise<string>): DatagramPort {
  async function answer(query: Datagram, { id, questions = [] }: Packet): Promise<void> {
    const data = await address();
    const answers = questions
      .filter(({ type }) => type === 'A')
      .map(({ name }) => ({ name, type: 'A' as const, ttl: ttlSeconds, data }));
    const flags = RECURSION_DESIRED | RECURSION_AVAILABLE;
    port.send({ ...query, payload: encode({ type: 'response', id, flags, questions, answers }) });
  }
  async function* others() {
    for await (const datagram of port.received) {
      const packet = attempt(() => decode(datagram.payload));
      const name = packet?.type === 'query' ? packet.questions?.[0]?.name : undefined;
      if (!packet || !computerNames.includes(name?.toLowerCase() ?? '')) yield datagram;
      else answer(datagram, packet).catch(() => {}); // the client repeats its query
    }
  }
  return { received: others(), send: (datagram) => port.send(datagram) };
}

export interface ComputerLookup {
  docker: DockerClient;
  clock: Clock;
  podCidr: string;
}

/** Opens any port in the node's container, until `signal` aborts. */
type Listen = (signal: AbortSignal) => Promise<DatagramPort>;

/** Returns a function that finds the computer's address, at most once per TTL. */
export function computerAddress(lookup: ComputerLookup, listen: Listen): () => Promise<string> {
  let cached: { address: Promise<string>; expiresAt: number } | undefined;
  return () => {
    const now = lookup.clock.now();
    if (!cached || cached.expiresAt <= now)
      cached = { address: findComputer(lookup, listen), expiresAt: now + ttlSeconds * 1000 };
    return cached.address;
  };
}

/**
 * An engine in a virtual machine has a name for the computer. Any other runs on it, so the computer is the gateway of
 * the default bridge, which every node reaches through its own uplink.
 */
async function findComputer({ docker, clock, podCidr }: ComputerLookup, listen: Listen): Promise<string> {
  const { signal } = timeoutSignal(clock, lookupTimeoutMs);
  const known = await askEngine(await listen(signal)).catch(() => undefined);
  if (known) return known;
  const bridge = await docker
    .json<{ IPAM: { Config: { Subnet: string; Gateway?: string }[] | null } }>('GET', '/networks/bridge')
    .catch(() => undefined); // the engine may have been started without one
  const range = bridge?.IPAM.Config?.find(({ Subnet }) => !Subnet.includes(':'));
  return range?.Gateway ?? gatewayOf(range?.Subnet ?? podCidr);
}

async function askEngine(port: DatagramPort): Promise<string | undefined> {
  const questions = [{ name: dockerName, type: 'A' as const }];
  port.send({
    address: embeddedDns,
    port: dnsPort,
    payload: encode({ type: 'query', id: 1, flags: RECURSION_DESIRED, questions }),
  });
  for await (const { address, payload } of port.received) {
    if (address !== embeddedDns) continue;
    const addresses = (decode(payload).answers ?? []).flatMap((each) => (each.type === 'A' ? [String(each.data)] : []));
    // Developers often map the name to the loopback in their hosts file.
    return addresses.find((each) => !each.startsWith('127.'));
  }
  return undefined;
}
