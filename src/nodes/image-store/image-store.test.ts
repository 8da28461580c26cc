// Tests the image store with an in-memory registry and a guest that records requests.

import { gzipSync } from 'node:zlib';
import { beforeEach, describe, expect, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { failedOffline } from '../../kubernetes/api/node-messages.ts';
import type { Agent } from '../machine/agent.ts';
import { BlobCache } from './blob-cache.ts';
import { BundledRegistry } from './bundled-registry.ts';
import { loadImageArchive } from './image-archive.ts';
import { describeImage, ImageStore } from './image-store.ts';
import { imageUser } from './image-user.ts';
import { outboundFetchVia } from './outbound-fetch.ts';
import { supersededNotice } from './platform.ts';
import { OciLayout } from './testing/oci-layout.ts';

let files: Map<string, Uint8Array<ArrayBuffer>>;
let fetched: string[];
let unpacked: Map<string, string>;
let removed: string[];
let node: ConstructorParameters<typeof ImageStore>[0];

const digestOf = async (bytes: Uint8Array<ArrayBuffer>) =>
  `sha256:${Buffer.from(await crypto.subtle.digest('SHA-256', bytes)).toString('hex')}`;
async function blob(content: string | Uint8Array<ArrayBuffer>): Promise<string> {
  const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : content;
  const digest = await digestOf(bytes);
  files.set(`images/blobs/sha256/${digest.slice(7)}`, bytes);
  return digest;
}

async function addImage(name: string, tags: string, layers: string[], config: object = {}, size = 100) {
  const packed = await Promise.all(layers.map((layer) => blob(new Uint8Array(gzipSync(layer)))));
  const diffs = await Promise.all(layers.map((layer) => digestOf(new TextEncoder().encode(layer))));
  const configDigest = await blob(JSON.stringify({ config, rootfs: { diff_ids: diffs } }));
  const manifest = await blob(
    JSON.stringify({
      config: { digest: configDigest, size: 10 },
      layers: packed.map((digest) => ({ mediaType: 'application/vnd.oci.image.layer.v1.tar+gzip', digest, size })),
    }),
  );
  return {
    entry: { digest: manifest, annotations: { 'org.opencontainers.image.base.name': name, 'dev.drydock.tags': tags } },
    diffs: diffs.map((digest) => `/var/lib/layers/${digest.slice(7)}`),
    configDigest,
  };
}

const fetchFile = async (path: string) => {
  fetched.push(path);
  const bytes = files.get(path);
  return bytes ? new Response(bytes) : new Response('', { status: 404, statusText: 'Not Found' });
};
const index = (...manifests: object[]) =>
  files.set('images/index.json', new TextEncoder().encode(JSON.stringify({ manifests })));

beforeEach(() => {
  files = new Map();
  fetched = [];
  unpacked = new Map();
  removed = [];
  const fake: Pick<Agent, 'batch' | 'untar' | 'read'> = {
    batch: async (steps) => {
      if (steps[0] === 'remove') removed.push(String(steps[1]));
      if (steps[0] === 'rename') {
        unpacked.set(String(steps[2]), unpacked.get(String(steps[1])) ?? '');
        unpacked.delete(String(steps[1]));
      }
    },
    untar: async (directory, archive) => {
      unpacked.set(directory, await new Response(archive as ReadableStream<Uint8Array<ArrayBuffer>>).text());
    },
    read: async (paths) =>
      paths.map((path) =>
        path.endsWith('passwd')
          ? new TextEncoder().encode('root:x:0:0::/:\nnginx:x:101:102::/:\n')
          : new TextEncoder().encode('root:x:0:\nweb:x:7:\n'),
      ),
  };
  node = {
    agent: fake as Agent,
    files: {
      unpack: async (name, archive) => {
        const text = new TextDecoder().decode(archive);
        if (text.startsWith('opaque')) return undefined;
        unpacked.set(`/var/lib/layers/${name}`, text);
        return `/var/lib/layers/${name}`;
      },
    },
  };
});

describe('ImageStore', () => {
  test('reports download progress across all layers', async () => {
    const { entry } = await addImage('docker.io/library/web', 'latest', ['below', 'above'], {}, 400_000);
    index(entry);
    const inParts = async (path: string) => {
      const bytes = new Uint8Array(await (await fetchFile(path)).arrayBuffer());
      const parts = [bytes.slice(0, 9), bytes.slice(9)];
      const pull = (to: ReadableStreamDefaultController) => (parts[0] ? to.enqueue(parts.shift()) : to.close());
      return new Response(new ReadableStream({ pull }));
    };
    const messages: string[] = [];
    await new ImageStore(node, new BundledRegistry(inParts), []).pull('web', {
      progress: (words) => messages.push(words),
    });
    expect(messages).toEqual(['0.0', '0.0', '0.4', '0.4'].map((done) => `${done} MB of 0.8 MB`));
  });

  test('a failed pull removes its unshared layers', async () => {
    const web = await addImage('docker.io/library/web', 'latest', ['shared']);
    const broken = await addImage('docker.io/library/broken', 'latest', ['shared', 'own', 'lost']);
    index(web.entry, broken.entry);
    files.delete(`images/blobs/sha256/${(await digestOf(new Uint8Array(gzipSync('lost')))).slice(7)}`);
    const store = new ImageStore(node, new BundledRegistry(fetchFile), []);
    await store.pull('web');
    await expect(store.pull('broken')).rejects.toThrow('404');
    expect([removed, store.usedBytes()]).toEqual([[broken.diffs[1]], 'shared'.length]);
  });

  test('an image that cannot be downloaded offline is reported as that, unless its name is wrong', async () => {
    const web = await addImage('docker.io/library/web', 'latest', ['layer']);
    index(web.entry);
    const offline = () => Promise.reject(new TypeError('Failed to fetch'));
    const onlyIndex = (path: string) => (path === 'images/index.json' ? fetchFile(path) : offline());
    const outboundFetch = outboundFetchVia('https://site.test/', false, offline);
    const errorOf = (image: string, fetchAsset = onlyIndex) =>
      new ImageStore(node, new BundledRegistry(fetchAsset), [], { outboundFetch }).pull(image).then(String, messageOf);

    expect(await errorOf('web')).toBe(
      `failed to pull and unpack image "docker.io/library/web:latest": failed to copy: the image is not saved for offline use, and the browser is offline or cannot reach Drydock's server`,
    );
    const errors = [errorOf('web'), errorOf('web', offline), errorOf('ghcr.io/acme/shop'), errorOf('web:9.9')];
    expect((await Promise.all(errors)).map(failedOffline)).toEqual([true, true, true, false]);
    expect(await errorOf('web:9.9')).toContain('web has no tag "9.9"');
  });

  test('pulls once: layers unpacked in order, uppermost first for the overlay', async () => {
    const { entry, diffs, configDigest } = await addImage('docker.io/library/web', '1.0 latest', ['below', 'above']);
    index(entry);
    const store = new ImageStore(node, new BundledRegistry(fetchFile), []);
    expect(await store.get('web')).toBeUndefined();
    const [image, again] = await Promise.all([store.pull('web'), store.pull('docker.io/library/web:latest')]);
    expect(again).toBe(image);
    expect(image.layers).toEqual([...diffs].reverse());
    expect(unpacked).toEqual(
      new Map([
        [diffs[0], 'below'],
        [diffs[1], 'above'],
      ]),
    );
    expect(describeImage(image)).toEqual({
      id: configDigest,
      repoTags: ['docker.io/library/web:latest'],
      repoDigests: [`docker.io/library/web@${entry.digest}`],
      size: 210,
      uid: 0,
    });
    const before = fetched.length;
    await store.pull('web');
    expect(fetched).toHaveLength(before);
    expect((await store.pull(`web@${entry.digest}`)).id).toBe(configDigest);
  });

  test('a layer that the shared files cannot hold is unpacked by the guest', async () => {
    const { entry, diffs } = await addImage('docker.io/library/web', 'latest', ['below', 'opaque']);
    index(entry);
    const image = await new ImageStore(node, new BundledRegistry(fetchFile), []).pull('web');
    const own = diffs[1]?.replace('layers', 'images') as string;
    expect(image.layers).toEqual([own, diffs[0]]);
    expect(unpacked.get(own)).toBe('opaque');
  });

  test('preloaded images are present without fetching layers', async () => {
    const { entry } = await addImage('docker.io/library/busybox', '1.35', ['layer']);
    index(entry);
    const store = new ImageStore(node, new BundledRegistry(fetchFile), [entry.digest]);
    expect((await store.get('busybox:1.35'))?.size).toBe(110);
    expect(unpacked.size).toBe(0);
    expect(await store.get('busybox:2')).toBeUndefined();
  });

  test('a damaged layer is refused, and a later pull succeeds', async () => {
    const { entry } = await addImage('docker.io/library/web', 'latest', ['layer']);
    index(entry);
    const store = new ImageStore(node, new BundledRegistry(fetchFile), []);
    const [path, good] = [...files].find(([, bytes]) => bytes[0] === 0x1f) as [string, Uint8Array<ArrayBuffer>];
    files.set(path, Uint8Array.of(1, 2, 3));
    await expect(store.pull('web')).rejects.toMatchObject({
      reason: 'Unavailable',
      message: expect.stringContaining('unexpected digest'),
    });
    files.set(path, good);
    await expect(store.pull('web')).resolves.toBeDefined();
  });

  test('reports unknown names and tags, an unreachable registry and invalid references', async () => {
    const store = new ImageStore(node, new BundledRegistry(fetchFile), []);
    await expect(store.pull('web')).rejects.toMatchObject({ reason: 'Unavailable' });
    index((await addImage('docker.io/library/web', '1.0', ['layer'])).entry);
    await expect(store.pull('nope')).rejects.toMatchObject({ reason: 'NotFound' });
    await expect(store.pull('web:2.0')).rejects.toMatchObject({
      message: expect.stringContaining('docker.io/library/web:2.0: not found'),
    });
    await expect(store.pull('example.com/web:1.0')).rejects.toMatchObject({ reason: 'NotFound' });
    await expect(store.pull('WEB')).rejects.toMatchObject({ reason: 'InvalidArgument' });
  });

  test('an inexact tag runs the nearest build and reports it; a mirror resolves to the same image', async () => {
    const { entry } = await addImage('docker.io/library/busybox', 'latest', ['b']);
    Object.assign(entry.annotations, {
      'org.opencontainers.image.version': '1.37',
      'dev.drydock.names': 'registry.k8s.io/busybox',
      'dev.drydock.versions': '1.20-1.38',
    });
    index(entry);
    const store = new ImageStore(node, new BundledRegistry(fetchFile), []);
    const pulled = await store.pull('k8s.gcr.io/busybox:1.27.2');
    expect(pulled.tags).toEqual(new Set(['k8s.gcr.io/busybox:1.27.2']));
    expect(await store.get('k8s.gcr.io/busybox:1.27.2')).toBe(pulled);
    expect(store.insteadOf(pulled, 'k8s.gcr.io/busybox:1.27.2')).toBe('busybox 1.37');
    expect(await store.get('busybox:1.28')).toBeUndefined();
    expect(await store.pull('busybox')).toBe(pulled);
    expect(store.insteadOf(pulled, 'busybox')).toBeUndefined();
    await expect(store.pull('busybox:9')).rejects.toThrow(
      'docker.io/library/busybox:9: not found (busybox has no tag "9"; available versions: 1.20 to 1.38)',
    );
  });

  test('a preloaded image is present under every name that resolves to it', async () => {
    const { entry } = await addImage('docker.io/library/nginx', 'latest', ['n']);
    Object.assign(entry.annotations, {
      'org.opencontainers.image.version': '1.26.3',
      'dev.drydock.versions': '1.7-1.31',
    });
    index(entry);
    const store = new ImageStore(node, new BundledRegistry(fetchFile), [entry.digest]);
    const image = await store.get('public.ecr.aws/docker/library/nginx:1.19-alpine');
    expect(image && store.insteadOf(image, 'public.ecr.aws/docker/library/nginx:1.19-alpine')).toBe('nginx 1.26.3');
    expect(await store.get('nginx:1.161')).toBeUndefined();
  });

  test("a course's image replaces one tag of a preloaded image, except for the node's own use", async () => {
    const bundled = await addImage('docker.io/library/web', '1 latest', ['bundled']);
    const course = await addImage('docker.io/library/web', '1', ['course', 'top']);
    Object.assign(course.entry.annotations, { 'dev.drydock.course': 'true' });
    index(bundled.entry, course.entry);
    const store = new ImageStore(node, new BundledRegistry(fetchFile), [bundled.entry.digest]);
    expect(await store.get('web:1')).toBeUndefined();
    expect((await store.pull('web:1')).id).toBe(course.configDigest);
    expect((await store.get('web'))?.id).toBe(bundled.configDigest);
    expect(await store.bundledLayers('web:1')).toEqual((await store.pull('web')).layers);
    expect(await store.isRepublished('web:1', bundled.entry.digest)).toBe(true);
    expect(await store.isRepublished('web:1', course.entry.digest)).toBe(false);
    expect(await store.hasStandIn('web')).toBe(true);
    expect(await store.hasStandIn('web:1')).toBe(false);
    expect(await store.hasStandIn('acme/web')).toBe(false);
  });

  test('a bundled image wins over an imported amd64 one, which runs under the suggested tag or its digest', async () => {
    const { entry, configDigest } = await addImage('docker.io/library/web', 'latest', ['bundled']);
    Object.assign(entry.annotations, { 'dev.drydock.versions': '1-2' });
    index(entry);
    const blobCache = new BlobCache(createMemoryDisks().open('images'));
    const store = new ImageStore(node, new BundledRegistry(fetchFile), [], { blobCache });
    const load = async (name: string, architecture: string) => {
      const layout = new OciLayout();
      const image = layout.image([new TextEncoder().encode('own')], architecture);
      const annotations = { 'io.containerd.image.name': name };
      await loadImageArchive(await layout.archive([{ ...image, annotations }]), '', blobCache);
      return image.config.digest;
    };
    const amd64 = await load('web:1.5', 'amd64');
    expect([await store.get('web:1.5'), await store.isLocal('web:1.5')]).toEqual([undefined, false]);
    expect((await store.pull('web:1.5')).id).toBe(configDigest);
    expect((await store.get(`web@${(await blobCache.loaded())[0]?.descriptor.digest}`))?.id).toBe(amd64);
    expect((await store.get('web:1.5'))?.id).toBe(configDigest);

    const suggested = supersededNotice('web:1.5').split(' ').at(-1) ?? '';
    await load(suggested, 'amd64');
    expect((await store.get(suggested))?.id).toBe(amd64);
    const native = await load('web:1.5', '386');
    expect((await store.get('web:1.5'))?.id).toBe(native);
  });

  test('accepts zstd and uncompressed layers', async () => {
    const { entry, diffs } = await addImage('docker.io/library/web', 'latest', ['plain']);
    index(entry);
    const [path] = [...files].find(([, bytes]) => bytes[0] === 0x1f) as [string, Uint8Array];
    const zstd = Uint8Array.from(atob('KLUv/QRYKQAAcGxhaW4auZnn'), (letter) => letter.charCodeAt(0));
    const digest = await blob(zstd);
    const manifest = [...files].find(([, bytes]) => new TextDecoder().decode(bytes).includes(path.slice(-64)));
    const text = new TextDecoder().decode(manifest?.[1]).replace(path.slice(-64), digest.slice(7));
    index({ ...entry, digest: await blob(text) });
    await new ImageStore(node, new BundledRegistry(fetchFile), []).pull('web');
    expect(unpacked.get(diffs[0] ?? '')).toBe('plain');
  });

  test('removing an image keeps layers that another one uses', async () => {
    const one = await addImage('docker.io/library/one', 'latest', ['shared', 'own']);
    const two = await addImage('docker.io/library/two', 'latest', ['shared']);
    index(one.entry, two.entry);
    const store = new ImageStore(node, new BundledRegistry(fetchFile), []);
    await store.pull('one');
    await store.pull('two');
    removed = [];
    expect(store.usedBytes()).toBe('shared'.length + 'own'.length);
    await store.remove('one');
    expect(removed).toEqual([one.diffs[1]]);
    expect(store.usedBytes()).toBe('shared'.length);
    expect(await store.list()).toHaveLength(1);
    await store.remove('one');
  });
});

describe('imageUser', () => {
  const user = async (text: string) => {
    const { entry } = await addImage('docker.io/library/web', 'latest', [`layer ${text}`], { User: text });
    index(entry);
    return imageUser(node.agent, await new ImageStore(node, new BundledRegistry(fetchFile), []).pull('web'));
  };

  test.each([
    ['', { uid: 0, gid: 0 }],
    ['101', { uid: 101, gid: 102 }],
    ['4711', { uid: 4711, gid: 0 }],
    ['101:55', { uid: 101, gid: 55 }],
    ['nginx', { uid: 101, gid: 102 }],
    ['nginx:web', { uid: 101, gid: 7 }],
  ])('%j', async (text, expected) => {
    expect(await user(text)).toEqual(expected);
  });

  test('rejects a user name that is not in the image', async () => {
    await expect(user('ghost')).rejects.toMatchObject({ reason: 'InvalidArgument' });
  });
});
