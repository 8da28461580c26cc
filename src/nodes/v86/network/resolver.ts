// A stub resolver for hosted containers: the hosts file, then DNS over UDP as resolv.conf(5) describes.

import { decode, encode, RECURSION_DESIRED } from '@dnsquery/dns-packet';
import { type Clock, timeoutSignal } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { randomInt } from '../../../base/env/random.ts';
import type { DatagramPort } from '../../../kubernetes/cri/hosted-container.ts';

const defaultTimeoutSeconds = 5;
const defaultAttempts = 2;
const maxAttempts = 5;
const maxNameLength = 253;
const labelSyntax = /^[\w-]{1,63}$/;
const queryIdCount = 2 ** 16;
const dnsPort = 53;

interface Resolver {
  clock: Clock;
  random: Env['random'];
  signal: AbortSignal;
  files: { hosts: string; resolvConf: string };
  /** Opens any free UDP port of the pod until the signal aborts. */
  openPort(signal: AbortSignal): Promise<DatagramPort>;
}

const isIPv4 = (text: string) => /^\d+\.\d+\.\d+\.\d+$/.test(text);
const rowsOf = (file: string) =>
  file.split('\n').map((line) => line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/));

/** The IPv4 addresses of a name. Rejects with Go's messages. */
export async function resolveName(resolver: Resolver, name: string): Promise<string[]> {
  if (isIPv4(name)) return [name];
  const bare = name.toLowerCase().replace(/\.$/, '');
  const listed: string[] = [];
  for (const [ip = '', ...names] of rowsOf(resolver.files.hosts)) {
    if (isIPv4(ip) && names.includes(bare)) listed.push(ip);
  }
  if (listed.length > 0) return listed;

  const rows = rowsOf(resolver.files.resolvConf);
  const setting = (key: string) => rows.filter((row) => row[0] === key).flatMap((row) => row.slice(1));
  const options = Object.fromEntries(setting('options').map((option) => option.split(':')));
  const searched = name.endsWith('.') ? [] : setting('search').map((domain) => `${bare}.${domain.replace(/\.$/, '')}`);
  const hasEnoughDots = bare.split('.').length > Number(options.ndots ?? 1);
  const candidates = hasEnoughDots ? [bare, ...searched] : [...searched, bare];
  const timeoutMs = (Number(options.timeout) || defaultTimeoutSeconds) * 1000;
  const attempts = Math.min(Number(options.attempts) || defaultAttempts, maxAttempts);
  const servers = Array.from({ length: attempts }, () => setting('nameserver')).flat();
  let problem = 'no such host';
  for (const candidate of candidates.filter(isDomainName)) {
    let response: Awaited<ReturnType<typeof query>>;
    for (const server of servers) {
      response = await query(resolver, server, candidate, timeoutMs);
      if (response) break;
    }
    if (!response) throw new Error(`lookup ${name}: i/o timeout`);
    const addresses: string[] = [];
    for (const answer of response.answers ?? []) {
      if (answer.type === 'A') addresses.push(answer.data);
    }
    if (addresses.length > 0) return addresses;
    if (response.rcode === 'SERVFAIL') problem = 'server misbehaving';
  }
  throw new Error(`lookup ${name}: ${problem}`);
}

const isDomainName = (name: string) =>
  name.length <= maxNameLength && name.split('.').every((label) => labelSyntax.test(label));

/** Resolves with undefined on a timeout. */
async function query({ clock, random, signal, openPort }: Resolver, server: string, name: string, timeout: number) {
  signal.throwIfAborted();
  const deadline = timeoutSignal(clock, timeout, signal);
  const finished = new AbortController();
  try {
    const port = await openPort(AbortSignal.any([deadline.signal, finished.signal]));
    const id = randomInt(random, queryIdCount);
    const payload = encode({ type: 'query', id, flags: RECURSION_DESIRED, questions: [{ name, type: 'A' }] });
    port.send({ address: server, port: dnsPort, payload });
    for await (const datagram of port.received) {
      const response = datagram.address === server ? decode(datagram.payload) : undefined;
      if (response?.id === id) return response;
    }
    return undefined;
  } finally {
    deadline.cancel();
    finished.abort();
  }
}
