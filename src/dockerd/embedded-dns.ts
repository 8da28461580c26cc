// The DNS server that a container on a user-defined network has at 127.0.0.11.

import { decode, encode, RECURSION_AVAILABLE, RECURSION_DESIRED } from '@dnsquery/dns-packet';
import { openDatagrams } from '../cri/v86/network/datagrams.ts';
import type { Env } from '../env/env.ts';
import { randomInt } from '../env/random.ts';
import type { Agent } from '../machine/agent.ts';
import { type ContainerRecord, endpointOf, isPredefined, shortId } from './api.ts';

/** Must be assigned to lo: the socket is bound to all addresses, and would otherwise reply from 127.0.0.1. */
export const resolverAddress = '127.0.0.11';
const nxdomain = 3;

/** The running containers with that name, on the first of the client's networks that has any. */
export function addressesOf(name: string, client: ContainerRecord, all: ContainerRecord[]): string[] {
  for (const network of Object.keys(client.networks).filter((each) => !isPredefined(each))) {
    const found = all.flatMap((record) => {
      const endpoint = record.status.state === 'running' && endpointOf(record, network);
      if (!endpoint) return [];
      const names = [record.name, shortId(record.status.id), record.options.hostname ?? '', ...endpoint.aliases];
      const forms = names.flatMap((each) => (each ? [each, `${each}.${network}`] : []));
      return (forms.some((each) => each.toLowerCase() === name.toLowerCase()) && endpoint.ip) || [];
    });
    if (found.length > 0) return found;
  }
  return [];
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
    found.push(...found.splice(0, randomInt(random, found.length || 1)));
    const answers = type === 'A' ? found.map((data) => ({ type, name, ttl: 600, data })) : [];
    const flags = RECURSION_DESIRED | RECURSION_AVAILABLE | (found.length > 0 ? 0 : nxdomain);
    return encode({ type: 'response', id, flags, questions, answers });
  };
  const port = await openDatagrams(agent, 53, signal, ['netns', netns]);
  const serve = async () => {
    for await (const datagram of port.received)
      try {
        if (datagram.address.startsWith('127.')) port.send({ ...datagram, payload: respond(datagram.payload) });
      } catch {} // a malformed query
  };
  serve().catch(() => {}); // the machine stopped
}
