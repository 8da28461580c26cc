// Decides whether this process may act as a node on an engine.
// Invariants: a persistent cluster's node is never adopted by another cluster; only one process acts as a node at a time.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { type DockerClient, ifExists } from '../client/client.ts';
import { clusterLabel, nodeLabel } from '../client/labels.ts';
import type { NodeNames } from './node-requests.ts';
import { hasRunningAgent } from './node-resources.ts';

const claimAttempts = 50;
const claimRetryMs = 100;

export type Labels = Record<string, string> | null;

export interface InspectedNode {
  Id: string;
  Image: string;
  Config: { Labels: Labels };
  State: { Running: boolean; Pid: number };
  ExecIDs: string[] | null;
  NetworkSettings: { Networks: Record<string, { IPAddress: string }> };
}

export function refuseForeign({ nodeName, name }: NodeNames, kind: 'container' | 'volume', labels: Labels): void {
  if (labels?.[nodeLabel] !== nodeName)
    throw new RuntimeError('AlreadyExists', `the engine has a ${kind} "${name}" that is not this node's`);
}

/** The node's container, if it exists. Rejects if it belongs to the user or to another persistent cluster. */
export async function findOwnContainer(docker: DockerClient, names: NodeNames): Promise<InspectedNode | undefined> {
  const found = await ifExists(docker.json<InspectedNode>('GET', `/containers/${names.name}/json`));
  if (!found) return undefined;
  refuseForeign(names, 'container', found.Config.Labels);
  const owner = found.Config.Labels?.[clusterLabel];
  if (!owner || owner === names.cluster) return found;
  const removal = `docker rm -f $(docker ps -aq --filter label=${nodeLabel}=${names.nodeName})`;
  const what = `the engine at ${docker.socketPath} is in use as node ${names.nodeName} of another cluster`;
  throw new RuntimeError('AlreadyExists', `${what}: start that one, or remove its pods with: ${removal}`);
}

/** Two kubelets with the same node name would kill each other's pods. */
export async function refuseSecondKubelet(docker: DockerClient, names: NodeNames, found: InspectedNode): Promise<void> {
  if (await hasRunningAgent(docker, found))
    throw new RuntimeError('FailedPrecondition', `another Drydock is using this engine as node ${names.nodeName}`);
}

/** Rejects if the node belongs to another cluster, or has an agent although this process is not connected. */
export async function claimNode(
  docker: DockerClient,
  clock: Clock,
  names: NodeNames,
  isConnected: () => boolean,
): Promise<void> {
  for (let attempts = 1; ; attempts++) {
    const found = await findOwnContainer(docker, names);
    if (!found || isConnected()) return;
    try {
      return await refuseSecondKubelet(docker, names, found);
    } catch (error) {
      // The agent of a process that has just exited lingers briefly.
      if (attempts === claimAttempts) throw error;
      await sleep(clock, claimRetryMs);
    }
  }
}
