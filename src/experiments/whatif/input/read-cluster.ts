// Reads what `whatif` needs from the learner's cluster. It sends only GET requests.

import { Flags } from '../../../base/command/flags.ts';
import type { Clock } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { awaitsInit, canServe, hasApiServer } from '../../../cluster/availability.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { allNodes, rackAnnotation } from '../../../cluster/config/config.ts';
import { isDockerNode, isLinuxNode } from '../../../kubernetes/api/docker-nodes.ts';
import type { CoreV1Event, Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../../kubernetes/api/helpers/phase.ts';
import { parseTime } from '../../../kubernetes/api/time.ts';
import { listExportable } from '../../../tools/kubectl/export/objects.ts';
import { globalFlags, Kube } from '../../../tools/kubectl/kube.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Assumption, ScenarioNode } from '../scenario.ts';
import { apiIo } from './api-io.ts';
import type { RunningPod } from './build-scenario.ts';
import { foreignSliceSelector } from './infrastructure.ts';
import { InputError, UnreadableClusterError } from './input-error.ts';
import { copyNode, isNodeDown } from './nodes.ts';
import type { FirstProbeFailures } from './observed-timing.ts';
import { outermostOwners } from './owners.ts';
import { ofKind } from './workloads.ts';

/** The configuration tells the racks, the clock how long a pod has been starting, and the processes an outage. */
export type SourceCluster = Pick<Cluster, 'fetch'> & {
  config?: Cluster['config'] | undefined;
  /** With `after`, an API server that does not respond is given up on. */
  clock?: Pick<Clock, 'now'> & Partial<Pick<Clock, 'after'>>;
  processes?: Cluster['processes'];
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

/** Long enough for an election. A partitioned etcd has running processes, and fails requests only after minutes. */
const firstResponseSeconds = 10;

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

/** Why the API is not served. Requests would find that out only after their retries. */
function outageOf(cluster: SourceCluster): string | undefined {
  const { config } = cluster;
  const processes = cluster.processes?.() ?? [];
  // The view of a real cluster has no processes.
  if (!config || processes.length === 0 || canServe({ config, processes: () => processes })) return undefined;
  if (awaitsInit(processes)) return 'kubeadm init has not set up its control plane';
  if (!hasApiServer(processes)) return 'no API server is running';
  return config.etcd ? 'its external etcd is unreachable' : 'etcd has no quorum';
}

async function listObjects(cluster: SourceCluster, signal?: AbortSignal) {
  const outage = outageOf(cluster);
  if (outage) throw new UnreadableClusterError(`the cluster could not be read, because ${outage}`);

  const timeout = new AbortController();
  const cancelTimeout = cluster.clock?.after?.(firstResponseSeconds * 1000, () => timeout.abort());
  const io = apiIo(cluster, signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal);
  const { client } = new Kube(io, new Flags(globalFlags));
  try {
    const nodes = await client.json<{ items: Node[] }>('/api/v1/nodes').finally(cancelTimeout);
    const [objects, events, slices] = await Promise.all([
      listExportable(io),
      client.json<{ items: CoreV1Event[] }>('/api/v1/events', { query: { fieldSelector: 'reason=Unhealthy' } }),
      client.json<{ items: KubeObject[] }>('/apis/discovery.k8s.io/v1/endpointslices', {
        query: { labelSelector: foreignSliceSelector },
      }),
    ]);
    for (const slice of slices.items)
      objects.push({ ...slice, apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice' });
    return { objects, nodeObjects: nodes.items, events: events.items };
  } catch (cause) {
    signal?.throwIfAborted();
    const reason = timeout.signal.aborted
      ? `no response in ${firstResponseSeconds} s. It may be cut off from etcd, or etcd may have no quorum`
      : messageOf(cause);
    throw new UnreadableClusterError(`your objects could not be read from the API server: ${reason}`, { cause });
  }
}

export async function readCluster(cluster: SourceCluster, signal?: AbortSignal): Promise<ClusterContents> {
  const { objects, nodeObjects, events } = await listObjects(cluster, signal);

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
