// Converts Linux capabilities between pod names ("NET_ADMIN"), OCI names ("CAP_NET_ADMIN") and the agent's bit mask.

import type { ContainerConfig, PodSandboxConfig } from './runtime.ts';

type SecurityContext = ContainerConfig['securityContext'];

/** In kernel order: the index is the capability's bit. */
export const allCapabilities =
  'CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE'.split(
    ' ',
  );

/** containerd's default capabilities. */
const defaults =
  'CHOWN DAC_OVERRIDE FSETID FOWNER MKNOD NET_RAW SETGID SETUID SETFCAP SETPCAP NET_BIND_SERVICE SYS_CHROOT KILL AUDIT_WRITE'.split(
    ' ',
  );

/** In upper case and without "CAP_". */
export const capabilityName = (name: string): string => name.toUpperCase().replace(/^CAP_/, '');

/** Whether a list of capabilities to add or drop may contain the name. */
export const isCapability = (name: string): boolean =>
  allCapabilities.includes(capabilityName(name)) || name.toUpperCase() === 'ALL';

/** The names in `list` that `others` lacks, however either spells them. */
export function withoutCapabilities(list: readonly string[], others: readonly string[]): string[] {
  const excluded = others.map(capabilityName);
  return list.filter((name) => !excluded.includes(capabilityName(name)));
}

/**
 * The capabilities of a container, in kernel order, without "CAP_". As in containerd, each step overrides those before
 * it: add "ALL", drop "ALL", add by name, drop by name.
 */
export function containerCapabilities(add: string[], drop: string[], privileged: boolean): string[] {
  if (privileged) return [...allCapabilities];
  const dropped = drop.map(capabilityName);
  const added = add.map(capabilityName);
  let base = added.includes('ALL') ? allCapabilities : defaults;
  if (dropped.includes('ALL')) base = [];
  return allCapabilities.filter((name) => (base.includes(name) || added.includes(name)) && !dropped.includes(name));
}

/** A bit mask in hexadecimal. */
export function capabilityMask(capabilities: string[]): string {
  let mask = 0n;
  for (const name of capabilities) {
    const bit = allCapabilities.indexOf(name);
    if (bit >= 0) mask |= 1n << BigInt(bit);
  }
  return mask.toString(16);
}

/**
 * Throws unless a container's process may change the network of its `scope`. As in Linux, only root keeps capabilities.
 */
export function requireNetAdmin(
  pod: PodSandboxConfig,
  {
    securityContext,
  }: { securityContext: Pick<SecurityContext, 'addCapabilities' | 'dropCapabilities' | 'privileged'> },
  uid?: number,
  scope: 'pod' | 'node' = 'pod',
): void {
  const { addCapabilities, dropCapabilities, privileged } = securityContext;
  if (uid !== 0 || !containerCapabilities(addCapabilities, dropCapabilities, privileged).includes('NET_ADMIN'))
    throw new Error('Operation not permitted: the container must run as root with the capability NET_ADMIN');
  if (scope === 'node' && !pod.hostNetwork) throw new Error('Operation not permitted: the pod must set hostNetwork');
  if (scope === 'pod' && pod.hostNetwork)
    throw new Error("Operation not permitted: the pod uses the node's network namespace");
}
