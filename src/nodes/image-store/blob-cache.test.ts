import { expect, test, vi } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { DockerdImages } from '../dockerd/images.ts';
import { BlobCache, sharedBlobCache } from './blob-cache.ts';
import { loadImageArchive, readImageArchive } from './image-archive.ts';
import { OciLayout } from './testing/oci-layout.ts';

const layer = (byte: number) => new Uint8Array(10_000).fill(byte);

function archive(...layers: number[]) {
  const layout = new OciLayout();
  return layout.archive([layout.image(layers.map(layer))]);
}

function storage(quota: number) {
  const disk = createMemoryDisks().open('images');
  const put = disk.put.bind(disk);
  disk.put = async (name, bytes) => {
    let size = bytes.length;
    for (const other of await disk.list()) if (other !== name) size += (await disk.get(other))?.length ?? 0;
    if (size > quota) throw new DOMException('', 'QuotaExceededError');
    await put(name, bytes);
  };
  const cache = new BlobCache(disk);
  const pull = (byte: number) => cache.get(`sha256:${byte}`, async () => layer(byte));
  return { disk, cache, pull, dockerd: new DockerdImages(cache, { open: vi.fn() }) };
}

test('at any quota, an import is complete or fails and leaves the previous image', async () => {
  const outcomes = new Set<number>();
  for (let quota = 12_000; quota < 35_000; quota += quota < 30_000 ? 3000 : 100) {
    const { cache, dockerd, pull } = storage(quota);
    await loadImageArchive(await archive(1), 'shop', cache);
    const before = await cache.digests();
    await pull(9);
    const layers = await loadImageArchive(await archive(1, 2, 3), 'shop', cache).then(
      () => 3,
      async (error) => {
        expect(error.name).toBe('FullDiskError');
        expect(await cache.digests()).toEqual(before);
        return 1;
      },
    );
    expect((await dockerd.get('shop')).layers).toHaveLength(layers);
    outcomes.add(layers);
  }
  expect([...outcomes]).toEqual([1, 3]);
});

test('pulls and builds evict neither untagged images nor built layers', async () => {
  const { cache, dockerd, pull } = storage(35_000);
  const { blobs, images } = await readImageArchive(await archive(1), 'shop');
  await cache.keepAll(blobs);
  await dockerd.tag(images[0]!.descriptor, []);
  await dockerd.cacheStep('first', layer(2), '');
  for (const byte of [7, 8, 9]) await pull(byte);
  await dockerd.cacheStep('second', layer(3), '');
  await expect(dockerd.cacheStep('third', layer(4), '')).rejects.toThrow('no space left on device');
  expect(await dockerd.list()).toHaveLength(1);
  expect(await dockerd.cachedStep('first')).toBeDefined();
  await dockerd.pruneCache();
  await dockerd.cacheStep('third', layer(4), '');
});

test('a build keeps its layer when a concurrent one caches the same step', async () => {
  const { cache, dockerd } = storage(35_000);
  const first = await dockerd.cacheStep('step', layer(2), '');
  const second = await dockerd.cacheStep('step', layer(3), '');
  expect(await cache.digests()).toContain(first.layer.digest);
  expect(await dockerd.cachedStep('step')).toEqual(second);
});

test.each([[[]], [['shop']]])('an incomplete image cannot be tagged %j', async (names) => {
  const { cache, dockerd } = storage(35_000);
  const { blobs, images } = await readImageArchive(await archive(1), 'shop');
  await cache.keepAll(new Map([...blobs].filter(([, bytes]) => bytes.length < 10_000)));
  await expect(dockerd.tag(images[0]!.descriptor, names)).rejects.toThrow('a layer of the image was removed');
});

test('a failed read of the names does not make imported images evictable', async () => {
  const { disk, cache, dockerd, pull } = storage(15_000);
  await loadImageArchive(await archive(1), 'shop', cache);
  const get = disk.get.bind(disk);
  disk.get = (name) => (name === 'images.json' ? Promise.reject(new Error('I/O error')) : get(name));
  expect(await pull(9)).toEqual(layer(9));
  disk.get = get;
  expect(await dockerd.list()).toHaveLength(1);
});

test('removing an image loses no other whose manifest cannot be read at that moment', async () => {
  const disk = createMemoryDisks().open('images');
  const cache = new BlobCache(disk);
  const dockerd = new DockerdImages(cache, { open: vi.fn() });
  const { blobs, images } = await readImageArchive(await archive(1), 'old');
  await cache.keepAll(blobs);
  await dockerd.tag(images[0]!.descriptor, []);
  await loadImageArchive(await archive(2), 'shop', cache);
  const shop = await dockerd.get('shop');
  const get = disk.get.bind(disk);
  disk.get = (name) => (name === images[0]!.descriptor.digest ? Promise.reject(new Error('I/O error')) : get(name));
  await expect(dockerd.remove(shop, shop.names)).rejects.toThrow('I/O error');
  disk.get = get;
  expect(await dockerd.list()).toHaveLength(2);
  await dockerd.remove(shop, shop.names);
  expect(await dockerd.list()).toMatchObject([{ names: [] }]);
});

test.each([
  ['manifest', 'is damaged'],
  ['config', 'is damaged'],
  ['config', 'is lost'],
])('an image whose %s %s blocks no other, and can be removed by name', async (part, fault) => {
  const { disk, cache, dockerd } = storage(100_000);
  await loadImageArchive(await archive(1), 'shop', cache);
  await loadImageArchive(await archive(1, 2), 'broken', cache);
  await loadImageArchive(await archive(3), 'other', cache);
  const { id, manifest } = await dockerd.get('broken');
  await dockerd.tag(manifest, []);
  const digest = part === 'manifest' ? manifest.digest : id;
  await (fault === 'is lost' ? disk.delete(digest) : disk.put(digest, layer(0)));

  const other = await dockerd.get('other');
  await dockerd.remove(other, other.names);
  expect(await dockerd.removeUnusable('shop')).toEqual([]);
  expect(await dockerd.removeUnusable('broken')).toEqual(['Untagged: broken:latest']);
  expect(await dockerd.removeUnusable('broken')).toEqual([]);
  expect(await cache.loaded()).toMatchObject([{ name: 'docker.io/library/shop:latest' }]);
  expect(await dockerd.list()).toMatchObject([{ names: ['docker.io/library/shop:latest'] }]);
  expect(await cache.digests()).not.toContain(digest);
});

test('clusters fetch a bundled blob once, and store no copy of their own', async () => {
  const disks = createMemoryDisks();
  const [shared, old, fresh] = [disks.open('shared'), disks.open('old'), disks.open('new')];
  await old.put('sha256:1', layer(1));
  const fetch = vi.fn(async () => layer(2));
  for (const own of [old, fresh])
    for (const byte of [1, 2])
      expect(await sharedBlobCache(shared, own).get(`sha256:${byte}`, fetch)).toEqual(layer(byte));
  expect([fetch.mock.calls.length, await fresh.list()]).toEqual([1, []]);
});
