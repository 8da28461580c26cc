// Translates an OCI runtime spec into launch keys for the agent (images/node/agent/launch.c), which starts ordinary
// containers in a third of crun's time.
// Invariant: keys are produced only for specs that the agent fully supports; crun starts all others.

import { capabilityMask } from '../../../kubernetes/cri/capabilities.ts';
import type { LinuxContainerResources } from '../../../kubernetes/cri/runtime.ts';
import { denyRules } from './seccomp.ts';
import type { ContainerSpec, SpecMount } from './spec.ts';

/** Flags of mount(2). */
const mountFlags: Record<string, number> = {
  ro: 1,
  nosuid: 2,
  nodev: 4,
  noexec: 8,
  relatime: 1 << 21,
  strictatime: 1 << 24,
};

const minShares = 2;
const maxShares = 262_144;
const minWeight = 1;
const maxWeight = 10_000;
const defaultPeriodMicroseconds = 100_000;
const plainBindOption = /^(rbind|rprivate|rslave|rshared|ro|rw)$/;
const devDirectory = /^\/+dev\/*$/;

/** The conversion that runtimes use between cgroup v1 shares and v2 weight. */
function weightOf(shares: number): number {
  const sharesAboveMinimum = Math.max(shares, minShares) - minShares;
  return Math.floor(minWeight + (sharesAboveMinimum * (maxWeight - minWeight)) / (maxShares - minShares));
}

/** The files of a cgroup that these limits are written to, with their content. */
export function cgroupFiles(resources: LinuxContainerResources): [name: string, value: string][] {
  const { memoryLimitInBytes: memory, cpuShares, cpuQuota, cpuPeriod } = resources;
  const files: [string, string][] = [];
  if (memory !== undefined) files.push(['memory.max', memory > 0 ? String(memory) : 'max']);
  if (cpuShares !== undefined) files.push(['cpu.weight', String(weightOf(cpuShares))]);
  if (cpuQuota !== undefined)
    files.push(['cpu.max', `${cpuQuota > 0 ? cpuQuota : 'max'} ${cpuPeriod || defaultPeriodMicroseconds}`]);
  return files;
}

/**
 * Whether the container is unprivileged and has no terminal, devices, mount propagation, shared PID namespace, mount over
 * /dev or bind mount with flags such as noexec.
 */
function isOrdinary({ process, linux, mounts }: ContainerSpec): boolean {
  const hasOwnProcesses = linux.namespaces.some(({ type, path }) => type === 'pid' && !path);
  const isSpecial = process.terminal || linux.rootfsPropagation || linux.devices.length > 0;
  const binds = mounts.filter(({ type }) => type === 'bind');
  const hasSpecialBind = binds.some(
    ({ destination, options }) =>
      devDirectory.test(destination) || !options.every((each) => plainBindOption.test(each)),
  );
  return hasOwnProcesses && !isSpecial && !hasSpecialBind && !linux.resources.devices.some(({ allow }) => allow);
}

function mountKeys({ source, type, options, destination }: SpecMount): string[] {
  const flags = options.reduce((all, option) => all | (mountFlags[option] ?? 0), 0);
  const data = type === 'bind' ? '' : options.filter((option) => !(option in mountFlags)).join(',');
  const system = type === 'cgroup' ? 'cgroup2' : type;
  return ['from', source, 'type', system, 'flags', String(flags), 'data', data, 'to', destination];
}

/** Extra keys for the agent's `container` operation. Empty if crun must start the container. */
export function launchKeys(spec: ContainerSpec): string[] {
  if (!isOrdinary(spec) || spec.process.args.length === 0) return [];
  const { process, linux, root, mounts } = spec;
  const denied = linux.seccomp ? denyRules(linux.seccomp, process.capabilities.bounding) : [];
  // The agent supports only the default seccomp profile.
  if (!denied) return [];
  const { cpu, memory, unified } = linux.resources;
  const limits = cgroupFiles({
    ...(memory && { memoryLimitInBytes: memory.limit }),
    ...(cpu?.shares && { cpuShares: cpu.shares }),
    ...(cpu?.quota && { cpuQuota: cpu.quota, cpuPeriod: cpu.period ?? 0 }),
  });
  const each = (key: string, values: readonly (string | number)[]) => values.flatMap((value) => [key, String(value)]);
  const single = {
    cwd: process.cwd,
    uid: process.user.uid,
    gid: process.user.gid,
    caps: capabilityMask(process.capabilities.bounding.map((name) => name.slice('CAP_'.length))),
    nnp: Number(process.noNewPrivileges),
    oom: process.oomScoreAdj,
    readonly: Number(root.readonly),
  };
  return [
    ...Object.entries(single).flatMap(([key, value]) => [key, String(value)]),
    ...each('arg', process.args),
    ...each('env', process.env),
    ...each('group', process.user.additionalGids),
    ...each(
      'set',
      [...limits, ...Object.entries(unified)].map((file) => file.join('=')),
    ),
    ...each(
      'join',
      linux.namespaces.flatMap(({ path }) => path ?? []),
    ),
    ...each('deny', denied),
    ...each('mask', linux.maskedPaths ?? []),
    ...each('lock', linux.readonlyPaths ?? []),
    ...mounts.flatMap(mountKeys),
  ];
}
