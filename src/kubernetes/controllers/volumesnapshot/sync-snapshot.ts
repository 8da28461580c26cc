// Binds a VolumeSnapshot to its content and mirrors its status. Upstream: external-snapshotter, pkg/common-controller.

import { rfc3339 } from '../../../base/env/clock.ts';
import { nanosecondsPerMs } from '../../../base/lib/go-duration.ts';
import { canonicalQuantity, formatQuantity, quantityOf } from '../../api/quantity.ts';
import {
  type Draft,
  defaultSnapshotClass,
  keyOf,
  namespacedKey,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  type VolumeSnapshot,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
  volumeSnapshotContents,
  volumeSnapshots,
} from '../../client/index.ts';
import { type SnapshotStore, withFinalizers } from './store.ts';

const domain = 'snapshot.storage.kubernetes.io';
const protections = [`${domain}/volumesnapshot-as-source-protection`, `${domain}/volumesnapshot-bound-protection`];
export const contentProtection = `${domain}/volumesnapshotcontent-bound-protection`;
const blockedRetryMs = 15_000;

/** A blocking error, reported in an Event and in the status. */
class BlockingError extends Error {
  readonly reason: string;
  constructor(reason: string, message: string) {
    super(message);
    this.reason = reason;
  }
}

const belongsTo = ({ spec }: VolumeSnapshotContent, { metadata }: VolumeSnapshot) =>
  spec.volumeSnapshotRef.namespace === metadata.namespace &&
  spec.volumeSnapshotRef.name === metadata.name &&
  (!spec.volumeSnapshotRef.uid || spec.volumeSnapshotRef.uid === metadata.uid);

const contentNameOf = ({ metadata, spec }: VolumeSnapshot) =>
  spec.source.volumeSnapshotContentName ?? `snapcontent-${metadata.uid}`;

export async function syncSnapshot(
  store: SnapshotStore,
  snapshot: VolumeSnapshot,
  context: ReconcileContext,
): Promise<ReconcileResult> {
  const { client, recorder, env } = store;
  const { trace } = context;
  if (snapshot.metadata.deletionTimestamp) return release(store, snapshot, context);
  const protectedSnapshot = await withFinalizers(client, volumeSnapshots, snapshot, { add: protections }, trace);
  try {
    const content = store.contents.getByKey(contentNameOf(protectedSnapshot));
    if (content) return await bindAndCopyStatus(store, protectedSnapshot, content, context);
    if (protectedSnapshot.spec.source.volumeSnapshotContentName)
      throw new BlockingError('SnapshotContentMissing', 'VolumeSnapshotContent is missing');
    await createContent(store, protectedSnapshot, context);
    return {};
  } catch (error) {
    if (!(error instanceof BlockingError)) throw error;
    const { message, reason } = error;
    if (protectedSnapshot.status?.error?.message !== message) {
      const status = {
        ...protectedSnapshot.status,
        readyToUse: false,
        error: { message, time: rfc3339(env.clock.now()) },
      };
      await client.updateStatus(volumeSnapshots, { ...protectedSnapshot, status }, { trace });
      recorder.event(protectedSnapshot, 'Warning', reason, message, { trace });
    }
    return { requeueAfterMs: blockedRetryMs };
  }
}

function classFor({ classes }: SnapshotStore, { spec }: VolumeSnapshot, driver: string): VolumeSnapshotClass {
  const failed = (why: string) =>
    new BlockingError('SetDefaultSnapshotClassFailed', `Failed to set default snapshot class with error ${why}`);
  if (spec.volumeSnapshotClassName) {
    const named = classes.getByKey(spec.volumeSnapshotClassName);
    if (named) return named;
    throw new BlockingError(
      'SnapshotContentCreationFailed',
      `Failed to create snapshot content with error failed to get input parameters to create snapshot: "volumesnapshotclass.snapshot.storage.k8s.io \\"${spec.volumeSnapshotClassName}\\" not found"`,
    );
  }
  const defaults = classes
    .list()
    .filter((each) => each.metadata.annotations?.[defaultSnapshotClass] === 'true' && each.driver === driver);
  const [only, second] = defaults;
  if (!only) throw failed('cannot find default snapshot class');
  if (second) throw failed(`${defaults.length} default snapshot classes were found`);
  return only;
}

async function createContent(
  store: SnapshotStore,
  snapshot: VolumeSnapshot,
  { plan, trace }: ReconcileContext,
): Promise<void> {
  const { client, recorder, claims, volumes } = store;
  const { namespace = '', name, uid, resourceVersion } = snapshot.metadata;
  const failed = (why: string) =>
    new BlockingError('SnapshotContentCreationFailed', `Failed to create snapshot content with error ${why}`);
  const claimName = snapshot.spec.source.persistentVolumeClaimName ?? '';
  const claim = claims.getByKey(namespacedKey(namespace, claimName));
  if (!claim)
    throw failed(
      `failed to retrieve PVC ${claimName} from the lister: "persistentvolumeclaim "${claimName}" not found"`,
    );
  const volume = volumes.getByKey(claim.spec.volumeName ?? '');
  if (claim.status?.phase !== 'Bound' || !volume)
    throw failed(`the PVC ${claimName} is not yet bound to a PV, will not attempt to take a snapshot`);
  if (!volume.spec.csi) throw failed(`cannot find CSI PersistentVolumeSource for volume ${volume.metadata.name}`);
  const snapshotClass = classFor(store, snapshot, volume.spec.csi.driver);
  if (snapshotClass.driver !== volume.spec.csi.driver)
    throw failed(
      `VolumeSnapshotClass ${snapshotClass.metadata.name} is for the driver ${snapshotClass.driver}, but the volume belongs to ${volume.spec.csi.driver}`,
    );
  let current = snapshot;
  const volumeSnapshotClassName = snapshotClass.metadata.name;
  if (!snapshot.spec.volumeSnapshotClassName)
    current = await client.update(
      volumeSnapshots,
      { ...snapshot, spec: { ...snapshot.spec, volumeSnapshotClassName } },
      { trace },
    );
  const content: Draft<VolumeSnapshotContent> = {
    metadata: { name: contentNameOf(snapshot), finalizers: [contentProtection] },
    spec: {
      deletionPolicy: snapshotClass.deletionPolicy,
      driver: snapshotClass.driver,
      source: { volumeHandle: volume.spec.csi.volumeHandle },
      sourceVolumeMode: volume.spec.volumeMode ?? 'Filesystem',
      volumeSnapshotClassName,
      volumeSnapshotRef: {
        apiVersion: 'snapshot.storage.k8s.io/v1',
        kind: 'VolumeSnapshot',
        namespace,
        name,
        uid,
        ...(resourceVersion && { resourceVersion }),
      },
    },
  };
  await plan({
    subject: referenceTo(current),
    intent: { type: 'create', kind: 'VolumeSnapshotContent', name: content.metadata.name },
  });
  await client.create(volumeSnapshotContents, content, { trace });
  const waiting = `Waiting for a snapshot ${keyOf(current)} to be created by the CSI driver.`;
  recorder.event(current, 'Normal', 'CreatingSnapshot', waiting, { trace });
}

/** Completes the two-way binding and copies the content's status to the snapshot. */
async function bindAndCopyStatus(
  { client, recorder }: SnapshotStore,
  snapshot: VolumeSnapshot,
  content: VolumeSnapshotContent,
  { trace }: ReconcileContext,
): Promise<ReconcileResult> {
  if (!belongsTo(content, snapshot))
    throw new BlockingError('SnapshotContentMisbound', 'VolumeSnapshotContent is bound to a different snapshot');
  if (!content.spec.volumeSnapshotRef.uid) {
    const volumeSnapshotRef = { ...content.spec.volumeSnapshotRef, uid: snapshot.metadata.uid };
    await client.update(
      volumeSnapshotContents,
      {
        ...content,
        metadata: {
          ...content.metadata,
          finalizers: [...new Set([...(content.metadata.finalizers ?? []), contentProtection])],
        },
        spec: { ...content.spec, volumeSnapshotRef },
      },
      { trace },
    );
    return {};
  }
  const { creationTime, readyToUse = false, restoreSize, error } = content.status ?? {};
  const status: VolumeSnapshot['status'] = {
    boundVolumeSnapshotContentName: content.metadata.name,
    readyToUse,
    ...(creationTime !== undefined && { creationTime: rfc3339(creationTime / nanosecondsPerMs) }),
    ...(restoreSize !== undefined && { restoreSize: formatQuantity(quantityOf(restoreSize, 'BinarySI')) }),
    ...(error && { error }),
  };
  const before = snapshot.status ?? {};
  const same =
    before.boundVolumeSnapshotContentName === status.boundVolumeSnapshotContentName &&
    before.readyToUse === status.readyToUse &&
    before.error?.message === error?.message &&
    canonicalQuantity(before.restoreSize ?? 0) === canonicalQuantity(status.restoreSize ?? 0);
  if (same) return {};
  await client.updateStatus(volumeSnapshots, { ...snapshot, status }, { trace });
  const key = keyOf(snapshot);
  if (readyToUse && !before.readyToUse) {
    recorder.event(
      snapshot,
      'Normal',
      'SnapshotCreated',
      `Snapshot ${key} was successfully created by the CSI driver.`,
      {
        trace,
      },
    );
    recorder.event(snapshot, 'Normal', 'SnapshotReady', `Snapshot ${key} is ready to use.`, { trace });
  }
  return {};
}

/** Finalizes a deleted snapshot, first deleting its content if the deletionPolicy requires it. */
async function release(
  { client, contents }: SnapshotStore,
  snapshot: VolumeSnapshot,
  { plan, trace }: ReconcileContext,
): Promise<ReconcileResult> {
  if ((snapshot.metadata.finalizers ?? []).length === 0) return {};
  const content = contents.getByKey(contentNameOf(snapshot));
  if (content && belongsTo(content, snapshot) && content.spec.deletionPolicy === 'Delete') {
    const { name, uid, deletionTimestamp } = content.metadata;
    if (!deletionTimestamp) {
      await plan({ subject: referenceTo(snapshot), intent: { type: 'delete', kind: 'VolumeSnapshotContent', name } });
      await client.delete(volumeSnapshotContents, { name }, { preconditions: { uid } }, { trace });
    }
    return {}; // The content's deletion requeues the snapshot.
  }
  await withFinalizers(client, volumeSnapshots, snapshot, { remove: protections }, trace);
  return {};
}
