// The driver side: creates and deletes the snapshot behind a VolumeSnapshotContent. Upstream: external-snapshotter,
// pkg/sidecar-controller.
// A snapshot is a point-in-time copy of the disk, even while it is in use. Nodes flush writes within about two seconds
// (src/nodes/v86/storage/disks.ts), so the controller waits in order to include all writes made before the request.

import { rfc3339, sleep } from '../../../base/env/clock.ts';
import { nanosecondsPerMs } from '../../../base/lib/go-duration.ts';
import { quantityValue } from '../../api/quantity.ts';
import {
  diskDriver,
  isOnDocker,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  type VolumeSnapshotContent,
  volumeSnapshotContents,
} from '../../client/index.ts';
import { type SnapshotStore, withFinalizers } from './store.ts';
import { contentProtection } from './sync-snapshot.ts';

const flushWaitMs = 3000;
const unknownDriverRetryMs = 300_000;

const handleOf = ({ metadata, spec }: VolumeSnapshotContent) =>
  spec.source.snapshotHandle ?? `snapshot-${metadata.uid}`;

export async function syncContent(
  store: SnapshotStore,
  content: VolumeSnapshotContent,
  context: ReconcileContext,
): Promise<ReconcileResult> {
  const { client, env, recorder, volumes } = store;
  const { trace, signal } = context;
  const { metadata, spec, status } = content;
  if (metadata.deletionTimestamp) return remove(store, content, context);
  if (status?.readyToUse || !spec.volumeSnapshotRef.uid) return {};
  if (spec.driver !== diskDriver) {
    const message = `no driver ${spec.driver} runs in this cluster: ${diskDriver} does`;
    recorder.event(content, 'Warning', 'SnapshotCreationFailed', message, { trace });
    return { requeueAfterMs: unknownDriverRetryMs };
  }
  const handle = handleOf(content);
  const { volumeHandle } = spec.source;
  const volume = volumes.list().find((each) => each.spec.csi?.volumeHandle === volumeHandle);
  if (volumeHandle && volume && isOnDocker(volume)) {
    const message = `the data of volume ${volume.metadata.name} is on a Docker engine, which cannot take snapshots`;
    if (status?.error?.message === message) return {};
    recorder.event(content, 'Warning', 'SnapshotCreationFailed', message, { trace });
    const error = { message, time: rfc3339(env.clock.now()) };
    await client.updateStatus(volumeSnapshotContents, { ...content, status: { readyToUse: false, error } }, { trace });
    return {};
  }
  await context.plan({
    subject: referenceTo(content),
    intent: volumeHandle ? { type: 'copyDisk', handle: volumeHandle } : { type: 'useSnapshot' },
  });
  let restoreSize: number | undefined;
  if (volumeHandle) {
    restoreSize = quantityValue(volume?.spec.capacity?.['storage'] ?? '0');
    await sleep(env.clock, flushWaitMs, signal);
    await env.blocks.copy(volumeHandle, handle);
  }
  await client.updateStatus(
    volumeSnapshotContents,
    {
      ...content,
      status: {
        creationTime: Math.floor(env.clock.now()) * nanosecondsPerMs,
        readyToUse: true,
        snapshotHandle: handle,
        ...(restoreSize !== undefined && { restoreSize }),
      },
    },
    { trace },
  );
  return {};
}

async function remove(
  { client, env, snapshots }: SnapshotStore,
  content: VolumeSnapshotContent,
  { trace, plan }: ReconcileContext,
): Promise<ReconcileResult> {
  const { metadata, spec } = content;
  if (!metadata.finalizers?.includes(contentProtection)) return {};
  const { namespace, name, uid } = spec.volumeSnapshotRef;
  const owner = snapshots.getByKey(`${namespace}/${name}`);
  // Deletion waits for as long as the bound VolumeSnapshot is not itself deleted.
  if (owner && owner.metadata.uid === uid && !owner.metadata.deletionTimestamp) return {};
  if (spec.deletionPolicy === 'Delete' && spec.driver === diskDriver) {
    await plan({ subject: referenceTo(content), intent: { type: 'deleteSnapshot' } });
    await env.blocks.delete(handleOf(content));
  }
  await withFinalizers(client, volumeSnapshotContents, content, { remove: [contentProtection] }, trace);
  return {};
}
