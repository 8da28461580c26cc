// Listers and helpers shared by the VolumeSnapshot and VolumeSnapshotContent reconcilers.

import type { Env } from '../../../base/env/env.ts';
import type { TraceContext } from '../../../base/env/trace.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/generated/types.ts';
import type {
  EventRecorder,
  KubernetesObject,
  Lister,
  Resource,
  RestClient,
  VolumeSnapshot,
  VolumeSnapshotClass,
  VolumeSnapshotContent,
} from '../../client/index.ts';

export interface SnapshotStore {
  env: Env;
  client: RestClient;
  recorder: EventRecorder;
  claims: Lister<PersistentVolumeClaim>;
  volumes: Lister<PersistentVolume>;
  snapshots: Lister<VolumeSnapshot>;
  contents: Lister<VolumeSnapshotContent>;
  classes: Lister<VolumeSnapshotClass>;
}

/** Adds and removes finalizers, updating the object only if they change. */
export async function withFinalizers<T extends KubernetesObject>(
  client: RestClient,
  of: Resource<T>,
  object: T,
  change: { add?: string[]; remove?: string[] },
  trace: TraceContext,
): Promise<T> {
  const { add = [], remove = [] } = change;
  const present = object.metadata.finalizers ?? [];
  const finalizers = [...new Set([...present, ...add])].filter((each) => !remove.includes(each));
  if (finalizers.length === present.length) return object;
  return client.update(of, { ...object, metadata: { ...object.metadata, finalizers } }, { trace });
}
