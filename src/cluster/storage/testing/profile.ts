// Writes sandboxes in storage format 1, with its literal names, and reads any sandbox back. Every part of a sandbox
// holds the same marker text.

import { openIndexedDbBlocks } from '../../../base/env/worker/indexeddb-blocks.ts';
import { openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { backupOf } from '../../../kubernetes/etcd/server/backup.ts';
import { BlobCache } from '../../../nodes/image-store/blob-cache.ts';
import { digestOf } from '../../../nodes/image-store/bundled-registry.ts';
import { defaultClusterConfig } from '../../config/config.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { packSandbox } from '../../sandbox/sandbox-file.ts';
import { entriesOf } from '../../sandbox/sandbox-files.ts';
import { digestOfObjects } from '../backup/digest.ts';
import { restoreMembers } from '../etcd/etcd-backup.ts';
import { readSandbox } from '../sandbox-file/export.ts';
import { nodeBlobsOf } from '../sandbox-file/process-disks.ts';

const config = { ...defaultClusterConfig, controlPlane: { ...defaultClusterConfig.controlPlane, etcd: 1 } };

export const backupWith = (value: string): string =>
  backupOf(2, [{ key: '/registry/a', value, createRevision: 2, modRevision: 2, version: 1, lease: '0' }], []);

const settingsWith = (marker: string) => ({
  'drydock/config': JSON.stringify(config),
  'drydock/file/a.txt': JSON.stringify(marker),
  'drydock/applied': JSON.stringify([marker, 'x'.repeat(2000)]),
});

async function imageWith(marker: string) {
  const blobOf = async (value: unknown) => {
    const bytes = toBytes(JSON.stringify(value)) as Uint8Array<ArrayBuffer>;
    return { bytes, descriptor: { digest: await digestOf(bytes), size: bytes.length, mediaType: 'test' } };
  };
  const content = await blobOf(`image of ${marker}`);
  const manifest = await blobOf({ config: content.descriptor, layers: [] });
  return { blobs: [content, manifest], images: [{ name: 'shop:1', descriptor: manifest.descriptor }] };
}

async function writeVolume(prefix: string, marker: string) {
  const volume = await openIndexedDbBlocks(prefix).open('pvc-1');
  await volume.write(0, toBytes(`volume of ${marker}`));
  await volume.close();
}

/** The main sandbox, or the one in a slot. */
export async function writeOldSandbox(marker: string, slot?: string): Promise<void> {
  const name = slot ? `separate-${marker}` : 'drydock';
  for (const [key, value] of Object.entries(settingsWith(marker)))
    localStorage.setItem(slot ? `${name}/${key}` : key, value);
  if (slot)
    localStorage.setItem(`drydock-clusters/${slot}`, JSON.stringify({ title: slot, name, loginNode: 'node-1' }));
  await restoreMembers(backupWith(marker), config, (member) => openIndexedDbDisk(`drydock/${name}/${member}`));
  await openIndexedDbDisk(`drydock/${name}/node-1`).put('/manifests', toBytes(marker));
  await writeVolume(`drydock/${name}/disks/`, marker);
  const disk = openIndexedDbDisk(slot ? `drydock/${name}/images` : 'drydock images');
  const { blobs, images } = await imageWith(marker);
  for (const { descriptor, bytes } of blobs) await disk.put(descriptor.digest, bytes);
  await new BlobCache(disk).addLoaded(images);
}

/** A sandbox file in which the lesson `marker` has a passed task. */
export async function fileWith(marker: string, withVolume = true): Promise<Blob> {
  const { blobs, images } = await imageWith(marker);
  const volume = withVolume ? `volume of ${marker}` : '';
  return packSandbox(
    {
      now: 1,
      kept: { ...settingsWith(marker), 'drydock/volumes': marker, [`drydock/lesson/${marker}`]: '{"passed":["task"]}' },
      store: backupWith(marker),
      staticPods: { 'node-1': { '/manifests': marker } },
      data: {
        images,
        blobs: blobs.map(({ descriptor }) => descriptor),
        ...(withVolume && { disks: [{ name: 'pvc-1', extents: [[0, volume.length]] }] }),
      },
    },
    new Blob([volume, ...blobs.map(({ bytes }) => bytes)]),
  );
}

export async function writeSetAside(marker: string): Promise<void> {
  await writeVolume(`drydock/drydock/disks-${marker}/`, marker);
  const file = await fileWith(marker, false);
  await openIndexedDbDisk('drydock-aside').put('sandbox', new Uint8Array(await file.arrayBuffer()));
}

export const linkWith = (manifests: string, files: Record<string, string> = { 'a.txt': 'link' }): Promise<Blob> =>
  packSandbox({ note: '', config, files, manifests, faults: { killed: [], cuts: [] } });

/** The marker of a sandbox. Throws unless it is in every part. */
export async function markerOf(sandbox: Sandbox): Promise<string> {
  const { content, data } = await readSandbox(sandbox, {});
  const bytes = await data.bytes.text();
  // The stored backup of release 0.6 has its marker in the history.
  const marker: string = JSON.parse(content.kept['drydock/applied'] ?? content.kept['drydock/history'] ?? '[""]')[0];
  const parts = {
    files: entriesOf(content)
      .flatMap((entry) => (entry.content ? new TextDecoder().decode(entry.content) : []))
      .join(),
    etcd: (await digestOfObjects(content)) === (await digestOfObjects({ store: backupWith(marker) })) && marker,
    node: nodeBlobsOf(content.processDisks!)['node-1']?.['/manifests'],
    volume: /volume of (\w+)/.exec(bytes)?.[1],
    image: /image of (\w+)/.exec(bytes)?.[1],
  };
  if (Object.values(parts).some((part) => part !== marker))
    throw new Error(`${sandbox.title} (${marker}) is not whole: ${JSON.stringify(parts)}`);
  return marker;
}
