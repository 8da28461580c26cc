// Reads what `whatif` needs from the learner's cluster. It sends only GET requests.

import { isDockerNode, isLinuxNode } from '../../api/docker-nodes.ts';
import type { CoreV1Event, Node, Pod } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import { parseTime } from '../../api/time.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { allNodes, rackAnnotation } from '../../cluster/config/config.ts';
import { Flags } from '../../command/flags.ts';
import { listExportable } from '../../kubectl/export/objects.ts';
import { globalFlags, Kube } from '../../kubectl/kube.ts';
import type { KubeObject } from '../../kubectl/object.ts';
import type { Assumption, ScenarioNode } from '../scenario.ts';
import { apiIo } from './api-io.ts';
import type { RunningPod } from './build-scenario.ts';
import { InputError } from './input-error.ts';
import { copyNode, isNodeDown } from './nodes.ts';
import type { FirstProbeFailures } from './observed-timing.ts';
import { outermostOwners } from './owners.ts';
import { ofKind } from './workloads.ts';

/** The configuration tells the racks, and the clock how long a pod has been starting. */
export type SourceCluster = Pick<Cluster, 'fetch'> & {
  config?: Cluster['config'] | undefined;
  clock?: { now(): number };
};

export interface ClusterContents {
  objects: KubeObject[];
  nodeObjects: Node[];
  /** Those that are Ready. */
  nodes: ScenarioNode[];
  /** About the nodes. */
  assumptions: Assumption[];
  /** Without those that have ended or are being deleted. Includes those that wait for a node. */
  runningPods: RunningPod[];
  probeFailures: FirstProbeFailures;
}

function firstProbeFailures(events: readonly CoreV1Event[]): FirstProbeFailures {
  const times = new Map<string, number>();
  for (const { involvedObject, firstTimestamp } of events) {
    const time = parseTime(firstTimestamp ?? '');
    const { uid } = involvedObject;
    if (uid && time !== undefined) times.set(uid, Math.min(time, times.get(uid) ?? time));
  }
  return times;
}

export const downNodeAssumptions = (nodes: readonly Node[]): Assumption[] =>
  nodes.filter(isNodeDown).map(({ metadata }) => ({ object: { kind: 'Node', name: metadata.name }, type: 'nodeDown' }));

/** The rule of scheduler/scheduling/image-placement.ts needs the tab's image store, which a simulation lacks. */
function runtimeAssumptions(nodes: readonly Node[]): Assumption[] {
  const name = nodes.find(isDockerNode)?.metadata.name;
  return name && nodes.some(isLinuxNode) ? [{ object: { kind: 'Node', name }, type: 'mixedRuntimes' }] : [];
}

export async function readCluster(cluster: SourceCluster, signal?: AbortSignal): Promise<ClusterContents> {
  const io = apiIo(cluster, signal);
  const { client } = new Kube(io, new Flags(globalFlags));
  const [objects, { items: nodeObjects }, { items: events }] = await Promise.all([
    listExportable(io),
    client.json<{ items: Node[] }>('/api/v1/nodes'),
    client.json<{ items: CoreV1Event[] }>('/api/v1/events', { query: { fieldSelector: 'reason=Unhealthy' } }),
  ]);

  const racks = new Map((cluster.config ? allNodes(cluster.config) : []).map(({ name, rack }) => [name, rack]));
  const nodes = nodeObjects
    .filter((node) => !isNodeDown(node))
    .map((node) => {
      const rack = racks.get(node.metadata.name) ?? node.metadata.annotations?.[rackAnnotation];
      return { ...copyNode(node), ...(rack && { rack }) };
    });
  if (nodes.length === 0) throw new InputError('the cluster has no node that is Ready');

  const ownerOf = outermostOwners(objects);
  const runningPods = ofKind(objects, 'Pod')
    .map((object) => ({ pod: object as unknown as Pod, owner: ownerOf(object) }))
    .filter(({ pod }) => !isPodTerminal(pod) && !pod.metadata.deletionTimestamp);
  const assumptions = [...downNodeAssumptions(nodeObjects), ...runtimeAssumptions(nodeObjects)];
  return { objects, nodeObjects, nodes, assumptions, runningPods, probeFailures: firstProbeFailures(events) };
}
