// Starts and inspects the container that provides a node's network namespace and runs its agent.

import type { Agent } from '../../../machine/agent.ts';
import type { NodeNetworkConfig } from '../../node-os.ts';
import type { DockerClient } from '../client/client.ts';
import { clusterLabel, configLabel } from '../client/labels.ts';
import { type BoundMount, checkSources } from '../storage/node-mounts.ts';
import { ensureAgentImage } from './agent-image.ts';
import type { AgentSession } from './agent-session.ts';
import { findOwnContainer, type InspectedNode, refuseSecondKubelet } from './node-ownership.ts';
import { mountsLabel, type NodeNames, nodeRequest } from './node-requests.ts';
import { killContainers } from './node-resources.ts';

const parentPidLine = /^PPid:\s+(?<pid>\d+)/m;

/** The node's container as it runs now. */
export interface NodeContainer {
  id: string;
  agent: Agent;
  /** Resolves when the session with that agent is over. */
  ended: Promise<void>;
  /** A process in the engine's mount namespace. */
  hostPid: number;
  /** The init process of the node's container, in the node's network namespace. */
  pid: number;
  /** Its address on the node's Docker network, which is its pods' gateway. */
  ip: string;
  network: Pick<NodeNetworkConfig, 'podCidr' | 'nodeIp'>;
}

/** Adopts or creates the container, and starts it unless it runs. Resolves with its ID. */
export async function startNodeContainer(
  docker: DockerClient,
  names: NodeNames,
  network: NodeNetworkConfig,
  mounts: readonly BoundMount[],
): Promise<string> {
  const image = await ensureAgentImage(docker);
  let found = await findOwnContainer(docker, names);
  // It has another agent version or other mounts, or belongs to a cluster that no longer exists.
  const isOutdated = ({ Image, Config: { Labels } }: InspectedNode) =>
    Image !== image ||
    Labels?.[configLabel] !== mountsLabel(mounts) ||
    (Labels?.[clusterLabel] ?? '') !== names.cluster;
  if (found && isOutdated(found)) {
    await docker.json('DELETE', `/containers/${found.Id}`, { query: { force: true, v: true } });
    found = undefined;
  }
  if (found) await refuseSecondKubelet(docker, names, found);
  const create = { query: { name: names.name }, body: nodeRequest(names, image, network, mounts) };
  const id = found?.Id ?? (await docker.json<{ Id: string }>('POST', '/containers/create', create)).Id;
  if (!found?.State.Running) {
    // Pods that outlived the node's container have lost their network. They restart, as after a reboot.
    await killContainers(docker, names.nodeName);
    checkSources(mounts);
    await docker.json('POST', `/containers/${id}/start`);
  }
  return id;
}

/** The container's processes and its address on the Docker network `name`. */
export async function inspectNodeContainer(
  docker: DockerClient,
  name: string,
  id: string,
  { agent, ended }: AgentSession,
): Promise<Omit<NodeContainer, 'network'>> {
  const { State, NetworkSettings } = await docker.json<InspectedNode>('GET', `/containers/${id}/json`);
  const [status] = await agent.read([`/proc/${State.Pid}/status`]);
  const parentPid = parentPidLine.exec(new TextDecoder().decode(status))?.groups?.['pid'];
  const ip = NetworkSettings.Networks[name]?.IPAddress ?? '';
  return { id, agent, ended, hostPid: Number(parentPid) || 1, pid: State.Pid, ip };
}
