// Legacy links, which exist on the default bridge only: entries in /etc/hosts, and environment variables that describe
// the linked container. On a user-defined network a link is a DNS alias (embedded-dns.ts).
// A container keeps its address on the default bridge for life, so a link is resolved once.

import { messageOf } from '../../base/lib/errors.ts';
import { environmentOf } from '../image-builder/metadata.ts';
import { type BridgeLink, type ContainerOptions, type ContainerRecord, endpointOf } from './api.ts';

interface Target {
  record: ContainerRecord;
  /** Its address on the default bridge. */
  ip: string;
}

interface Port {
  number: number;
  protocol: string;
}

/** Docker does not pass these on. */
const privateVariables = ['HOME', 'PATH'];

/** TCP ports first, and then by number. */
function exposedPorts({ config, options }: ContainerRecord): Port[] {
  const published = (options.ports ?? []).map(({ container }) => `${container}/tcp`);
  const ports = [...new Set([...Object.keys(config.ExposedPorts ?? {}), ...published])].map((port) => {
    const [number, protocol = 'tcp'] = port.split('/');
    return { number: Number(number), protocol };
  });
  const rank = ({ protocol }: Port) => (protocol === 'tcp' ? 0 : 1);
  return ports.sort((a, b) => rank(a) - rank(b) || a.number - b.number);
}

/** The first and last port of each run of consecutive ports. */
function portRanges(ports: Port[]): { first: Port; last: Port }[] {
  const ranges: { first: Port; last: Port }[] = [];
  for (const port of ports) {
    const range = ranges.at(-1);
    if (range?.last.protocol === port.protocol && range.last.number + 1 === port.number) range.last = port;
    else ranges.push({ first: port, last: port });
  }
  return ranges.filter(({ first, last }) => first !== last);
}

/** The variables that the container `name` gets for its link to `target`. */
export function linkEnvironment(name: string, alias: string, { record, ip }: Target): [string, string][] {
  const ports = exposedPorts(record);
  const url = ({ number, protocol }: Port) => `${protocol}://${ip}:${number}`;
  const keyOf = ({ number, protocol }: Port) => `PORT_${number}_${protocol.toUpperCase()}`;

  const variables = new Map<string, string>();
  if (ports[0]) variables.set('PORT', url(ports[0]));
  for (const port of ports) {
    variables.set(keyOf(port), url(port));
    variables.set(`${keyOf(port)}_ADDR`, ip);
    variables.set(`${keyOf(port)}_PORT`, String(port.number));
    variables.set(`${keyOf(port)}_PROTO`, port.protocol);
  }
  for (const { first, last } of portRanges(ports)) {
    variables.set(`${keyOf(first)}_START`, url(first));
    variables.set(`${keyOf(first)}_PORT_START`, String(first.number));
    variables.set(`${keyOf(first)}_END`, url(last));
    variables.set(`${keyOf(first)}_PORT_END`, String(last.number));
  }
  variables.set('NAME', `/${name}/${alias}`);
  for (const [key, value] of environmentOf(record.config)) {
    if (!privateVariables.includes(key)) variables.set(`ENV_${key}`, value);
  }

  const prefix = alias.toUpperCase().replaceAll('-', '_');
  return [...variables].map(([key, value]) => [`${prefix}_${key}`, value]);
}

/** Resolves the links of the new container `name`, whose first network is `network`. */
export function resolveLinks(
  name: string,
  network: string,
  { links = [] }: ContainerOptions,
  find: (reference: string) => Target,
): { bridgeLinks: BridgeLink[]; variables: [string, string][] } {
  if (network === 'host' && links.length > 0) {
    throw new Error(
      "conflicting options: host type networking can't be used with links. This would result in undefined behavior",
    );
  }
  const findTarget = (reference: string) => {
    try {
      return find(reference);
    } catch (error) {
      throw new Error(`could not get container for ${reference}: ${messageOf(error)}`);
    }
  };

  const targets =
    network === 'bridge' ? links.map(({ container, alias }) => ({ alias, ...findTarget(container) })) : [];
  return {
    bridgeLinks: targets.map(({ alias, record, ip }) => ({
      alias,
      id: record.status.id,
      name: record.name,
      hostname: record.hostname,
      ip,
    })),
    variables: targets.flatMap((target) => linkEnvironment(name, target.alias, target)),
  };
}

/** Throws unless the containers that `record` links to are running on the default bridge. */
export function checkLinks(record: ContainerRecord, all: ContainerRecord[]): void {
  for (const { id, name, alias } of record.bridgeLinks) {
    const target = all.find(({ status }) => status.id === id);
    if (target?.status.state !== 'running') {
      throw new Error(`Cannot link to a non running container: /${name} AS /${record.name}/${alias}`);
    }
    if (!endpointOf(target, 'bridge')) throw new Error(`container ${id} not attached to default bridge network`);
  }
}
