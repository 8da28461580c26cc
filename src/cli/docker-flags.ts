// The flags that the commands with Docker nodes share.

import { join } from 'node:path';
import type { Flags } from '../base/command/flags.ts';
import { maxPort } from '../base/lib/integer-limits.ts';
import { maxDockerNodes } from '../cluster/config/docker-cluster.ts';
import { isDns1123Label } from '../kubernetes/api/names.ts';
import { type BundledImages, type DockerSettings, hostAccessFlag } from '../nodes/docker/settings.ts';
import { commandLine } from './bridge/up/command-line.ts';
import { wholeNumber } from './flags.ts';

/** Throws if a value is neither a namespace nor, by itself, true or false. */
export function readHostAccess(flags: Flags): NonNullable<DockerSettings['hostAccess']> {
  const values = [...new Set(flags.list('allow-host-access'))];
  const [first = 'false'] = values;
  if (values.length <= 1 && isBoolean(first)) return first === 'true' ? 'allowed' : 'denied';
  if (values.some(isBoolean))
    throw new Error(`${hostAccessFlag} applies either to all namespaces or to those it names`);
  for (const value of values) {
    const [problem] = isDns1123Label(value);
    if (problem) throw new Error(`${hostAccessFlag} must name namespaces, not ${JSON.stringify(value)}: ${problem}`);
  }
  return values.toSorted();
}

const isBoolean = (value: string) => value === 'true' || value === 'false';

const readAccessSettings = (flags: Flags, subcommand: string): DockerSettings => ({
  hostAccess: readHostAccess(flags),
  command: commandLine(subcommand),
});

/** The settings of an engine that is a single node. The caller adds `bundledImages`. */
export const readDockerHostFlags = (flags: Flags, subcommand: string): DockerSettings => ({
  ...readAccessSettings(flags, subcommand),
  nodeIsHost: true,
});

/** Throws if a value is invalid. The caller adds `bundledImages`. */
export function readDockerClusterFlags(
  flags: Flags,
  subcommand: string,
): {
  nodes: number | undefined;
  settings: DockerSettings;
} {
  return {
    nodes: flags.changed('nodes') ? wholeNumber(flags, 'nodes', 1, maxDockerNodes) : undefined,
    settings: {
      ...readAccessSettings(flags, subcommand),
      publish: parsePublish(flags.list('publish').filter(Boolean)),
    },
  };
}

const portMapping = /^(?<local>\d+):(?<cluster>\d+)$/;
const isPort = (port: number) => port >= 1 && port <= maxPort;

/** Returns the local port of each port of the cluster. */
function parsePublish(entries: string[]): Record<number, number> {
  const localPorts: Record<number, number> = {};
  for (const entry of entries) {
    const groups = portMapping.exec(entry)?.groups;
    const local = Number(groups?.['local']);
    const cluster = Number(groups?.['cluster']);
    if (!isPort(local) || !isPort(cluster))
      throw new Error(
        `--publish must be LOCAL:CLUSTER, two ports from 1 to ${maxPort} such as 8080:80, not ${JSON.stringify(entry)}`,
      );
    if (cluster in localPorts) throw new Error(`--publish names the cluster's port ${cluster} twice`);
    if (Object.values(localPorts).includes(local)) throw new Error(`--publish names the local port ${local} twice`);
    localPorts[cluster] = local;
  }
  return localPorts;
}

/** The images of the built page in `site`. The folder may not exist yet, because `npm start` fills it while it serves. */
export const bundledImagesOf = (site: string, offline: boolean): BundledImages => ({
  directory: join(site, 'images'),
  offline,
});
