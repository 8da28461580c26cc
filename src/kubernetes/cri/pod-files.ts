// Generates /etc/hosts and /etc/resolv.conf.

import type { PodSandboxConfig } from './runtime.ts';

const ipv4Syntax = /^\d+(\.\d+){3}$/;

/** /etc/hosts as kubelet writes it. A host-network pod gets a copy of the node's file, `nodeHosts`. */
export function hostsFile(config: PodSandboxConfig, ip: string, nodeHosts?: Uint8Array): string {
  const names = config.fqdn ? [config.fqdn, config.fqdn.split('.')[0]] : [config.hostname];
  const entries = config.hostNetwork
    ? `# Kubernetes-managed hosts file (host network).\n${new TextDecoder().decode(nodeHosts)}`
    : `# Kubernetes-managed hosts file.
127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::0\tip6-localnet
fe00::0\tip6-mcastprefix
fe00::1\tip6-allnodes
fe00::2\tip6-allrouters
${[ip, ...names].join('\t')}
`;
  const aliases = config.hostAliases.map((alias) => `${[alias.ip, ...alias.hostnames].join('\t')}\n`).join('');
  return aliases ? `${entries}\n# Entries added by HostAliases.\n${aliases}` : entries;
}

/** A node's /etc/hosts, until the user edits it. */
export const initialNodeHosts = (ip: string, name: string): string => `127.0.0.1 localhost\n${ip} ${name}\n`;

/** The IPv4 address that a hosts file gives a name. */
export function lookUpHost(hosts: string, name: string): string | undefined {
  const entries = hosts
    .toLowerCase()
    .replace(/#.*/g, '')
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  return entries.find(([address = '', ...names]) => ipv4Syntax.test(address) && names.includes(name))?.[0];
}

/** /etc/resolv.conf with the pod's DNS settings. */
export function resolvConf({ dns }: PodSandboxConfig): string {
  const lines = [];
  if (dns.searches.length > 0) lines.push(`search ${dns.searches.join(' ')}`);
  for (const server of dns.servers) lines.push(`nameserver ${server}`);
  if (dns.options.length > 0) lines.push(`options ${dns.options.join(' ')}`);
  return `${lines.join('\n')}\n`;
}

/** The nameservers that a resolv.conf lists. */
export const nameserversOf = (text: string): string[] =>
  Array.from(text.matchAll(/^nameserver\s+(\S+)/gm), ([, server = '']) => server);
