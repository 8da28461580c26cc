// The allowlist of safe sysctls, which are namespaced and cannot affect other pods. Upstream: pkg/kubelet/sysctl
// (safe_sysctls.go, allowlist.go).

import type { Pod } from '../../api/generated/types.ts';
import type { Rejection } from './admission.ts';

const safe = new Set([
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.tcp_wmem',
]);

/** Returns undefined if all of the pod's sysctls are allowed. */
export function refuseSysctls({ spec }: Pod): Rejection | undefined {
  for (const sysctl of spec?.securityContext?.sysctls ?? []) {
    const name = sysctl.name.replaceAll('/', '.');
    const refuse = (why: string) => ({ reason: 'SysctlForbidden', message: `forbidden sysctl: "${name}" ${why}` });
    if (!safe.has(name)) return refuse('not allowlisted');
    if (spec?.hostNetwork && name.startsWith('net.')) return refuse('not allowed with host net enabled');
    if (spec?.hostIPC && name.startsWith('kernel.')) return refuse('not allowed with host ipc enabled');
  }
  return undefined;
}
