// Decides where a volume's data is stored (src/kubernetes/client/component-helpers/storage-location.ts).
// Invariant: in a cluster without Docker nodes, new volumes get no label.

import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import {
  browserLocation,
  dockerVolumeAnnotation,
  isOnDocker,
  type Lister,
  storageLabel,
  storageLocationOf,
  unassignedLocation,
  usesVolume,
} from '../../client/index.ts';

/** The labels of a new volume. `isConfigured` covers the time before the cluster's Docker nodes have registered. */
export function labelsForNewVolume(
  { spec }: PersistentVolumeClaim,
  nodes: Lister<Node>,
  isConfigured: boolean,
): Record<string, string> | undefined {
  const needsBrowser = spec.volumeMode === 'Block' || spec.dataSource || spec.dataSourceRef;
  if (needsBrowser || !(isConfigured || nodes.list().some(isOnDocker))) return undefined;
  return { [storageLabel]: unassignedLocation };
}

/** The node of a pod that uses the volume. */
export function consumerNode(volume: PersistentVolume, pods: Lister<Pod>, nodes: Lister<Node>): Node | undefined {
  return pods
    .list(volume.spec.claimRef?.namespace)
    .filter((pod) => !isPodTerminal(pod) && usesVolume(pod, volume))
    .map(({ spec }) => nodes.getByKey(spec.nodeName ?? ''))
    .find((node) => node !== undefined);
}

/** A user may have reset the label, so the Docker volume of an earlier location is forgotten. */
export function assignedTo(volume: PersistentVolume, node: Node): PersistentVolume {
  const { [dockerVolumeAnnotation]: _, ...annotations } = volume.metadata.annotations ?? {};
  const labels = { ...volume.metadata.labels, [storageLabel]: storageLocationOf(node) };
  return { ...volume, metadata: { ...volume.metadata, labels, annotations } };
}

export const describeLocation = (node: Node): string =>
  storageLocationOf(node) === browserLocation ? 'in the browser' : `on the Docker engine of ${node.metadata.name}`;
