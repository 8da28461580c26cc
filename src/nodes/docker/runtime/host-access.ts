// Refuses what would give a pod control of the engine's host, unless the command line allows it. This runs beside the
// engine, so nothing in the cluster can turn it off. storage/ does the same for volumes.

import { isIPv4 } from 'node:net';
import { type ContainerConfig, type PodSandboxConfig, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerHost } from '../host/host.ts';
import { type DockerSettings, hasHostAccess, hostAccessFlag } from '../settings.ts';

type Host = Pick<DockerHost, 'settings'>;

/** Docker's default capabilities, and those whose effect ends at the pod's own namespaces and processes. */
const confinedCapabilities = new Set([
  ...['AUDIT_WRITE', 'CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'MKNOD', 'NET_BIND_SERVICE', 'NET_RAW'],
  ...['SETFCAP', 'SETGID', 'SETPCAP', 'SETUID', 'SYS_CHROOT'],
  ...['IPC_LOCK', 'IPC_OWNER', 'LEASE', 'NET_ADMIN', 'NET_BROADCAST', 'SYS_NICE', 'SYS_PTRACE', 'SYS_RESOURCE'],
]);

/** The API accepts any text as a hostIP. For one that it cannot parse, such as "127.1", Docker 20.10 uses 0.0.0.0. */
const isLoopbackIp = (ip: string) => ip === '::1' || (isIPv4(ip) && ip.startsWith('127.'));

/** The flag that it names also lists the namespaces that have access already, because it replaces them. */
export function refusal(what: string, namespace: string | undefined, settings: DockerSettings = {}): RuntimeError {
  const { hostAccess, command = 'drydock' } = settings;
  const granted = typeof hostAccess === 'object' ? hostAccess : [];
  const flag = namespace ? `${hostAccessFlag}=${[...granted, namespace].join(',')}` : hostAccessFlag;
  return new RuntimeError(
    'PermissionDenied',
    `${what} is refused, because it gives the pod access to the computer that runs Docker: to allow it, add ${flag} to "${command}"`,
  );
}

/** Throws unless the pod's namespace has host access. `what` is the subject of the error message. */
export function requireHostAccess({ settings }: Host, namespace: string | undefined, what: string): void {
  if (!hasHostAccess(settings, namespace)) throw refusal(what, namespace, settings);
}

export function checkSandbox(host: Host, sandbox: PodSandboxConfig): void {
  const { hostNetwork, hostIpc, portMappings = [] } = sandbox;
  const { namespace } = sandbox.metadata;
  if (hostNetwork) requireHostAccess(host, namespace, 'hostNetwork');
  if (hostIpc) requireHostAccess(host, namespace, 'hostIPC');
  // With `publish`, every port is on the loopback.
  const exposed = portMappings.find(({ hostIp }) => hostIp && !isLoopbackIp(hostIp));
  if (exposed && !host.settings.publish) requireHostAccess(host, namespace, `a hostPort at ${exposed.hostIp}`);
}

export function checkContainer(host: Host, namespace: string, container: ContainerConfig): void {
  const { securityContext, processesOf, mounts } = container;
  const { privileged, addCapabilities, seccomp } = securityContext;
  if (privileged) requireHostAccess(host, namespace, 'a privileged container');
  if (processesOf === 'node') requireHostAccess(host, namespace, 'hostPID');
  const capability = addCapabilities.find((name) => !confinedCapabilities.has(name.toUpperCase().replace(/^CAP_/, '')));
  if (capability) requireHostAccess(host, namespace, `the capability ${capability}`);
  // It is a file of the host, and replaces the engine's filter.
  if (seccomp?.type === 'Localhost') requireHostAccess(host, namespace, 'a Localhost seccomp profile');
  for (const { device, propagation, containerPath } of mounts) {
    if (device) requireHostAccess(host, namespace, `the device ${containerPath}`);
    if (propagation === 'Bidirectional') requireHostAccess(host, namespace, 'Bidirectional mount propagation');
  }
}
