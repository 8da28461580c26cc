// Copies a cluster's storage, so that each PVC keeps its volume and each volume the nodes that can mount it.

import type {
  Node,
  NodeSelectorRequirement,
  PersistentVolume,
  PersistentVolumeClaim,
} from '../../../kubernetes/api/generated/types.ts';
import { nodeSelectorMatches } from '../../../kubernetes/client/component-helpers/node-affinity.ts';
import {
  storageConflict,
  storageLabel,
  storageLocationOf,
} from '../../../kubernetes/client/component-helpers/storage-location.ts';
import { withoutServerFields } from '../../../tools/kubectl/export/objects.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { hostnameLabel } from './nodes.ts';
import { ofKind } from './workloads.ts';

/** A copy without the server's fields, and still reserved for the PVC that it names. */
export function copyVolume(object: KubeObject): KubeObject {
  const { namespace, name } = (object as unknown as PersistentVolume).spec?.claimRef ?? {};
  const copy = withoutServerFields(object);
  if (namespace && name) copy.spec = { ...copy.spec, claimRef: { namespace, name } };
  return copy;
}

/** Data in the browser or on a Docker engine is out of the reach of other nodes. Simulated nodes have no location. */
function restrictToItsLocation(copy: PersistentVolume, original: PersistentVolume, nodes: readonly Node[]): void {
  delete copy.metadata.labels?.[storageLabel];
  const affinity = original.spec.nodeAffinity?.required;
  const isReachable = (node: Node) => !storageConflict(original, storageLocationOf(node));
  const expressions = (affinity?.nodeSelectorTerms ?? []).flatMap(({ matchExpressions = [] }) => matchExpressions);
  if (nodes.every(isReachable) && !expressions.some(({ key }) => key === storageLabel)) return;

  const values = nodes
    .filter((node) => isReachable(node) && (!affinity || nodeSelectorMatches(affinity, node)))
    .map(({ metadata }) => metadata.labels?.[hostnameLabel] ?? metadata.name);
  const onThoseNodes: NodeSelectorRequirement =
    values.length > 0
      ? { key: hostnameLabel, operator: 'In', values }
      : { key: hostnameLabel, operator: 'DoesNotExist' };
  copy.spec.nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [onThoseNodes] }] } };
}

function copyClaim(object: KubeObject): KubeObject {
  const { spec, status } = object as unknown as PersistentVolumeClaim;
  const copy = withoutServerFields(object);
  if (status?.phase !== 'Bound') return copy;
  // The data source has done its work, and a snapshot is not copied.
  const { dataSource: _, dataSourceRef: __, ...rest } = copy.spec ?? {};
  return { ...copy, spec: { ...rest, volumeName: spec.volumeName ?? '' } };
}

/** Includes what controllers created, such as the PVCs of a StatefulSet. `claims` are those to copy. */
export function copyStorage(
  all: readonly KubeObject[],
  claims: readonly KubeObject[],
  nodes: readonly Node[],
): KubeObject[] {
  const bound = new Set(claims.map(({ spec }) => spec?.['volumeName']));
  const volumes = ofKind(all, 'PersistentVolume')
    .filter(({ metadata, status }) => bound.has(metadata.name) || status?.['phase'] === 'Available')
    .map((original) => {
      const copy = copyVolume(original);
      const volume = copy as unknown as PersistentVolume;
      delete volume.metadata.annotations;
      delete volume.metadata.finalizers;
      restrictToItsLocation(volume, original as unknown as PersistentVolume, nodes);
      return copy;
    });
  return [...ofKind(all, 'StorageClass').map(withoutServerFields), ...volumes, ...claims.map(copyClaim)];
}
