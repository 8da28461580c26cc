// Starts and inspects the container that provides a node's network namespace and runs its agent.

import type { NodeNetworkConfig } from '../../../kubernetes/cri/node-os.ts';
import type { Agent } from '../../machine/agent.ts';
import type { DockerClient } from '../client/client.ts';
import { clusterLabel, configLabel, filtersFor } from '../client/labels.ts';
import { type BoundMount, checkSources } from '../storage/node-mounts.ts';
import { ensureAgentImage } from './agent-image.ts';
import type { AgentSession } from './agent-session.ts';
import { hostPidOf } from './host-tools.ts';
import { findOwnContainer, type InspectedNode, refuseSecondKubelet } from './node-ownership.ts';
import { mountsLabel, type NodeNames, networkRequest, nodeRequest } from './node-requests.ts';
import { killContainers } from './node-resources.ts';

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

/** Adopts or creates the container and its network, and starts it unless it runs. Resolves with its ID. */
export async function startNodeContainer(
  docker: DockerClient,
  names: NodeNames,
  network: NodeNetworkConfig,
  mounts: readonly BoundMount[],
): Promise<string> {
  const image = await ensureAgentImage(docker);
  let found = await findOwnContainer(docker, names);
  // A prune removes the network of a stopped container, which then cannot start.
  const networks = await docker.json<unknown[]>('GET', '/networks', { query: { filters: filtersFor(names.nodeName) } });
  const hasNetwork = networks.length > 0;
  // It has another agent version or other mounts, or belongs to a cluster that no longer exists.
  const isOutdated = ({ Image, Config: { Labels } }: InspectedNode) =>
    Image !== image ||
    Labels?.[configLabel] !== mountsLabel(mounts) ||
    (Labels?.[clusterLabel] ?? '') !== names.cluster;
  if (found && (!hasNetwork || isOutdated(found))) {
    await docker.json('DELETE', `/containers/${found.Id}`, { query: { force: true, v: true } });
    found = undefined;
  }
  if (found) await refuseSecondKubelet(docker, names, found);
  if (!hasNetwork) await docker.json('POST', '/networks/create', { body: networkRequest(names, network.podCidr) });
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
  const ip = NetworkSettings.Networks[name]?.IPAddress ?? '';
  return { id, agent, ended, hostPid: await hostPidOf(agent, State.Pid), pid: State.Pid, ip };
}
