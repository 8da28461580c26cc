// Diagnoses a volume whose data is stored where a node cannot reach it: in the browser, or on a Docker engine.

import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../../kubernetes/api/generated/types.ts';
import {
  dockerVolumeAnnotation,
  isOnDocker,
  isUnlabelledStaticVolume,
  storageConflict,
  storageLabel,
  storageLocationOf,
} from '../../../kubernetes/client/component-helpers/storage-location.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import { code, type Explanation } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { dataCauses, type locationClauses } from './data-causes.ts';

const maxListedNodes = 3;
const notCopied = 'Sandbox files, links, forks and backups do not contain data on Docker engines.';

export const locationField = (object: Node | PersistentVolume) =>
  field(object, `metadata.labels[${storageLabel}]`, object.metadata.labels?.[storageLabel]);

/** A copy of a sandbox has the Nodes of the original's Docker hosts, but no processes for them. */
export const isAbsentDockerNode = ({ processes }: ClusterReader, node: Node): boolean =>
  isOnDocker(node) && processes.length > 0 && !processes.some(({ name }) => name === node.metadata.name);

/** The diagnosis of the node itself, or of a pod on it. */
export function explainAbsentDockerNode(node: Node, { isOfPod = false } = {}): Explanation {
  const absent = dataCauses.dockerHostAbsent({ ...locatedAt(locationField(node)), isOfPod });
  return { ...stuckOn(absent), facts: [notCopied] };
}

export const canMount = (volume: PersistentVolume, node: Node): boolean =>
  storageConflict(volume, storageLocationOf(node)) === undefined;

/** Why some node cannot mount the volume. */
export function locationOf(volume: PersistentVolume): keyof typeof locationClauses {
  if (volume.spec.volumeMode === 'Block') return 'block';
  if (isUnlabelledStaticVolume(volume)) return 'unlabelled';
  return isOnDocker(volume) ? 'docker' : 'browser';
}

/** Undefined if one of the nodes can mount the volume. They are those that the pod could use. */
export function explainLocation(volume: PersistentVolume, nodes: readonly Node[]): Explanation | undefined {
  if (nodes.length === 0 || nodes.some((node) => canMount(volume, node))) return undefined;
  const location = locationOf(volume);
  const defect = location === 'block' ? field(volume, 'spec.volumeMode', 'Block') : locationField(volume);
  const unreachable = dataCauses.volumeOutOfReach({
    ...locatedAt(defect, ...nodes.slice(0, maxListedNodes).map(locationField)),
    location,
    nodes: nodes.map(({ metadata }) => metadata.name),
  });
  const dockerVolume = volume.metadata.annotations?.[dockerVolumeAnnotation];
  const facts = [
    ...(dockerVolume ? [`The data is in the Docker volume ${code(dockerVolume)}.`] : []),
    ...(isOnDocker(volume) ? [notCopied] : []),
  ];
  return { ...stuckOn(unreachable), facts };
}

/** As `explainLocation`, for a pod that could use any node that this sandbox is connected to. */
export async function explainLocationInCluster(
  reader: ClusterReader,
  volume: PersistentVolume,
): Promise<Explanation | undefined> {
  const present = (await reader.list<Node>('Node')).filter((node) => !isAbsentDockerNode(reader, node));
  return explainLocation(volume, present);
}

/** Undefined unless the pod is on a node that cannot mount the claim's volume. */
export async function explainLocationFor(
  reader: ClusterReader,
  pod: Pod,
  { spec }: PersistentVolumeClaim,
): Promise<Explanation | undefined> {
  const volume = await find<PersistentVolume>(reader, { kind: 'PersistentVolume', name: spec.volumeName ?? '' });
  const node = await find<Node>(reader, { kind: 'Node', name: pod.spec.nodeName ?? '' });
  return volume && node && explainLocation(volume, [node]);
}
