// A container's /etc/hosts, and the validation of the names by which containers find each other.
// Invariant: no name contains a control character, so none can add a line to /etc/hosts or /etc/hostname.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { isIp } from '../../kubernetes/api/names.ts';
import { type ContainerOptions, type ContainerRecord, defaultGateway } from './api.ts';

/** The kernel's limit. */
const maxHostnameBytes = 64;
const controlCharacter = /\p{Cc}/u;
/** NAME:IP or NAME=IP. The address may be in brackets. */
const hostEntry = /^(?<name>[\w.-]+)[:=]\[?(?<address>.*?)\]?$/;
/** A link's alias is a field of /etc/hosts, and a part of the names of environment variables. */
const validLinkAlias = /^[^\s#=]+$/;

const loopbackEntries = `127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::\tip6-localnet
ff00::\tip6-mcastprefix
ff02::1\tip6-allnodes
ff02::2\tip6-allrouters
`;

const line = (ip: string, ...names: string[]) => `${ip}\t${names.join(' ')}\n`;

/** Turns a value of --add-host into its line. */
function extraHostLine(entry: string): string {
  const { name, address = '' } = hostEntry.exec(entry)?.groups ?? {};
  if (!name) throw new Error(`bad format for add-host: ${JSON.stringify(entry)}`);
  const ip = address === 'host-gateway' ? defaultGateway : address;
  if (!isIp(ip)) throw new Error(`invalid IP address in add-host: ${JSON.stringify(ip)}`);
  return line(ip, name);
}

export function validateHostName(kind: string, name: string): void {
  if (controlCharacter.test(name)) {
    throw new Error(`invalid ${kind} ${JSON.stringify(name)}: it contains a control character`);
  }
}

export function validateHostNames({ hostname = '', extraHosts = [], links = [] }: ContainerOptions): void {
  validateHostName('hostname', hostname);
  if (toBytes(hostname).length > maxHostnameBytes) {
    throw new Error(`invalid hostname ${JSON.stringify(hostname)}: it is longer than ${maxHostnameBytes} bytes`);
  }
  for (const entry of extraHosts) extraHostLine(entry);
  for (const { alias } of links) {
    validateHostName('link alias', alias);
    if (!validLinkAlias.test(alias)) {
      throw new Error(`invalid link alias ${JSON.stringify(alias)}: it is empty, or contains a space, "#" or "="`);
    }
  }
}

const extraHostLines = ({ options }: ContainerRecord) => (options.extraHosts ?? []).map(extraHostLine).join('');

/** `ip` is empty if the container is on no network. */
export function hostsFile(record: ContainerRecord, ip: string): string {
  const links = record.bridgeLinks.map((link) => {
    const ownName = link.name === link.alias ? [] : [link.name];
    return line(link.ip, link.alias, link.hostname, ...ownName);
  });
  return [loopbackEntries, extraHostLines(record), ...links, line(ip || '127.0.1.1', record.hostname)].join('');
}

/** On the host network, a container gets a copy of the node's file. */
export const hostNetworkHostsFile = (record: ContainerRecord, nodeHosts: string): string =>
  `${nodeHosts.trimEnd()}\n${extraHostLines(record)}`;
