// Validates a container's resource limits, and turns them into cgroup settings.

import type { LinuxContainerResources } from '../../kubernetes/cri/runtime.ts';
import type { ContainerOptions } from './api.ts';

export type ResourceOptions = Pick<
  ContainerOptions,
  'memory' | 'memorySwap' | 'cpus' | 'cpuQuota' | 'cpuPeriod' | 'cpuShares' | 'cpusetCpus' | 'pidsLimit'
>;

const minMemoryBytes = 6 * 2 ** 20;
const minCpus = 0.01;
const nodeCpus = 1;
const onlyCpu = /^0(-0)?$/;
const defaultMaxProcesses = 512;
/** A 32-bit kernel refuses a higher limit, since it has no more PIDs. */
const kernelMaxProcesses = 32_768;
/** In microseconds. */
const cfs = { min: 1000, maxPeriod: 1_000_000, defaultPeriod: 100_000 };
const shares = { min: 2, default: 1024, max: 262_144 };
const weights = { min: 1, default: 100, max: 10_000 };

export function validateResources(options: ResourceOptions): void {
  const { memory = 0, memorySwap = 0, cpus = 0, cpuQuota = 0, cpuPeriod = 0, cpuShares = 0, cpusetCpus } = options;
  if (memory !== 0 && memory < minMemoryBytes) {
    throw new Error(
      'Minimum memory limit allowed is 6MB: a number without a unit is in bytes, so write 64m for 64 MiB',
    );
  }
  if (memorySwap > 0 && memory === 0) {
    throw new Error('You should always set the Memory limit when using Memoryswap limit, see usage');
  }
  if (memorySwap > 0 && memorySwap < memory) {
    throw new Error('Minimum memoryswap limit should be larger than memory limit, see usage');
  }
  if (cpus !== 0 && cpus < minCpus) {
    throw new Error('range of CPUs is from 0.01 to 1.00, as there are only 1 CPUs available');
  }
  if (cpus > 0 && cpuPeriod > 0) throw new Error('Conflicting options: Nano CPUs and CPU Period cannot both be set');
  if (cpus > 0 && cpuQuota > 0) throw new Error('Conflicting options: Nano CPUs and CPU Quota cannot both be set');
  if (cpuPeriod !== 0 && (cpuPeriod < cfs.min || cpuPeriod > cfs.maxPeriod)) {
    throw new Error('CPU cfs period can not be less than 1ms (i.e. 1000) or larger than 1s (i.e. 1000000)');
  }
  if (cpuQuota > 0 && cpuQuota < cfs.min) throw new Error('CPU cfs quota can not be less than 1ms (i.e. 1000)');
  if (cpuShares < 0) throw new Error(`invalid CPU shares (${cpuShares}): value must be a positive integer`);
  if (cpuShares !== 0 && (cpuShares < shares.min || cpuShares > shares.max)) {
    throw new Error(`invalid CPU shares (${cpuShares}): the range is from ${shares.min} to ${shares.max}`);
  }
  if (cpusetCpus && !onlyCpu.test(cpusetCpus)) {
    throw new Error(`Requested CPUs are not available - requested ${cpusetCpus}, available: 0`);
  }
}

/** Limits that have no effect here. */
export function resourceWarnings({ memory = 0, memorySwap = 0, cpus = 0 }: ResourceOptions): string[] {
  const warnings: string[] = [];
  if (memorySwap !== 0 && memorySwap !== memory) warnings.push('The node has no swap. Memory limited without swap.');
  if (cpus > nodeCpus) warnings.push(`The node has one CPU, so a limit of ${cpus} CPUs has no effect.`);
  return warnings;
}

export function containerResources(options: ResourceOptions): LinuxContainerResources {
  const { memory = 0, cpus = 0, cpuQuota = 0, cpuPeriod, cpuShares } = options;
  return {
    // If the node runs out of memory, these containers are killed before its pods.
    oomScoreAdj: 1000,
    memoryLimitInBytes: memory,
    cpuQuota: cpuQuota > 0 ? cpuQuota : Math.round(cpus * cfs.defaultPeriod),
    cpuPeriod: cpuPeriod || cfs.defaultPeriod,
    ...(cpuShares && { cpuShares }),
  };
}

export const maxProcesses = ({ pidsLimit = 0 }: ResourceOptions): number =>
  pidsLimit > 0 ? Math.min(pidsLimit, kernelMaxProcesses) : defaultMaxProcesses;

/** Agent steps that apply the CPU shares to the sandbox's cgroup, which is the one that competes with other containers. */
export function cpuWeightSteps(cgroup: string, cpuShares: number): string[] {
  const weight = Math.round((cpuShares * weights.default) / shares.default);
  const clamped = Math.min(Math.max(weight, weights.min), weights.max);
  return ['file', `/sys/fs/cgroup${cgroup}/cpu.weight`, '644', String(clamped)];
}
