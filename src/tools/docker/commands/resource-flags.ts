// Turns the resource flags of create and run into a container's limits.

import { int, text } from '../../../base/command/flags.ts';
import type { ResourceOptions } from '../../../nodes/dockerd/resources.ts';
import type { Context } from '../client.ts';

export const resourceFlags = [
  text('memory', 'Memory limit', { short: 'm' }),
  text('memory-swap', 'Limit of memory plus swap, or -1. The node has no swap'),
  text('cpus', 'CPU limit'),
  int('cpu-quota', 'CPU time in each period, in microseconds'),
  int('cpu-period', 'The period of --cpu-quota, in microseconds (default 100000)'),
  int('cpu-shares', 'Relative CPU weight (default 1024)', { short: 'c' }),
  text('cpuset-cpus', 'The CPUs to run on. The node has only CPU 0'),
  int('pids-limit', 'Maximum number of processes and threads (default 512)'),
];

const size = /^(?<count>\d*\.?\d+) ?(?<unit>[kmgt]?)i?b?$/;
const unitSizes: Record<string, number> = { k: 1024, m: 1024 ** 2, g: 1024 ** 3, t: 1024 ** 4 };
const decimal = /^-?(\d+\.?|\d*\.\d+)$/;
const unlimited = -1;

function invalid({ flags }: Context, name: string, reason: string): Error {
  const short = flags.spec(name)?.short;
  const flag = short ? `-${short}, --${name}` : `--${name}`;
  return new Error(`invalid argument "${flags.string(name)}" for "${flag}" flag: ${reason}`);
}

function parseBytes(context: Context, name: string): number {
  const value = context.flags.string(name) || '0';
  const { count, unit = '' } = size.exec(value.toLowerCase())?.groups ?? {};
  if (!count) throw invalid(context, name, `invalid size: '${value}'`);
  return Math.round(Number(count) * (unitSizes[unit] ?? 1));
}

function parseCpus(context: Context): number {
  const value = context.flags.string('cpus') || '0';
  if (!decimal.test(value)) throw invalid(context, 'cpus', `failed to parse ${value} as a rational number`);
  return Number(value);
}

export function resourceOptions(context: Context): Required<ResourceOptions> {
  const { flags } = context;
  const hasUnlimitedSwap = flags.string('memory-swap') === String(unlimited);
  return {
    memory: parseBytes(context, 'memory'),
    memorySwap: hasUnlimitedSwap ? unlimited : parseBytes(context, 'memory-swap'),
    cpus: parseCpus(context),
    cpuQuota: flags.int('cpu-quota'),
    cpuPeriod: flags.int('cpu-period'),
    cpuShares: flags.int('cpu-shares'),
    cpusetCpus: flags.string('cpuset-cpus'),
    pidsLimit: flags.int('pids-limit'),
  };
}
