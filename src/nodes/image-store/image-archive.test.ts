import { gzipSync } from 'fflate';
import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { BlobCache } from './blob-cache.ts';
import { loadImageArchive } from './image-archive.ts';
import { OciLayout, tarOf } from './testing/oci-layout.ts';

/** The first layer of each imported image, by name. */
async function load(archive: Promise<Uint8Array<ArrayBuffer>>) {
  const blobCache = new BlobCache(createMemoryDisks().open('images'));
  await loadImageArchive(await archive, 'file', blobCache);
  const { manifest, blob } = blobCache.source();
  const result: Record<string, string> = {};
  for (const { name, descriptor } of await blobCache.loaded())
    result[name] = new TextDecoder().decode(await blob((await manifest(descriptor.digest)).layers[0]?.digest ?? ''));
  return result;
}

function multiPlatform() {
  const layout = new OciLayout();
  const build = (architecture: string, os = 'linux') =>
    layout.image([toBytes(`${os}/${architecture}`)], architecture, os);
  const [amd64, i386, notPulled] = [build('amd64'), build('386'), build('s390x')];
  layout.blobs.delete(notPulled.digest);
  const attestation = build('unknown', 'unknown');
  const manifests = [notPulled, amd64, attestation, build('386', 'windows'), i386];
  const named = (name: string) => ({ ...layout.add({ manifests }), annotations: { 'io.containerd.image.name': name } });
  const path = ({ digest }: { digest: string }) => `blobs/${digest.replace(':', '/')}`;
  const listing = ({ config, layers }: typeof amd64) => ({
    'manifest.json': JSON.stringify([{ Config: path(config), RepoTags: ['shop:1'], Layers: layers.map(path) }]),
  });
  return { layout, amd64, i386, attestation, manifests, named, listing };
}

test('takes linux/386 from index.json when manifest.json lists another platform', async () => {
  const { layout, amd64, attestation, named, listing } = multiPlatform();
  expect(await load(layout.archive([named('shop:1'), named('shop:2'), attestation], listing(amd64)))).toEqual({
    'docker.io/library/shop:1': 'linux/386',
    'docker.io/library/shop:2': 'linux/386',
  });
});

test('accepts platforms listed directly in index.json, and an empty index beside manifest.json', async () => {
  const { layout, i386, manifests, listing } = multiPlatform();
  expect(await load(layout.archive(manifests))).toEqual({ 'docker.io/library/file:latest': 'linux/386' });
  expect(await load(layout.archive(null, listing(i386)))).toEqual({ 'docker.io/library/shop:1': 'linux/386' });
});

test('takes linux/amd64 if linux/386 is listed but was never pulled, and else names the platforms', async () => {
  const { layout, amd64, i386, named, listing } = multiPlatform();
  layout.blobs.delete(i386.digest);
  const archive = () => layout.archive([named('shop:1')], listing(amd64));
  expect(await load(archive())).toEqual({ 'docker.io/library/shop:1': 'linux/amd64' });
  layout.blobs.delete(amd64.digest);
  await expect(load(archive())).rejects.toThrow('shop:1 is built for windows/386; these nodes are linux/386');
  await expect(load(archive())).rejects.toThrow('with --platform linux/amd64');
});

test('names what is missing or malformed', async () => {
  const { layout, i386 } = multiPlatform();
  layout.blobs.delete(i386.layers[0]?.digest ?? '');
  await expect(load(layout.archive([i386]))).rejects.toThrow(/blobs\/sha256\/\w+ is missing/);
  await expect(load(tarOf({ 'index.json': '{' }))).rejects.toThrow('index.json in the archive is not valid JSON');
  await expect(load(tarOf({ 'manifest.json': '{"name":"a web app"}' }))).rejects.toThrow('no complete image');
});

test('distinguishes a truncated archive from a file that is not an archive', async () => {
  const tar = await tarOf({ 'layer.tar': 'x'.repeat(3000) });
  const refusal = (bytes: Uint8Array) => expect(load(Promise.resolve(bytes.slice()))).rejects;
  await refusal(tar.subarray(0, 2000)).toThrow(/^the archive is truncated: /);
  await refusal(gzipSync(tar).subarray(0, -20)).toThrow(/^the archive is truncated or damaged: /);
  await refusal(toBytes('apiVersion: v1')).toThrow(/it is not a tar archive$/);
});
