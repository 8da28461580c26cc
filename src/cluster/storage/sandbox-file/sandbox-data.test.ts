import 'fake-indexeddb/auto';
import { randomBytes } from 'node:crypto';
import { deleteDB } from 'idb';
import { beforeEach, expect, test } from 'vitest';
import { openIndexedDbBlocks } from '../../../base/env/worker/indexeddb-blocks.ts';
import { openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { sameBytes } from '../../../base/lib/encoding/bytes.ts';
import { BlobCache } from '../../../nodes/image-store/blob-cache.ts';
import { digestOf } from '../../../nodes/image-store/bundled-registry.ts';
import { loadedImages } from '../../browser/load-image.ts';
import type { TransferOptions } from '../../cluster.ts';
import { packSandbox, type SandboxContent, unpackSandbox } from '../../sandbox/sandbox-file.ts';
import { firstId, imageDiskOf, volumesOf } from '../names.ts';
import { exportData, importData } from './sandbox-data.ts';

async function clearBrowser() {
  for (const { name } of await indexedDB.databases()) if (name) await deleteDB(name);
}
beforeEach(clearBrowser);

const imageDisk = imageDiskOf(firstId);
const images = () => new BlobCache(openIndexedDbDisk(imageDisk));

/** Resolves with the digest of its layer. */
async function importImage(name: string, content: string): Promise<string> {
  const store = async (value: unknown) => {
    const bytes = new TextEncoder().encode(JSON.stringify(value));
    const digest = await digestOf(bytes);
    await images().keep(digest, bytes);
    return { digest, size: bytes.length, mediaType: 'test' };
  };
  const layer = await store(content);
  await images().addLoaded([{ name, descriptor: await store({ config: await store({}), layers: [layer] }) }]);
  return layer.digest;
}

async function write(prefix: string, name: string, offset: number, bytes: Uint8Array) {
  const disk = await openIndexedDbBlocks(prefix).open(name);
  await disk.write(offset, bytes);
  await disk.close();
}

async function save(options: TransferOptions = {}) {
  const { index, bytes } = await exportData(firstId, 'old/', options);
  return packSandbox({ now: 1, kept: {}, store: '\0', data: index }, bytes, options);
}

const indexOf = async (file: Blob) => ((await unpackSandbox(file)) as Required<SandboxContent>).data;

test('sparse disks and imported images arrive in another browser byte for byte', async () => {
  const bytes = randomBytes(5_000_001);
  const far = 100 * 2 ** 30 + 7;
  await write('old/', 'pvc-1', 3, bytes.subarray(0, 10));
  await write('old/', 'pvc-1', far, bytes);
  await write('other/', 'pvc-2', 0, bytes.subarray(0, 10));
  const layer = await importImage('shop:1', 'one');
  const progress: number[] = [];
  const file = await save({ onProgress: (done, total) => progress.push(done / total) });
  expect(file.size).toBeLessThan(5_100_000);
  expect(progress[0]).toBeLessThan(0.2);
  expect(progress.at(-1)).toBe(1);

  await clearBrowser();
  const index = await indexOf(file);
  expect(index.disks?.map(({ name }) => name)).toEqual(['pvc-1']);
  await importData(file, index, firstId, {});
  expect(await loadedImages()).toEqual(['shop:1']);
  expect(await images().source().config(layer)).toBe('one');
  const disk = await openIndexedDbBlocks(volumesOf(firstId)).open('pvc-1');
  expect([...(await disk.read(0, 14))]).toEqual([0, 0, 0, ...bytes.subarray(0, 10), 0]);
  expect(sameBytes(await disk.read(far, bytes.length), bytes)).toBe(true);
  await disk.close();
});

test('a file that is truncated or has a flipped bit in its data is rejected', async () => {
  await write('old/', 'pvc-1', 0, randomBytes(2_000_000));
  const file = await save();
  const index = await indexOf(file);
  const flipped = Buffer.from(await file.arrayBuffer());
  flipped.writeUInt8(flipped.readUInt8(1_500_000) ^ 1, 1_500_000);
  for (const damaged of [file.slice(0, 1_500_000), file.slice(0, -1), new Blob([flipped])])
    await expect(importData(damaged, index, firstId, {})).rejects.toThrow('the file is truncated or damaged');
});

test('an incomplete image is left out with a warning', async () => {
  await openIndexedDbDisk(imageDisk).delete(await importImage('shop:1', 'one'));
  const warnings: string[] = [];
  expect((await indexOf(await save({ onWarning: (warning) => warnings.push(warning) }))).images).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('The image shop:1 is not in the file')]);
});

test('an unreadable list of images causes a warning', async () => {
  await openIndexedDbDisk(imageDisk).put('images.json', new TextEncoder().encode('['));
  const warnings: string[] = [];
  await save({ onWarning: (warning) => warnings.push(warning) });
  expect(warnings).toEqual([expect.stringContaining('No images are in the file')]);
});
