// Generates a pod's /etc/hosts and /etc/resolv.conf.

import type { PodSandboxConfig } from './runtime.ts';

/** /etc/hosts as kubelet writes it. */
export function hostsFile(config: PodSandboxConfig, ip: string, hostname: string): string {
  const names = config.fqdn && !config.hostNetwork ? [config.fqdn, config.fqdn.split('.')[0]] : [hostname];
  const lines = [
    '# Kubernetes-managed hosts file.',
    '127.0.0.1\tlocalhost',
    '::1\tlocalhost ip6-localhost ip6-loopback',
    'fe00::0\tip6-localnet',
    'fe00::0\tip6-mcastprefix',
    'fe00::1\tip6-allnodes',
    'fe00::2\tip6-allrouters',
    [ip, ...names].join('\t'),
  ];
  if (config.hostAliases.length > 0) lines.push('', '# Entries added by HostAliases.');
  for (const alias of config.hostAliases) lines.push(`${alias.ip}\t${alias.hostnames.join('\t')}`);
  return `${lines.join('\n')}\n`;
}

/** /etc/resolv.conf with the pod's DNS settings. */
export function resolvConf({ dns }: PodSandboxConfig): string {
  const lines = [];
  if (dns.searches.length > 0) lines.push(`search ${dns.searches.join(' ')}`);
  for (const server of dns.servers) lines.push(`nameserver ${server}`);
  if (dns.options.length > 0) lines.push(`options ${dns.options.join(' ')}`);
  return `${lines.join('\n')}\n`;
}
