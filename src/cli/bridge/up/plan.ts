// Decides what `drydock up` will do, and checks that it can. It changes nothing.

import { existsSync } from 'node:fs';
import { workerNodes } from '../../../cluster/config/config.ts';
import { dockerClusterConfig, maxDockerNodes } from '../../../cluster/config/docker-cluster.ts';
import { DockerClient } from '../../../nodes/docker/client/client.ts';
import { checkEngine } from '../docker/engine/check.ts';
import { findEngine } from '../docker/engine/find.ts';
import { commandLine } from './command-line.ts';
import { takeInventory } from './inventory.ts';
import { checkPublishedPorts } from './ports.ts';
import { type ClusterSettings, defaultSettings } from './settings/settings.ts';
import { type ClusterState, clusterLabelOf, type UpFiles } from './state.ts';

export interface UpRequest {
  /** Applies the command line to the stored settings. */
  resolveSettings(stored: ClusterSettings): Promise<ClusterSettings>;
  /** Default: the engine that was last named, or else the one that the Docker CLI would use. */
  socketPath?: string | undefined;
}

export interface UpPlan {
  id: string;
  /** The last run's state, unless the cluster is new or its file was lost. */
  previous: ClusterState | undefined;
  isNew: boolean;
  socketPath: string;
  /** Describes the engine. */
  engine: string;
  warnings: string[];
  settings: ClusterSettings;
  nodeNames: string[];
  /** The nodes that the engine does not have yet. */
  missing: { name: string; podCidr: string }[];
  /** The names of an earlier run's nodes that are no longer wanted. */
  surplus: string[];
}

const defaultNodes = 2;

/** Rejects with the reason and a remedy if the cluster cannot run. */
export async function planUp(files: UpFiles, request: UpRequest): Promise<UpPlan> {
  const previous = files.readCluster();
  const { socketPath = previous?.isEngineNamed ? previous.socketPath : findEngine() } = request;
  const docker = new DockerClient(socketPath);
  const found = await takeInventory(docker, [previous?.id ?? files.owner]);
  if (previous && previous.socketPath !== socketPath && found.clusters.length === 0)
    throw new Error(
      `the cluster was created on the engine at unix://${previous.socketPath}, not on unix://${socketPath}. ` +
        `Resume it with --docker=unix://${previous.socketPath}, or delete it with: ${commandLine('down --volumes')}`,
    );
  const settings = await request.resolveSettings(previous?.settings ?? defaultSettings(countOf(found.nodes)));
  const nodes = nodesOf(settings.nodes.length);
  const nodeNames = nodes.map(({ name }) => name);
  const existingId = previous?.id ?? found.clusters[0];
  const id = existingId ?? files.newClusterId();
  const wanted = { nodeNames, cluster: clusterLabelOf(id), podSubnet: nodes.map(({ podCidr }) => podCidr) };
  const { description, warnings } = await checkEngine(socketPath, wanted);
  await checkPublishedPorts(docker, settings.docker, found.nodes);
  return {
    id,
    previous,
    isNew: existingId === undefined && !existsSync(files.data),
    socketPath,
    engine: description,
    warnings,
    settings,
    nodeNames,
    missing: nodes.filter(({ name }) => !found.nodes.includes(name)),
    surplus: found.nodes.filter((name) => !nodeNames.includes(name)),
  };
}

/** The number of nodes that includes every node on the engine. */
function countOf(nodesOnEngine: readonly string[]): number {
  const last = nodesOf(maxDockerNodes).findLastIndex(({ name }) => nodesOnEngine.includes(name));
  return last === -1 ? defaultNodes : last + 1;
}

const nodesOf = (count: number) =>
  workerNodes(dockerClusterConfig(count)).map(({ name, podCidr = '' }) => ({ name, podCidr }));
