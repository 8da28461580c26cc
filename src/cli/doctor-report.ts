// The facts in the report of `drydock doctor`. People publish it, so it names neither them nor their computer.

import { homedir, release, type } from 'node:os';
import { pluralize } from '../base/lib/pluralize.ts';
import { version } from '../base/lib/version.ts';
import type { EngineVersion } from '../nodes/docker/client/client.ts';
import type { EngineInfo } from './bridge/docker/engine/support.ts';

/** More fields of GET /info. Engines other than Docker's lack some. */
export interface EngineDetails extends EngineInfo {
  KernelVersion?: string;
  CgroupVersion?: string;
  CgroupDriver?: string;
  MemoryLimit?: boolean;
  CpuCfsQuota?: boolean;
  Driver?: string;
  DriverStatus?: [string, string][] | null;
  LoggingDriver?: string;
  DefaultRuntime?: string;
  FirewallBackend?: { Driver: string };
  Warnings?: string[] | null;
}

const unknown = 'unknown';

export const describeComputer = (): string[] => [
  `Drydock: ${version}`,
  `Node.js: ${process.version}`,
  `Computer: ${type()} ${release()}, ${process.arch}`,
];

/** Only chosen fields, because others hold proxy passwords, registries and the computer's name. */
export function describeEngine(engine: EngineVersion, info: EngineDetails): string[] {
  const { KernelVersion = unknown, CgroupVersion = unknown, CgroupDriver = unknown, Driver = unknown } = info;
  const components = (engine.Components ?? []).map(({ Name, Version }) => `${Name} ${Version}`);
  const limits = [...(info.MemoryLimit ? ['memory'] : []), ...(info.CpuCfsQuota ? ['CPU'] : [])];
  const isContainerdStore = info.DriverStatus?.some(([key]) => key === 'driver-type');
  // What follows an option's name may be a path.
  const security = (info.SecurityOptions ?? []).map((option) => option.replace(/^name=|,.*/g, ''));
  return [
    `Engine: ${engine.Version}, API ${engine.ApiVersion}, ${engine.Os}/${engine.Arch}`,
    `Components: ${components.join(', ') || unknown}`,
    `Engine's host: ${info.OperatingSystem}, ${pluralize(info.NCPU, 'CPU')}, ${(info.MemTotal / 2 ** 30).toFixed(1)} GiB`,
    `Kernel: ${KernelVersion}`,
    `Cgroups: version ${CgroupVersion}, driver ${CgroupDriver}, limits for ${limits.join(' and ') || 'nothing'}`,
    `Storage: ${Driver}, ${isContainerdStore ? 'containerd' : 'classic'} image store`,
    `Runtime: ${info.DefaultRuntime ?? unknown}, logging driver ${info.LoggingDriver ?? unknown}`,
    ...(info.FirewallBackend ? [`Firewall: ${info.FirewallBackend.Driver}`] : []),
    `Security: ${security.join(', ') || 'none'}`,
    ...(info.Warnings ?? []).map((warning) => `Engine says: ${warning.split('\n')[0]}`),
  ];
}

const homeOfAnyone = /\/(home|Users)\/[^/\s"':,]+/g;
/** An engine's or a proxy's address may have a user, a password and a private host name. */
const remoteAddress = /\b(ssh|tcp|https?|socks5h?):\/\/[^\s/"',]+/g;

/** Removes users' names and credentials from paths and URLs, which error messages quote. */
export function anonymize(text: string, home = homedir()): string {
  const withoutHome = home.length > 1 ? text.replaceAll(`${home}/`, '/HOME/') : text;
  return withoutHome.replace(homeOfAnyone, '/$1/USER').replace(remoteAddress, '$1://HOST');
}
