// Reads a pod's listening sockets and resolver configuration through a node's agent.

import { formatIp } from '../../kubernetes/api/util/ip.ts';
import type { SocketAddress } from '../../kubernetes/cri/inspection.ts';
import type { Agent } from '../machine/agent.ts';

const decoder = new TextDecoder();
const socketTables = ['tcp', 'tcp6', 'udp', 'udp6'];
const maxSocketTableBytes = 16_384;
/** The kernel's TCP_LISTEN, and TCP_CLOSE, which is the state of an unconnected UDP socket. */
const socketStates = { listen: '0A', unconnected: '07' };
const socketRow = /^ *\d+: (?<address>\w+):(?<port>\w+) \S+ (?<state>\w\w) /gm;
const ipv4MappedPrefix = /^0{16}FFFF0000/;

/** The listening sockets in the network namespace of a process. Undefined if it has exited. */
export async function listenersOf(agent: Agent, pid: number): Promise<SocketAddress[] | undefined> {
  // Listening sockets come first in a TCP table, so truncating a long one loses none.
  const tables = await agent.read(
    socketTables.map((name) => `/proc/${pid}/net/${name}`),
    maxSocketTableBytes,
  );
  // A kernel without IPv6 lacks the other tables.
  if (!tables[0]) return undefined;
  return socketTables.flatMap((name, i) => parseListeners(name.slice(0, 3).toUpperCase(), decoder.decode(tables[i])));
}

/** Parses /proc/net/{tcp,udp}[6], where an address is printed as little-endian 32-bit words. */
function parseListeners(protocol: string, table: string): SocketAddress[] {
  const listening = protocol === 'TCP' ? socketStates.listen : socketStates.unconnected;
  const listeners: SocketAddress[] = [];
  for (const row of table.matchAll(socketRow)) {
    const { address = '', port = '', state } = row.groups ?? {};
    if (state !== listening) continue;
    const words = address.replace(ipv4MappedPrefix, '').match(/.{8}/g) ?? [];
    const hexBytes = words.flatMap((word) => word.match(/../g)!.reverse());
    const bytes = hexBytes.map((hex) => Number.parseInt(hex, 16));
    listeners.push({ protocol, address: formatIp({ bytes }), port: Number.parseInt(port, 16) });
  }
  return listeners;
}

/** The nameservers and search domains in a resolv.conf. */
export async function resolverIn(agent: Agent, path: string) {
  const [file] = await agent.read([path]);
  const lines = decoder
    .decode(file)
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  const values = (keyword: string) => lines.filter((words) => words[0] === keyword).flatMap((words) => words.slice(1));
  return file && { nameservers: values('nameserver'), searches: values('search') };
}
