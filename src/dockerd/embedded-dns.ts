// The DNS server that a container on a user-defined network has at 127.0.0.11.

import { decode, encode, RECURSION_AVAILABLE, RECURSION_DESIRED } from '@dnsquery/dns-packet';
import { openDatagrams } from '../cri/v86/network/datagrams.ts';
import type { Env } from '../env/env.ts';
import { randomInt } from '../env/random.ts';
import type { Agent } from '../machine/agent.ts';
import { type ContainerRecord, endpointOf, isPredefined, shortId } from './api.ts';

/** Must be assigned to lo: the socket is bound to all addresses, and would otherwise reply from 127.0.0.1. */
export const resolverAddress = '127.0.0.11';
const dnsPort = 53;
const nxdomain = 3;
const ttlSeconds = 600;

/** A container is known by its name, short ID, hostname and aliases, each optionally followed by the network. */
function hasName(record: ContainerRecord, aliases: string[], network: string, name: string): boolean {
  const matches = (candidate: string) => candidate.toLowerCase() === name.toLowerCase();
  const names = [record.name, shortId(record.status.id), record.hostname, ...aliases];
  return names.some((each) => each && (matches(each) || matches(`${each}.${network}`)));
}

/** The running containers with that name, on the first of the client's networks that has any. */
function addressesByName(name: string, client: ContainerRecord, all: ContainerRecord[]): string[] {
  for (const network of Object.keys(client.networks).filter((each) => !isPredefined(each))) {
    const found: string[] = [];
    for (const record of all) {
      const endpoint = endpointOf(record, network);
      if (record.status.state !== 'running' || !endpoint?.ip) continue;
      if (hasName(record, endpoint.aliases, network, name)) found.push(endpoint.ip);
    }
    if (found.length > 0) return found;
  }
  return [];
}

/** The alias of a link takes precedence, and only the linking container knows it. */
export function addressesOf(name: string, client: ContainerRecord, all: ContainerRecord[]): string[] {
  const links = (client.options.links ?? []).filter(({ alias }) => alias.toLowerCase() === name.toLowerCase());
  const linked = links.flatMap(({ container }) => addressesByName(container, client, all));
  return linked.length > 0 ? [...new Set(linked)] : addressesByName(name, client, all);
}

/** Resolves once the port is open in the network namespace, until `signal` aborts. */
export async function serveNames(
  { random }: Env,
  agent: Agent,
  netns: string,
  signal: AbortSignal,
  lookUp: (name: string) => string[],
): Promise<void> {
  const respond = (query: Uint8Array) => {
    const { id = 0, questions = [] } = decode(query);
    const { name = '', type } = questions[0] ?? {};
    const found = lookUp(name);
    // Starting at a random address spreads clients over the containers that share a name.
    const first = randomInt(random, found.length || 1);
    const rotated = [...found.slice(first), ...found.slice(0, first)];
    const answers = type === 'A' ? rotated.map((data) => ({ type, name, ttl: ttlSeconds, data })) : [];
    const flags = RECURSION_DESIRED | RECURSION_AVAILABLE | (found.length > 0 ? 0 : nxdomain);
    return encode({ type: 'response', id, flags, questions, answers });
  };

  const port = await openDatagrams(agent, dnsPort, signal, ['netns', netns]);
  const serve = async () => {
    for await (const datagram of port.received) {
      try {
        if (datagram.address.startsWith('127.')) port.send({ ...datagram, payload: respond(datagram.payload) });
      } catch {} // a malformed query
    }
  };
  serve().catch(() => {}); // the machine stopped
}
