// Strategies for PVs, PVCs and CSI objects (pkg/registry/core/persistentvolume{,claim}, pkg/registry/storage).

import { rfc3339 } from '../../../base/env/clock.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type {
  CSIDriver,
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
} from '../../api/generated/types.ts';
import type { KubeObject } from '../object.ts';
import type { Strategy } from '../registry/strategy.ts';
import { claimWarnings, storageCapacityWarnings, storageClassWarnings, volumeWarnings } from './storage-warnings.ts';

const asVolume = (object: KubeObject) => object as unknown as PersistentVolume;
const asClaim = (object: KubeObject) => object as unknown as PersistentVolumeClaim;

const volume: Strategy = {
  returnDeletedObject: true,
  prepareForCreate(object, { env }) {
    asVolume(object).status = { phase: 'Pending', lastPhaseTransitionTime: rfc3339(env.clock.now()) };
  },
  subresources: {
    status: {
      /** Updates lastPhaseTransitionTime when the phase changes, unless the client set it. */
      prepare(object, old, { env }) {
        const it = asVolume(object);
        const before = asVolume(old).status ?? {};
        const { phase, lastPhaseTransitionTime = before.lastPhaseTransitionTime } = it.status ?? {};
        const stale = phase !== before.phase && lastPhaseTransitionTime === before.lastPhaseTransitionTime;
        const time = stale ? rfc3339(env.clock.now()) : lastPhaseTransitionTime;
        it.status = { ...it.status, ...(time !== undefined && { lastPhaseTransitionTime: time }) };
      },
    },
  },
  warnings: volumeWarnings,
};

const isPvcOrSnapshot = ({ kind, apiGroup = '' }: { kind?: string; apiGroup?: string }) =>
  (kind === 'PersistentVolumeClaim' && apiGroup === '') ||
  (kind === 'VolumeSnapshot' && apiGroup === 'snapshot.storage.k8s.io');

/** Drops a cross-namespace `dataSourceRef` (alpha) and, for compatibility, a `dataSource` of an unsupported kind. */
function dropSources(spec: PersistentVolumeClaimSpec, old: PersistentVolumeClaimSpec | undefined): void {
  if (spec.dataSourceRef?.namespace && !old?.dataSourceRef) delete spec.dataSourceRef;
  if (old?.dataSource || old?.dataSourceRef || spec.dataSourceRef) return;
  if (spec.dataSource && !isPvcOrSnapshot(spec.dataSource)) delete spec.dataSource;
}

/** Mirrors `dataSource` and `dataSourceRef` when only one is set. */
function alignSources(spec: PersistentVolumeClaimSpec): void {
  const { dataSource, dataSourceRef } = spec;
  if (dataSource && !dataSourceRef) spec.dataSourceRef = { ...dataSource };
  else if (dataSourceRef && !dataSource && !dataSourceRef.namespace) {
    const { namespace: _, ...local } = dataSourceRef;
    spec.dataSource = local;
  }
}

const claim: Strategy = {
  returnDeletedObject: true,
  prepareForCreate(object) {
    const it = asClaim(object);
    it.status = { phase: 'Pending' };
    dropSources(it.spec, undefined);
    alignSources(it.spec);
  },
  prepareForUpdate(object, old) {
    const { spec } = asClaim(object);
    const { spec: before } = asClaim(old);
    dropSources(spec, before);
    // Preserve `dataSourceRef` for an older client that knows only `dataSource`.
    if (spec.dataSource && !spec.dataSourceRef && before.dataSourceRef && deepEqual(spec.dataSource, before.dataSource))
      spec.dataSourceRef = before.dataSourceRef;
    alignSources(spec);
  },
  warnings: claimWarnings,
};

const asDriver = (object: KubeObject) => object as unknown as CSIDriver;

const driver: Strategy = {
  requireResourceVersion: true,
  returnDeletedObject: true,
  prepareForCreate(object) {
    // alpha in v1.36
    delete asDriver(object).spec.preventPodSchedulingIfMissing;
  },
  prepareForUpdate(object, old) {
    const { spec } = asDriver(object);
    const before = asDriver(old).spec;
    if (before.preventPodSchedulingIfMissing === undefined) delete spec.preventPodSchedulingIfMissing;
    if (!deepEqual(spec, before)) object.metadata.generation = (old.metadata.generation ?? 0) + 1;
  },
};

/** The strategies of the storage resources, by "plural.group". */
export const storageStrategies: Record<string, Strategy> = {
  persistentvolumes: volume,
  persistentvolumeclaims: claim,
  'csidrivers.storage.k8s.io': driver,
  'csinodes.storage.k8s.io': { requireResourceVersion: true, returnDeletedObject: true },
  'csistoragecapacities.storage.k8s.io': { requireResourceVersion: true, warnings: storageCapacityWarnings },
  'storageclasses.storage.k8s.io': { returnDeletedObject: true, warnings: storageClassWarnings },
  'volumeattachments.storage.k8s.io': {
    requireResourceVersion: true,
    prepareStatusUpdate(object, old) {
      const { managedFields } = object.metadata;
      object.metadata = { ...old.metadata, ...(managedFields && { managedFields }) };
    },
    returnDeletedObject: true,
  },
  'volumeattributesclasses.storage.k8s.io': { returnDeletedObject: true },
};
