// The OCI runtime specification (config.json) that crun starts a container from, as containerd's CRI plugin would write
// it.

import type { Json } from '../../../base/env/env.ts';
import { containerCapabilities } from '../../../kubernetes/cri/capabilities.ts';
import type { ContainerConfig, Mount } from '../../../kubernetes/cri/runtime.ts';
import type { ImageConfig } from '../../image-store/bundled-registry.ts';
import { namesHostedProgram, placeholder } from './hosted-images.ts';

export interface SpecInput {
  config: ContainerConfig;
  image: ImageConfig;
  user: ContainerUser;
  hostname: string;
  cgroup: string;
  /** The sandbox's directory with its namespaces, hosts, hostname, resolv.conf and shm. */
  podSandbox: string;
  hostNetwork: boolean;
  hostIpc?: boolean;
  /** In the OCI runtime spec's format. Default: unconfined. */
  seccomp?: Json | undefined;
  /** Process whose process namespace it joins (that of the pod, or of another container), or 0. */
  pausePid: number;
}

export interface ContainerUser {
  uid: number;
  gid: number;
  groups: number[];
}

/**
 * The user that a container runs as. `own` is the image's user, whose GID applies only to that UID. As in containerd,
 * the primary GID is also a supplemental group, so a process cannot evade a file mode that denies that group.
 */
export function userOf({ securityContext }: ContainerConfig, own: { uid: number; gid: number }): ContainerUser {
  const { runAsUser, runAsGroup, supplementalGroups } = securityContext;
  const isImageUser = runAsUser === undefined || runAsUser === own.uid;
  const gid = runAsGroup ?? (isImageUser ? own.gid : 0);
  return { uid: runAsUser ?? own.uid, gid, groups: [...new Set([gid, ...supplementalGroups])] };
}

export interface SpecMount {
  destination: string;
  type: string;
  source: string;
  options: string[];
}

export type ContainerSpec = ReturnType<typeof containerSpec>;

const defaultPath = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** On the node and in the container. Its source is images/node/docker-init.c. */
const initPath = '/sbin/docker-init';

/** What runs: the image's entrypoint and cmd under Kubernetes' rules for command and args. */
export function containerCommand(config: ContainerConfig, image: ImageConfig): string[] {
  if (namesHostedProgram(config.command, image)) return [placeholder, ...config.command.slice(1), ...config.args];
  if (config.command.length > 0) return [...config.command, ...config.args];
  return [...(image.Entrypoint ?? []), ...(config.args.length > 0 ? config.args : (image.Cmd ?? []))];
}

/** Environment in the order containerd gives it: image, HOSTNAME, then the pod's, later names winning. */
export function containerEnvironment(config: ContainerConfig, image: ImageConfig, hostname: string): string[] {
  const all = new Map<string, string>();
  const put = (text: string) => all.set(text.slice(0, text.indexOf('=')), text);
  put(defaultPath);
  put(`HOSTNAME=${hostname}`);
  if (config.tty) put('TERM=xterm');
  for (const text of image.Env ?? []) put(text);
  for (const { key, value } of config.envs) put(`${key}=${value}`);
  return [...all.values()];
}

const deviceMounts = (mounts: readonly Mount[]) =>
  mounts.flatMap(({ containerPath, readonly, device }) =>
    device ? [{ path: containerPath, access: readonly ? 'rm' : 'rwm', ...device }] : [],
  );

function resources({ resources: wanted, securityContext, mounts, singleProcessOomKill }: ContainerConfig) {
  const { cpuShares: shares, cpuQuota: quota, cpuPeriod: period, memoryLimitInBytes: limit } = wanted;
  const devices = deviceMounts(mounts).map(({ path: _, ...device }) => ({ allow: true, type: 'b', ...device }));
  const cpu = { ...(shares ? { shares } : {}), ...(quota ? { quota } : {}), ...(period ? { period } : {}) };
  return {
    devices: [{ allow: securityContext.privileged, access: 'rwm' }, ...devices],
    ...(Object.keys(cpu).length > 0 ? { cpu } : {}),
    ...(limit ? { memory: { limit } } : {}),
    unified: { 'memory.oom.group': singleProcessOomKill ? '0' : '1' },
  };
}

const propagation = { None: 'rprivate', HostToContainer: 'rslave', Bidirectional: 'rshared' } as const;

const depthOf = ({ containerPath }: Mount) => containerPath.split('/').filter(Boolean).length;

const bind = (mount: Mount): SpecMount => ({
  destination: mount.containerPath,
  type: 'bind',
  source: mount.hostPath,
  options: ['rbind', propagation[mount.propagation ?? 'None'], mount.readonly ? 'ro' : 'rw', ...(mount.flags ?? [])],
});

/** The specification; `root.path` is "rootfs" beside it. */
export function containerSpec(input: SpecInput) {
  const { config, image, podSandbox } = input;
  const { securityContext: security } = config;
  const capabilities = containerCapabilities(
    security.addCapabilities,
    security.dropCapabilities,
    security.privileged,
  ).map((name) => `CAP_${name}`);
  const mounted = new Set(config.mounts.map((mount) => mount.containerPath));
  const podFileMounts = ['hosts', 'hostname', 'resolv.conf']
    .filter((name) => !mounted.has(`/etc/${name}`))
    .map((name) =>
      bind({ containerPath: `/etc/${name}`, hostPath: `${podSandbox}/${name}`, readonly: security.readonlyRootfs }),
    );
  const readOnlyUnlessPrivileged = security.privileged ? [] : ['ro'];
  const pidNamespace = input.pausePid > 0 ? { type: 'pid', path: `/proc/${input.pausePid}/ns/pid` } : { type: 'pid' };
  return {
    ociVersion: '1.0.2',
    process: {
      terminal: config.tty,
      user: { uid: input.user.uid, gid: input.user.gid, additionalGids: input.user.groups },
      args: [...(config.init ? [initPath, '--'] : []), ...containerCommand(config, image)],
      env: containerEnvironment(config, image, input.hostname),
      cwd: config.workingDir || image.WorkingDir || '/',
      capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
      noNewPrivileges: security.noNewPrivs,
      oomScoreAdj: config.resources.oomScoreAdj ?? 0,
    },
    root: { path: 'rootfs', readonly: security.readonlyRootfs },
    mounts: [
      { destination: '/proc', type: 'proc', source: 'proc', options: ['nosuid', 'noexec', 'nodev'] },
      {
        destination: '/dev',
        type: 'tmpfs',
        source: 'tmpfs',
        options: ['nosuid', 'strictatime', 'mode=755', 'size=65536k'],
      },
      {
        destination: '/dev/pts',
        type: 'devpts',
        source: 'devpts',
        options: ['nosuid', 'noexec', 'newinstance', 'ptmxmode=0666', 'mode=0620'],
      },
      { destination: '/dev/mqueue', type: 'mqueue', source: 'mqueue', options: ['nosuid', 'noexec', 'nodev'] },
      {
        destination: '/dev/shm',
        type: 'bind',
        source: input.hostIpc ? '/dev/shm' : `${podSandbox}/shm`,
        options: ['rbind', 'rprivate', 'rw'],
      },
      {
        destination: '/sys',
        type: 'sysfs',
        source: 'sysfs',
        options: ['nosuid', 'noexec', 'nodev', ...readOnlyUnlessPrivileged],
      },
      {
        destination: '/sys/fs/cgroup',
        type: 'cgroup',
        source: 'cgroup',
        options: ['nosuid', 'noexec', 'nodev', 'relatime', ...readOnlyUnlessPrivileged],
      },
      ...podFileMounts,
      ...(config.init ? [bind({ containerPath: initPath, hostPath: initPath, readonly: true })] : []),
      // Nested mounts come after their parents.
      ...config.mounts
        .filter(({ device }) => !device)
        .sort((a, b) => depthOf(a) - depthOf(b))
        .map(bind),
    ],
    linux: {
      cgroupsPath: input.cgroup,
      resources: resources(config),
      devices: deviceMounts(config.mounts).map(({ access: _, ...device }) => ({
        type: 'b',
        fileMode: 0o660,
        ...device,
      })),
      namespaces: [
        ...(config.processesOf === 'node' ? [] : [pidNamespace]),
        { type: 'mount' },
        { type: 'cgroup' },
        ...(input.hostIpc ? [] : [{ type: 'ipc', path: `${podSandbox}/ipc` }]),
        { type: 'uts', path: `${podSandbox}/uts` },
        ...(input.hostNetwork ? [] : [{ type: 'network', path: `${podSandbox}/net` }]),
      ] as { type: string; path?: string }[],
      ...(input.seccomp === undefined ? {} : { seccomp: input.seccomp }),
      ...(config.mounts.some((mount) => mount.propagation) ? { rootfsPropagation: 'rshared' } : {}),
      ...(security.privileged
        ? {}
        : {
            maskedPaths: ['/proc/kcore', '/proc/keys', '/proc/timer_list', '/sys/firmware'],
            readonlyPaths: ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'],
          }),
    },
  };
}
