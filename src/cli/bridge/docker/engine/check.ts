// Checks that a Docker engine can run a cluster's nodes, before anything is created on it.

import { pluralize } from '../../../../base/lib/pluralize.ts';
import { DockerClient, type EngineVersion } from '../../../../nodes/docker/client/client.ts';
import { checkDockerNetworks, checkHostNetworks, checkNodeNames, type NodesWanted } from './conflicts.ts';
import { checkDiskSpace } from './disk-space.ts';
import { checkSupport, type EngineInfo } from './support.ts';

/** Rejects with the reason and a remedy. It only reads. `description` is like "Docker 28.5.2 on Ubuntu, 4 CPUs, ...". */
export async function checkEngine(
  socketPath: string,
  nodes: NodesWanted,
  { ignoreHostNetworks = false } = {},
): Promise<{ version: string; description: string; warnings: string[] }> {
  const docker = new DockerClient(socketPath);
  const [version, info] = await Promise.all([docker.version(), docker.json<EngineInfo>('GET', '/info')]);
  checkSupport(socketPath, version, info);
  await checkDiskSpace(info);
  await checkNodeNames(docker, nodes);
  const ownSubnets = await checkDockerNetworks(docker, nodes);
  const warnings = ignoreHostNetworks ? [] : checkHostNetworks(nodes, ownSubnets);
  return { version: version.Version, description: descriptionOf(version, info), warnings };
}

function descriptionOf({ Version }: EngineVersion, { OperatingSystem, NCPU, MemTotal }: EngineInfo): string {
  const memory = `${(MemTotal / 2 ** 30).toFixed(1)} GiB of memory`;
  return `Docker ${Version} on ${OperatingSystem}, ${pluralize(NCPU, 'CPU')}, ${memory}`;
}
