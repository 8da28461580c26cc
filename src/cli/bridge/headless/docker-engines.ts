// The Docker engines of a headless cluster, from the checks before it starts to the cleanup after it stops.
//
// Invariants: nothing is changed on any engine until all have passed the checks; the nodes of another persistent
// cluster, and nodes that another process is running, are never removed.

import type { Clock } from '../../../base/env/clock.ts';
import { allEnded } from '../../../base/lib/async/all-ended.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { allNodes, type ClusterConfig } from '../../../cluster/config/config.ts';
import { DockerClient } from '../../../nodes/docker/client/client.ts';
import { clusterLabel, nodeLabel } from '../../../nodes/docker/client/labels.ts';
import { DockerHost } from '../../../nodes/docker/host/host.ts';
import { removeNodeResources } from '../../../nodes/docker/host/node-resources.ts';
import { removeOwnImages } from '../../../nodes/docker/runtime/own-images.ts';
import { openDockerLog } from '../docker/docker-log.ts';
import { checkEngine } from '../docker/engine/check.ts';
import { lockEngine } from '../docker/engine/lock.ts';
import { dockerNodeName, nodeAddresses } from '../docker/node-addresses.ts';
import type { Lock } from '../files/directory-lock.ts';
import type { DockerOptions } from './options.ts';

export interface CheckedEngine {
  socketPath: string;
  /** Like "Docker 28.5.2 on Ubuntu, 4 CPUs, ...". */
  description: string;
  warnings: string[];
  nodeNames: string[];
  /** Nodes to remove first: those of an ephemeral cluster that crashed, and those that this cluster no longer has. */
  leftovers: string[];
}

export interface EngineRequest {
  docker: DockerOptions;
  config: ClusterConfig;
  /** The ID of a persistent cluster that has run before, or else empty. */
  cluster: string;
  clock: Clock;
}

export interface ReservedEngines {
  engines: CheckedEngine[];
  /** The audit log of a node. */
  log: (nodeName: string) => (command: string) => void;
  removeLeftovers(): Promise<void>;
  /** Removes what an ephemeral cluster has created. Its nodes must have stopped. */
  removeCluster(): Promise<void>;
  release(): Promise<void>;
}

type Labelled = { Labels: Record<string, string> | null };

const sharedNodeName = /^node-\d+$/;

/** Checks the engines, and keeps other headless clusters from using the same nodes. Rejects with the reason. */
export async function reserveEngines(request: EngineRequest): Promise<ReservedEngines> {
  const { docker, clock } = request;
  const locks: Lock[] = [];
  const release = async () => void (await Promise.all(locks.splice(0).map((lock) => lock.release())));
  try {
    for (const socketPath of docker.sockets) {
      // Explains a missing socket, which the lock would not.
      await new DockerClient(socketPath).version();
      const [firstNode = ''] = nodeNamesOn(request, socketPath);
      locks.push(await lockEngine(socketPath, firstNode));
    }
    const engines = await checkEngines(request);
    const log = openDockerLog(docker.log, clock);
    const remove = (socketPath: string, nodeName: string) =>
      removeNodeResources(new DockerClient(socketPath, log(nodeName)), nodeName);
    const removeFrom = async ({ socketPath, nodeNames }: CheckedEngine) => {
      const client = new DockerClient(socketPath, log(nodeNames[0] ?? ''));
      const owners = await ownersOfNodes(client);
      const ephemeral = nodeNames.filter((name) => owners.get(name) === '');
      await allEnded(ephemeral.map((name) => remove(socketPath, name)));
      if (docker.nodes) await removeOwnImages(client);
    };
    return {
      engines,
      log,
      release,
      async removeLeftovers() {
        await Promise.all(
          engines.flatMap(({ socketPath, leftovers }) => leftovers.map((name) => remove(socketPath, name))),
        );
      },
      async removeCluster() {
        await allEnded(engines.map(removeFrom)).catch((error: unknown) => {
          throw new Error(`cannot remove the cluster's containers, so the next start will: ${messageOf(error)}`);
        });
      },
    };
  } catch (error) {
    await release();
    throw error;
  }
}

/** Only reads. Rejects with the reason if an engine cannot run its nodes. */
export async function checkEngines(request: EngineRequest): Promise<CheckedEngine[]> {
  const checked: CheckedEngine[] = [];
  for (const socketPath of request.docker.sockets) checked.push(await check(request, socketPath));
  return checked;
}

async function check(request: EngineRequest, socketPath: string): Promise<CheckedEngine> {
  const { docker, config, cluster, clock } = request;
  const client = new DockerClient(socketPath);
  const nodeNames = nodeNamesOn(request, socketPath);
  const isLeftover = ([name, owner]: [string, string]) => {
    if (owner !== '') return owner === cluster && !nodeNames.includes(name);
    return nodeNames.some((own) => sharedNodeName.test(own)) ? sharedNodeName.test(name) : nodeNames.includes(name);
  };
  const leftovers = [...(await ownersOfNodes(client))].filter(isLeftover).map(([name]) => name);
  const affected = [...new Set([...nodeNames, ...leftovers])];
  const podSubnet = docker.nodes ? subnetsOf(config) : [nodeAddresses(docker.sockets.indexOf(socketPath)).podCidr];
  const wanted = { nodeNames: affected, cluster, podSubnet };
  // Plain --docker has always started on any network, and its sockets may lead to other computers.
  const { description, warnings } = await checkEngine(socketPath, wanted, { ignoreHostNetworks: !docker.nodes });
  await Promise.all(affected.map((nodeName) => new DockerHost(client, clock, { nodeName, cluster }).claim()));
  return { socketPath, description, warnings, nodeNames, leftovers: leftovers.sort() };
}

/** The nodes' pod CIDRs if they are fixed, and otherwise the range from which they will be assigned. */
function subnetsOf(config: ClusterConfig): string | string[] {
  const fixed = allNodes(config).flatMap(({ podCidr }) => podCidr ?? []);
  return fixed.length > 0 ? fixed : config.networking.podSubnet;
}

const nodeNamesOn = ({ docker, config }: EngineRequest, socketPath: string): string[] =>
  docker.nodes ? allNodes(config).map(({ name }) => name) : [dockerNodeName(docker.sockets.indexOf(socketPath))];

/** The nodes that have resources on the engine, each with the ID of its cluster, which is empty if that is ephemeral. */
async function ownersOfNodes(docker: DockerClient): Promise<Map<string, string>> {
  const query = { filters: JSON.stringify({ label: [nodeLabel] }) };
  const [containers, networks, { Volumes }] = await Promise.all([
    docker.json<Labelled[]>('GET', '/containers/json', { query: { ...query, all: true } }),
    docker.json<Labelled[]>('GET', '/networks', { query }),
    docker.json<{ Volumes: Labelled[] | null }>('GET', '/volumes', { query }),
  ]);
  const owners = new Map<string, string>();
  for (const { Labels } of [...containers, ...networks, ...(Volumes ?? [])]) {
    const name = Labels?.[nodeLabel];
    if (name) owners.set(name, owners.get(name) || (Labels[clusterLabel] ?? ''));
  }
  return owners;
}
