// The dry run: lists the changes that a node would make to a Docker host, using only read-only requests.

import type { NodeNetworkConfig } from '../../../kubernetes/cri/node-os.ts';
import { DockerClient, ifExists } from '../client/client.ts';
import { formatRequest } from '../client/command-log.ts';
import { filtersFor, nodeLabel } from '../client/labels.ts';
import type { DockerNodeOptions } from '../index.ts';
import { agentImage } from './agent-image.ts';
import { networkRequest, nodeNames, nodeRequest, volumeRequest } from './node-requests.ts';

interface Info {
  ServerVersion: string;
  OperatingSystem: string;
  NCPU: number;
}

/** Returns the plan as lines of text. Rejects if the engine cannot be reached. */
export async function planOf(
  { socketPath, nodeName, cluster = '' }: Omit<DockerNodeOptions, 'log' | 'services'>,
  network: NodeNetworkConfig,
): Promise<string[]> {
  const docker = new DockerClient(socketPath, (command) => {
    throw new Error(`a dry run does nothing: ${command}`);
  });
  const { ServerVersion, OperatingSystem, NCPU } = await docker.json<Info>('GET', '/info');
  const names = nodeNames(nodeName, cluster);
  const image = (await agentImage(docker)).name;
  const steps = [
    {
      kind: 'image',
      at: `/images/${image}/json`,
      would: `POST /images/create: ${image}, imported from Drydock's bundled binary`,
    },
    { kind: 'volume', at: `/volumes/${names.name}`, would: post('/volumes/create', volumeRequest(names)) },
    {
      kind: 'network',
      at: `/networks/${names.name}`,
      would: post('/networks/create', networkRequest(names, network.podCidr)),
    },
    {
      kind: 'container',
      at: `/containers/${names.name}/json`,
      would: post(`/containers/create?name=${names.name}`, nodeRequest(names, image, network)),
    },
  ];
  const lines = [`${nodeName}: Docker ${ServerVersion} at ${socketPath}, ${OperatingSystem}, ${NCPU} processors`];
  for (const { kind, at, would } of steps)
    lines.push((await ifExists(docker.json('GET', at))) ? `  has the ${kind} already` : `  would ${would}`);
  const own = await docker.json<unknown[]>('GET', '/containers/json', {
    query: { all: true, filters: filtersFor(nodeName) },
  });
  return [
    ...lines,
    "  then create, for each pod scheduled there, a sandbox container and the pod's containers; images are pulled by the engine",
    `  containers, networks and volumes without the label ${nodeLabel}=${nodeName} are left alone; ${own.length} containers have it now`,
  ];
}

const post = (path: string, body: unknown) => formatRequest('POST', path, body) ?? '';
