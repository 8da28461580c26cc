// Assertions about volumes and their mounts, for use inside `criterion`.

import type { PersistentVolume, PodSpec } from '../../src/kubernetes/api/generated/types.ts';
import type { Look } from '../../src/lessons/check.ts';
import { mountAt, must, read, rolledOut, same, templateOf } from './criteria.ts';

export const volumes = (look: Look) => look.list<PersistentVolume>('/api/v1/persistentvolumes');

/** The volume that a PVC is bound to. */
export async function volumeOf(look: Look, claim: string): Promise<PersistentVolume> {
  const { spec, status } = await read(look, 'PersistentVolumeClaim', claim);
  same(`The phase of the PVC ${claim}`, status?.phase, 'Bound');
  const volume = (await volumes(look)).find(({ metadata }) => metadata.name === spec?.volumeName);
  must(volume && !volume.metadata.deletionTimestamp, `The PersistentVolume ${spec?.volumeName} is being deleted.`);
  return volume;
}

/** The volume that a pod's first container mounts at a path, whole and read-write. */
export function writableAt(pod: PodSpec, path: string | undefined) {
  const { mount, volume } = mountAt(pod, pod.containers[0]!, path);
  const part = mount.subPath || mount.subPathExpr;
  must(!part, `Only the subdirectory ${part} of the volume is mounted at ${path}.`);
  must(!mount.readOnly && !volume.persistentVolumeClaim?.readOnly, `The volume at ${path} is read-only.`);
  return volume;
}

/** Asserts that a Deployment is available, with a PVC mounted at a path. */
export async function mountsClaim(look: Look, name: string | undefined, claim: string, path: string | undefined) {
  const { pod } = await templateOf(look, name);
  same(`The PVC that ${name} mounts at ${path}`, writableAt(pod, path).persistentVolumeClaim?.claimName, claim);
  await rolledOut(look, name);
}
