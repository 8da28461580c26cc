// The DNS server that a container on a user-defined network has at 127.0.0.11.

import { decode, encode, RECURSION_AVAILABLE, RECURSION_DESIRED } from '@dnsquery/dns-packet';
import type { Env } from '../../base/env/env.ts';
import { randomInt } from '../../base/env/random.ts';
import type { Agent } from '../machine/agent.ts';
import { openDatagrams } from '../v86/network/datagrams.ts';

/** Must be assigned to lo: the socket is bound to all addresses, and would otherwise reply from 127.0.0.1. */
export const resolverAddress = '127.0.0.11';
const dnsPort = 53;
const nxdomain = 3;
const ttlSeconds = 600;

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
