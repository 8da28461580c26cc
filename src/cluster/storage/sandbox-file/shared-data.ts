// The volumes and images of a file for others. It has only those that were chosen, and no deleted data on its disks.

import { type DiskCopy, openDiskCopy } from '../../../base/env/disk-copy.ts';
import { exportDisks, listDisks } from '../../../base/env/worker/indexeddb-blocks.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import {
  listDisk as dockerListDisk,
  diskOf as dockerVolumeDisk,
  readVolumeList,
  writeVolumeList,
} from '../../../nodes/dockerd/volumes.ts';
import type { LoadedImage } from '../../../nodes/image-store/blob-cache.ts';
import { eraseDeletedData } from '../../../nodes/machine/block/ext4-erase.ts';
import type { TransferOptions } from '../../cluster.ts';
import { packSandbox } from '../../sandbox/sandbox-file.ts';
import type { SandboxRecipe } from '../../sandbox/sandbox-recipe.ts';
import { volumeSetKey, volumesOf } from '../names.ts';
import { readSetting } from '../sandboxes/settings.ts';
import { flushRunning } from './export.ts';
import { dataOf, exportImages, listImages } from './sandbox-data.ts';

export interface StoredData {
  disks: string[];
  dockerVolumes: { disk: string; name: string; anonymous: boolean }[];
  /** Only those with a name. */
  images: LoadedImage[];
}

export interface SharedCopy {
  recipe: SandboxRecipe;
  /** A raw disk is copied as it is. */
  volumes: readonly { disk: string; name: string; isRaw?: boolean }[];
  images: readonly LoadedImage[];
}

const prefixOf = (id: string) => volumesOf(id, readSetting(volumeSetKey, id));

async function dockerVolumesOf(id: string) {
  const [list] = await exportDisks(prefixOf(id), (name) => name === dockerListDisk);
  return list ? readVolumeList(openDiskCopy(list).device) : [];
}

export async function listStoredData(id: string): Promise<StoredData> {
  const dockerVolumes = (await dockerVolumesOf(id)).map((volume) => ({ ...volume, disk: dockerVolumeDisk(volume) }));
  return { disks: await listDisks(prefixOf(id)), dockerVolumes, images: await listImages(id) };
}

async function withoutDeletedData(original: DiskCopy, name: string): Promise<DiskCopy> {
  const { device, save } = openDiskCopy(original);
  await eraseDeletedData(device).catch((error) => {
    throw new Error(`the volume ${name} cannot be shared, because ${messageOf(error)}`);
  });
  return save();
}

/** Docker's list of volumes, with only those on `disks`. */
async function dockerListOf(id: string, disks: readonly DiskCopy[]): Promise<DiskCopy[]> {
  const all = await dockerVolumesOf(id);
  const volumes = all.filter((volume) => disks.some(({ name }) => name === dockerVolumeDisk(volume)));
  if (volumes.length === 0) return [];
  const { device, save } = openDiskCopy({ name: dockerListDisk, extents: [], bytes: new Blob() });
  await writeVolumeList(device, volumes);
  return [await save()];
}

/** Packs a copy of the sandbox that this tab runs. */
export async function packSharedCopy(id: string, copy: SharedCopy, options: TransferOptions = {}): Promise<Blob> {
  const { recipe, volumes, images } = copy;
  if (volumes.length + images.length === 0) return packSandbox(recipe, undefined, options);
  await flushRunning(options);
  const disks: DiskCopy[] = [];
  for (const { disk, name, isRaw } of volumes) {
    options.signal?.throwIfAborted();
    const [original] = await exportDisks(prefixOf(id), (each) => each === disk);
    if (!original) throw new Error(`the volume ${name} has been deleted`);
    disks.push(isRaw ? original : await withoutDeletedData(original, name));
  }
  disks.push(...(await dockerListOf(id, disks)));
  const { index, bytes } = dataOf(disks, await exportImages(id, images, options));
  return packSandbox({ ...recipe, data: index }, bytes, options);
}
