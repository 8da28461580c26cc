// Resolves a PVC's data source: a snapshot or another PVC. Error messages follow upstream's external-provisioner.

import type { PersistentVolume, PersistentVolumeClaim } from '../../api/generated/types.ts';
import { compareQuantity } from '../../api/quantity.ts';
import {
  diskNameOf,
  isNotFound,
  isOnDocker,
  type Lister,
  namespacedKey,
  type RestClient,
  requestedStorage,
  snapshotGroup,
  volumeSnapshotContents,
  volumeSnapshots,
} from '../../client/index.ts';

/** The data source is invalid or not ready yet. */
export class SourceError extends Error {}

/**
 * The name of the disk or snapshot that `driver` should copy, or undefined for an empty volume. Rejects with
 * SourceError.
 */
export async function sourceOf(
  client: RestClient,
  claim: PersistentVolumeClaim,
  driver: string,
  { claims, volumes }: { claims: Lister<PersistentVolumeClaim>; volumes: Lister<PersistentVolume> },
): Promise<string | undefined> {
  const source = claim.spec.dataSource ?? claim.spec.dataSourceRef;
  if (!source) return undefined;
  const { kind, name, apiGroup = '' } = source;
  const { namespace = '' } = claim.metadata;
  const size = requestedStorage(claim);
  const failed = (why: string) =>
    new SourceError(`error getting handle for DataSource Type ${kind} by Name ${name}: ${why}`);
  if (kind === 'PersistentVolumeClaim' && apiGroup === '') {
    const from = claims.getByKey(namespacedKey(namespace, name));
    if (!from)
      throw failed(
        `error getting PVC ${name} (namespace "${namespace}") from api server: persistentvolumeclaims "${name}" not found`,
      );
    const volume = volumes.getByKey(from.spec.volumeName ?? '');
    if (from.status?.phase !== 'Bound' || !volume) throw failed(`the PVC ${name} is not bound yet`);
    if (volume.spec.csi?.driver !== driver) throw failed(`the volume of PVC ${name} was not provisioned by ${driver}`);
    if (isOnDocker(volume)) throw failed(`the data of PVC ${name} is on a Docker engine, where it cannot be cloned`);
    if (volume.spec.volumeMode !== (claim.spec.volumeMode ?? 'Filesystem'))
      throw failed(`the source PVC and destination PVCs must have the same volume mode for cloning`);
    const sourceSize = volume.spec.capacity?.['storage'] ?? '0';
    if (compareQuantity(size, sourceSize) < 0)
      throw failed(
        `error, new PVC request must be greater than or equal in size to the specified PVC data source, requested ${size} but source is ${sourceSize}`,
      );
    return diskNameOf(volume);
  }
  if (kind === 'VolumeSnapshot' && apiGroup === snapshotGroup) {
    const rethrowNotFound = (error: unknown) => {
      if (isNotFound(error))
        throw failed(`error getting snapshot ${name} from api server: ${(error as Error).message}`);
      throw error;
    };
    const { status } = await client.get(volumeSnapshots, { namespace, name }).catch(rethrowNotFound);
    if (!status?.readyToUse || !status.boundVolumeSnapshotContentName) throw failed(`snapshot ${name} is not Ready`);
    if (compareQuantity(size, status.restoreSize ?? '0') < 0)
      throw failed(
        `requested volume size ${size} is less than the size ${status.restoreSize} for the source snapshot ${name}`,
      );
    const content = await client
      .get(volumeSnapshotContents, { name: status.boundVolumeSnapshotContentName })
      .catch(rethrowNotFound);
    if (content.spec.driver !== driver) throw failed(`snapshot ${name} belongs to the driver ${content.spec.driver}`);
    return content.status?.snapshotHandle;
  }
  throw failed(`volumes can be created from a VolumeSnapshot or a PersistentVolumeClaim here, not from a ${kind}`);
}
