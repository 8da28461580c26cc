// Converts CRI configurations to the engine's create requests.

import { withoutCapabilities } from '../../../kubernetes/cri/capabilities.ts';
import type { ContainerConfig, LinuxContainerResources, PodSandboxConfig } from '../../../kubernetes/cri/runtime.ts';
import { addressLabel, configLabel, labelsOf, sandboxLabel } from '../client/labels.ts';
import { isNetworkSysctl } from '../network/pod-network.ts';

/** Logs are read through the engine, and rotated as the kubelet would. */
const logs = { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '2' } };
/**
 * Like a node's kubepods cgroup, it makes the pods' CPU shares count only among themselves. Beside the user's other
 * containers, a pod without requests would starve. Both of Docker's cgroup drivers accept a slice's name.
 */
const podsCgroup = 'drydock.slice';
const unlimitedQuota = -1;
const defaultCpuPeriodMicroseconds = 100_000;

/** dockershim's naming: users recognize it, and it makes the engine reject duplicates. */
export const containerName = (name: string, pod: PodSandboxConfig['metadata'], attempt: number): string =>
  ['k8s', name, pod.name, pod.namespace, pod.uid, attempt].join('_');

/** Omitted limits stay unchanged. */
export function resourceLimits(resources: LinuxContainerResources): Record<string, number> {
  const { cpuShares, cpuQuota, cpuPeriod, memoryLimitInBytes, oomScoreAdj } = resources;
  const limits: Record<string, number> = {};
  if (cpuShares !== undefined) limits['CpuShares'] = cpuShares;
  if (cpuQuota !== undefined) {
    limits['CpuQuota'] = cpuQuota > 0 ? cpuQuota : unlimitedQuota;
    limits['CpuPeriod'] = cpuPeriod ?? defaultCpuPeriodMicroseconds;
  }
  if (memoryLimitInBytes) {
    limits['Memory'] = memoryLimitInBytes;
    // An equal limit disables swap.
    limits['MemorySwap'] = memoryLimitInBytes;
  }
  // Never protect a pod from the OOM killer at the expense of host processes.
  if (oomScoreAdj !== undefined) limits['OomScoreAdj'] = Math.max(0, oomScoreAdj);
  return limits;
}

/**
 * The container that holds a pod's namespaces. It joins the network namespace of the node's container, or else creates
 * its own, in which it gets `ip`.
 */
export function sandboxRequest(
  config: PodSandboxConfig,
  image: string,
  nodeName: string,
  network: { nodeContainer: string } | { ip: string },
) {
  const hasOwnNetwork = 'ip' in network;
  return {
    Image: image,
    ...(hasOwnNetwork && { Cmd: ['alone'], Hostname: config.hostname }),
    Labels: {
      ...labelsOf(nodeName, 'sandbox'),
      [configLabel]: JSON.stringify(config),
      ...(hasOwnNetwork && { [addressLabel]: network.ip }),
    },
    HostConfig: {
      NetworkMode: hasOwnNetwork ? 'host' : `container:${network.nodeContainer}`,
      // Needed to unshare the network namespace, after which the agent drops it.
      ...(hasOwnNetwork && { CapDrop: ['ALL'], CapAdd: ['SYS_ADMIN'] }),
      IpcMode: config.hostIpc ? 'host' : 'shareable',
      Sysctls: Object.fromEntries(Object.entries(config.sysctls).filter(([name]) => !isNetworkSysctl(name))),
      LogConfig: { Type: 'none' },
    },
  };
}

export interface ContainerContext {
  /** The image's name in the engine, and its default user. */
  image: { name: string; user: string };
  nodeName: string;
  sandboxId: string;
  sandbox: PodSandboxConfig;
  /** On the host: the pod's hosts, hostname and resolv.conf. */
  files: string;
  /** The content of the seccomp profile that the pod names. */
  seccomp?: string;
}

function pidMode({ processesOf }: ContainerConfig, { sandbox, sandboxId }: ContainerContext): string {
  if (processesOf === 'node') return 'host';
  if (processesOf) return `container:${processesOf.containerId}`;
  return sandbox.shareProcessNamespace ? `container:${sandboxId}` : '';
}

/** "UID" or "UID:GID". Undefined keeps the image's user. */
function userOf({ runAsUser, runAsGroup }: ContainerConfig['securityContext'], imageUser: string): string | undefined {
  if (runAsGroup === undefined) return runAsUser?.toString();
  return `${runAsUser ?? imageUser}:${runAsGroup}`;
}

/** One container of a pod. */
export function containerRequest(config: ContainerConfig, context: ContainerContext) {
  const { securityContext: security, resources, mounts } = config;
  const { sandboxId, sandbox, nodeName, files } = context;
  const mountedPaths = new Set(mounts.map(({ containerPath }) => containerPath));
  const podFiles = ['hosts', 'hostname', 'resolv.conf'].filter((name) => !mountedPaths.has(`/etc/${name}`));
  const user = userOf(security, context.image.user);
  return {
    Image: context.image.name,
    Labels: {
      ...labelsOf(nodeName, 'container'),
      [sandboxLabel]: sandboxId,
      [configLabel]: JSON.stringify({
        metadata: config.metadata,
        image: config.image,
        labels: config.labels,
        annotations: config.annotations,
        podUid: sandbox.metadata.uid,
      }),
    },
    ...(config.command.length > 0 ? { Entrypoint: config.command } : {}),
    ...(config.args.length > 0 || config.command.length > 0 ? { Cmd: config.args } : {}),
    Env: config.envs.map(({ key, value }) => `${key}=${value}`),
    ...(config.workingDir ? { WorkingDir: config.workingDir } : {}),
    ...(user === undefined ? {} : { User: user }),
    ...(config.stopSignal ? { StopSignal: config.stopSignal } : {}),
    OpenStdin: config.stdin,
    StdinOnce: config.stdinOnce,
    Tty: config.tty,
    // The kubelet runs the probes.
    Healthcheck: { Test: ['NONE'] },
    HostConfig: {
      NetworkMode: `container:${sandboxId}`,
      IpcMode: `container:${sandboxId}`,
      PidMode: pidMode(config, context),
      Mounts: [
        ...podFiles.map((name) => ({ Type: 'bind', Source: `${files}/${name}`, Target: `/etc/${name}` })),
        ...mounts
          .filter(({ device }) => !device)
          .map(({ hostPath, containerPath, readonly, propagation }) => ({
            Type: 'bind',
            Source: hostPath,
            Target: containerPath,
            ReadOnly: readonly,
            // If omitted, the engine chooses the propagation for the path.
            ...(propagation ? { BindOptions: { Propagation: propagations[propagation] } } : {}),
          })),
      ],
      Devices: mounts
        .filter(({ device }) => device)
        .map(({ hostPath, containerPath, readonly }) => ({
          PathOnHost: hostPath,
          PathInContainer: containerPath,
          CgroupPermissions: readonly ? 'r' : 'rwm',
        })),
      CgroupParent: podsCgroup,
      ...resourceLimits(resources),
      Privileged: security.privileged,
      ReadonlyRootfs: security.readonlyRootfs,
      // The engine would keep a capability that is in both lists.
      CapAdd: withoutCapabilities(security.addCapabilities, security.dropCapabilities),
      CapDrop: security.dropCapabilities,
      GroupAdd: security.supplementalGroups.map(String),
      SecurityOpt: [
        ...(security.noNewPrivs ? ['no-new-privileges'] : []),
        ...(context.seccomp === undefined ? [] : [`seccomp=${context.seccomp}`]),
      ],
      LogConfig: logs,
    },
  };
}

const propagations = { HostToContainer: 'rslave', Bidirectional: 'rshared' };
