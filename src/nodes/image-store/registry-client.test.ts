// Tests the client's requests, verification and errors against an in-memory registry.

import { gzipSync } from 'node:zlib';
import { packTar, type TarEntry } from 'modern-tar';
import { beforeEach, describe, expect, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { BlobCache } from './blob-cache.ts';
import { digestOf } from './bundled-registry.ts';
import { loadImageArchive } from './image-archive.ts';
import { NoEgressError, type OutboundFetch } from './outbound-fetch.ts';
import { RegistryClient } from './registry-client.ts';

type Bytes = Uint8Array<ArrayBuffer>;
const encode = (value: unknown): Bytes =>
  typeof value === 'string' ? new TextEncoder().encode(value) : new TextEncoder().encode(JSON.stringify(value));

let served: Map<string, Bytes>;
let requests: { url: string; authorization?: string }[];
let password: string | undefined;

const outboundFetch: OutboundFetch = async (url, headers = {}) => {
  requests.push({ url, ...(headers.authorization ? { authorization: headers.authorization } : {}) });
  const { host, pathname, searchParams } = new URL(url);
  if (host === 'down.test') throw new Error('connect ECONNREFUSED');
  if (host === 'auth.test') {
    const right = password === undefined || headers.authorization === `Basic ${btoa(`me:${password}`)}`;
    return right ? Response.json({ token: `for ${searchParams.get('scope')}` }) : new Response('', { status: 401 });
  }
  if (host === 'registry-1.docker.io' && !headers.authorization?.startsWith('Bearer for repository:acme/shop:pull'))
    return new Response('', {
      status: 401,
      headers: {
        'x-authenticate': 'Bearer realm="https://auth.test/token",service="registry",scope="repository:acme/shop:pull"',
      },
    });
  const bytes = served.get(pathname.replace('/v2/acme/shop/', ''));
  return bytes ? new Response(bytes) : new Response('', { status: 404 });
};

async function serve(bytes: Bytes, kind: 'blobs' | 'manifests', ...tags: string[]) {
  const digest = await digestOf(bytes);
  for (const name of [digest, ...tags]) served.set(`${kind}/${name}`, bytes);
  return { digest, size: bytes.length, mediaType: 'any' };
}

async function push(architecture: string, ...tags: string[]) {
  const layer = await serve(new Uint8Array(gzipSync(`layer for ${architecture}`)), 'blobs');
  const config = await serve(encode({ architecture, os: 'linux', config: {}, rootfs: { diff_ids: [] } }), 'blobs');
  return {
    ...(await serve(encode({ config, layers: [layer] }), 'manifests', ...tags)),
    layer,
    platform: { architecture, os: 'linux' },
  };
}

beforeEach(() => {
  served = new Map();
  requests = [];
  password = undefined;
});
const client = (host = 'docker.io', ...credentials: { username: string; password: string }[]) =>
  new RegistryClient(outboundFetch, `${host}/acme/shop`, credentials);

describe('a registry', () => {
  test('selects the 386 build from an index, and fetches one token', async () => {
    const [, ours] = [await push('amd64'), await push('386')];
    const builds = [{ ...(await push('amd64')) }, ours];
    await serve(encode({ manifests: builds }), 'manifests', '1.0');
    const progress: number[] = [];
    const { descriptor, source } = await client().resolve('1.0');
    expect(descriptor.digest).toBe(ours.digest);
    expect((await source.blob(ours.layer.digest, (sum) => progress.push(sum)))[0]).toBe(0x1f);
    expect(progress).toEqual([ours.layer.size]);
    expect(requests.filter(({ url }) => url.includes('auth.test'))).toHaveLength(1);
    expect(requests[0]?.url).toBe('https://registry-1.docker.io/v2/acme/shop/manifests/1.0');
  });

  test('with emulation, 386 still wins, then the baseline amd64 build; arm64 stays refused', async () => {
    const [i386, amd64, arm64] = [await push('386'), await push('amd64'), await push('arm64')];
    const v3 = { ...arm64, platform: { os: 'linux', architecture: 'amd64', variant: 'v3' } };
    const chosen = async (...manifests: object[]) => {
      await serve(encode({ manifests }), 'manifests', '1.0');
      return (await client().resolve('1.0', async () => true)).descriptor.digest;
    };
    expect(await chosen(amd64, i386)).toBe(i386.digest);
    expect(await chosen(arm64, v3, amd64)).toBe(amd64.digest);
    await expect(chosen(arm64)).rejects.toThrow('no match for platform in manifest');
  });

  test('by digest, from another registry, and over plain HTTP only on this machine', async () => {
    const ours = await push('386');
    expect((await client('ghcr.io').resolve(ours.digest)).descriptor.digest).toBe(ours.digest);
    await client('localhost:5000').resolve(ours.digest);
    expect(requests.map(({ url }) => url.slice(0, url.indexOf('/v2')))).toEqual([
      'https://ghcr.io',
      'https://ghcr.io',
      'http://localhost:5000',
      'http://localhost:5000',
    ]);
  });

  test('tries credentials in order for a private repository', async () => {
    password = 'secret';
    await push('386', '1.0');
    await expect(client().resolve('1.0')).rejects.toThrow('pull access denied');
    const found = client('docker.io', { username: 'me', password: 'old' }, { username: 'me', password: 'secret' });
    await expect(found.resolve('1.0')).resolves.toBeDefined();
  });

  test('distinguishes a missing 386 build, a missing tag and an unreachable registry', async () => {
    await serve(encode({ manifests: [await push('amd64'), await push('arm64')] }), 'manifests', 'list');
    await push('amd64', 'single');
    const failureOf = (host: string, tag: string) =>
      client(host)
        .resolve(tag)
        .then(
          () => '',
          (error) => `${error.missing} ${error.message}`,
        );
    const platform = 'true no match for platform in manifest: not found (it is built for ';
    const offer = 'these nodes are linux/386; to run it under emulation: addons enable amd64-emulation)';
    expect(await failureOf('ghcr.io', 'list')).toBe(`${platform}linux/amd64, linux/arm64; ${offer}`);
    expect(await failureOf('ghcr.io', 'single')).toBe(`${platform}linux/amd64; ${offer}`);
    await push('arm64', 'arm');
    expect(await failureOf('ghcr.io', 'arm')).toBe(`${platform}linux/arm64; these nodes are linux/386)`);
    expect(await failureOf('ghcr.io', 'nope')).toBe('true not found');
    expect(await failureOf('down.test', '1')).toContain('false failed to do request');
  });

  test('detects wrong digests and sizes', async () => {
    const ours = await push('386', '1.0');
    const { source } = await client('ghcr.io').resolve('1.0');
    served.set(`blobs/${ours.layer.digest}`, new Uint8Array(ours.layer.size));
    await expect(source.blob(ours.layer.digest)).rejects.toThrow('unexpected digest');
    served.set(`blobs/${ours.layer.digest}`, new Uint8Array(ours.layer.size + 1));
    await expect(source.blob(ours.layer.digest)).rejects.toThrow('failed size validation');
    served.set(`manifests/${ours.digest}`, encode('{}'));
    await expect(client('ghcr.io').resolve(ours.digest)).rejects.toThrow('unexpected digest');
    const config = await serve(encode({ architecture: '386', rootfs: { diff_ids: [] } }), 'blobs');
    await serve(encode({ config, layers: [{ digest: 'sha256:0', size: 20e9 }] }), 'manifests', 'huge');
    await expect(client('ghcr.io').resolve('huge')).rejects.toThrow('the image is 20000 MB');
  });

  test('reports that the page has no egress', async () => {
    const closed = new RegistryClient(async () => Promise.reject(new NoEgressError('offline')), 'ghcr.io/acme/shop');
    await expect(closed.resolve('1')).rejects.toBeInstanceOf(NoEgressError);
  });
});

describe('cached blobs', () => {
  const disk = (capacity = Number.POSITIVE_INFINITY) => {
    const store = createMemoryDisks().open('images');
    return {
      get: (name: string) => store.get(name),
      list: () => store.list(),
      delete: (name: string) => store.delete(name),
      put: async (name: string, bytes: Uint8Array) => {
        const held = (await store.list()).filter((each) => each.startsWith('sha256:')).length;
        if (name.startsWith('sha256:') && held >= capacity) throw new Error('QuotaExceededError');
        await store.put(name, bytes);
      },
    };
  };

  test('are fetched once, and the oldest is evicted', async () => {
    const blobCache = new BlobCache(disk(2));
    let fetched = 0;
    const get = (digest: string) =>
      blobCache.get(digest, async () => {
        fetched++;
        return Uint8Array.of(1);
      });
    for (const digest of ['sha256:a', 'sha256:a', 'sha256:b', 'sha256:c', 'sha256:b']) await get(digest);
    expect(fetched).toBe(3);
    await get('sha256:a');
    expect(fetched).toBe(4);
  });

  test('are evicted even if they were stored concurrently', async () => {
    const store = disk(3);
    const blobCache = new BlobCache(store);
    const keep = (name: string) => blobCache.keep(`sha256:${name}`, Uint8Array.of(1));
    await Promise.all(['a', 'b', 'c'].map(keep));
    for (const name of ['d', 'e', 'f']) await keep(name);
    expect((await store.list()).filter((name) => name.startsWith('sha256:')).sort()).toEqual(
      ['d', 'e', 'f'].map((name) => `sha256:${name}`),
    );
  });

  const saved = async (architecture: string, RepoTags: string[] | null) => {
    const file = (name: string, body: string): TarEntry => ({ header: { name, size: body.length }, body });
    return (await packTar([
      file('manifest.json', JSON.stringify([{ Config: 'c.json', RepoTags, Layers: ['l/layer.tar'] }])),
      file('c.json', JSON.stringify({ architecture, os: 'linux', rootfs: { diff_ids: ['sha256:x'] } })),
      file('l/layer.tar', 'a layer'),
    ])) as Bytes;
  };

  test('docker save: the image is stored under all its names', async () => {
    const blobCache = new BlobCache(disk());
    const archive = new Uint8Array(gzipSync(await saved('386', ['shop:1', 'ghcr.io/acme/shop:latest'])));
    expect(await loadImageArchive(archive, 'file', blobCache)).toEqual([
      'docker.io/library/shop:1',
      'ghcr.io/acme/shop:latest',
    ]);
    const [image] = await blobCache.loaded();
    const { layers } = await blobCache.source().manifest(image?.descriptor.digest ?? '');
    expect(new TextDecoder().decode(await blobCache.source().blob(layers[0]?.digest ?? ''))).toBe('a layer');
    expect(await loadImageArchive(await saved('386', null), 'shop', blobCache)).toEqual([
      'docker.io/library/shop:latest',
    ]);
  });

  test('an OCI layout', async () => {
    const entries: TarEntry[] = [];
    const add = async (body: string) => {
      const digest = await digestOf(encode(body));
      entries.push({ header: { name: `blobs/${digest.replace(':', '/')}`, size: body.length }, body });
      return { digest, size: body.length, mediaType: 'any' };
    };
    const config = await add(JSON.stringify({ architecture: '386', os: 'linux', rootfs: { diff_ids: ['sha256:x'] } }));
    const manifest = await add(JSON.stringify({ config, layers: [await add('a layer')] }));
    const index = JSON.stringify({
      manifests: [{ ...manifest, annotations: { 'org.opencontainers.image.ref.name': '2.0' } }],
    });
    entries.push({ header: { name: 'index.json', size: index.length }, body: index });
    const archive = (await packTar(entries)) as Bytes;
    expect(await loadImageArchive(archive, 'shop', new BlobCache(disk()))).toEqual(['docker.io/library/shop:2.0']);
  });

  test('unusable archives are rejected with the reason', async () => {
    const blobCache = new BlobCache(disk());
    await expect(loadImageArchive(await saved('arm64', ['shop:1']), 'x', blobCache)).rejects.toThrow(
      '--platform linux/386',
    );
    await expect(loadImageArchive(encode('apiVersion: v1'), 'x', blobCache)).rejects.toThrow('this is not an image');
    expect(await blobCache.loaded()).toEqual([]);
  });
});
