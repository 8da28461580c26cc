// The mirror, through the local server's route, against a registry on loopback.

import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { packageRegistries } from '../../base/lib/http/package-registries.ts';
import { outboundRoute } from '../../cli/bridge/outbound/route.ts';
import type { BlobStore } from '../../nodes/image-store/blob-cache.ts';
import { type Bytes, type Entry, fileEntry } from '../../nodes/image-store/file-tree.ts';
import { outboundFetchVia } from '../../nodes/image-store/outbound-fetch.ts';
import { NpmRegistry, tarballUrl } from '../npm/registry.ts';
import { isUsableWheel, normalizeName, type PythonFile, parseProjectPage } from '../pip-index/files.ts';
import { extraProjects, PythonIndex } from '../pip-index/package-index.ts';
import { startRegistry, type TestRegistry, tarball, wheel } from '../testing/registry.ts';
import { PackageCache } from './cache.ts';
import { PackageMirror } from './mirror.ts';
import { limits, Upstream } from './upstream.ts';

const site = 'http://site.invalid/';
const bundledWheel = 'native-1.0-1debian-cp313-cp313-linux_i686.whl';
const extraWheel = 'greenlet-3.1.0-1debian-cp313-cp313-linux_i686.whl';
const client = { signal: new AbortController().signal, note() {} };
let registry: TestRegistry;
let cache: BlobStore;

beforeEach(async () => {
  registry = await startRegistry();
  cache = createMemoryDisks().open('packages');
  const route = outboundRoute({ offline: true, mirrors: registry.mirrors });
  vi.stubGlobal('fetch', (url: URL, init: RequestInit) => route(new Request(url, init)));
});
afterEach(() => {
  vi.unstubAllGlobals();
  registry.close();
});

function openMirror({ isolated = false } = {}) {
  const fetch = isolated ? undefined : outboundFetchVia(site, 'packages');
  const upstream = new Upstream(new ScaledClock(), { cache, fetch });
  const bundle = async () => new Map([[bundledWheel, wheel('native', '1.0') as Bytes]]);
  const extras = vi.fn(async () => new Map([[extraWheel, wheel('greenlet', '3.1.0') as Bytes]]));
  const mirror = new PackageMirror(new PythonIndex(upstream, bundle, extras), new NpmRegistry(upstream, bundle));
  const get = (path: string, init = {}) => mirror.respond(path, init, '10.244.1.2');
  return {
    get,
    extras,
    notes: async () => (await get('/_notes')).text(),
    filesOf: async (name: string) =>
      (await (await get(`/_pypi/simple/${name}/`)).json()).files.map(({ url }: PythonFile) => url),
  };
}

describe('Python packages', () => {
  test.each([false, true])('are listed, and available offline once downloaded (HTML only: %s)', async (htmlOnly) => {
    registry.settings.htmlOnly = htmlOnly;
    const names = ['my_lib-1.0-py3-none-any.whl', 'my_lib-2.0-py3-none-any.whl'];
    for (const name of [...names, 'my_lib-2.0-cp313-cp313-win32.whl']) registry.addPythonFile(name, wheel('a', '1'));
    const online = openMirror();
    expect(await online.filesOf('My.Lib')).toEqual(names);
    expect((await online.get(`/_pypi/simple/my-lib/${names[0]}`)).status).toBe(200);
    expect(await online.notes()).toMatch(
      /^drydock: this page downloads packages from 127.0.0.1:\d+, and caches them\n$/,
    );

    const offline = openMirror({ isolated: true });
    expect(await offline.filesOf('my-lib')).toEqual([names[0]]);
    expect((await offline.get(`/_pypi/simple/my-lib/${names[0]}`)).status).toBe(200);
    expect(await offline.notes()).toBe('drydock: working offline: only bundled and cached versions are available\n');
  });

  test('the reason for being offline is noted only for a missing package', async () => {
    const { filesOf, notes } = openMirror({ isolated: true });
    expect(await filesOf('native')).toEqual([bundledWheel]);
    expect(await notes()).not.toContain('isolated');
    await filesOf('other');
    expect(await notes()).toMatch(/other is not bundled.*\(this sandbox is isolated/);
  });

  test.each([
    ['cp39-cp39-manylinux1_i686', 'other versions of Python'],
    ['cp313-cp313-manylinux2014_x86_64', 'other architectures'],
  ])('a release with only a %s wheel is explained', async (tag, cause) => {
    registry.addPythonFile(`native-2.0-${tag}.whl`, wheel('native', '2.0'));
    registry.addPythonFile('native-2.0.tar.gz', toBytes('source'));
    const { get, notes } = openMirror();
    await get(`/_pypi/simple/native/${bundledWheel}`);
    expect(await notes()).toMatch(/using native 1.0; the next version, 2.0, has no wheel/);
    await get('/_pypi/simple/native/native-2.0.tar.gz');
    expect(await notes()).toMatch(new RegExp(`${cause}.*compiler: change native==2.0 to native==1.0`));
  });

  test('the bundled wheels have a page of their own, which names the newer releases that pip could use', async () => {
    for (const name of ['0.9-py3-none-any', '1.10-py3-none-any', '1.2-py3-none-any', '2.0-py3-none-win32'])
      registry.addPythonFile(`native-${name}.whl`, wheel('a', '1'));
    const { files } = await (await openMirror().get('/_pypi/simple/native/bundled')).json();
    expect(files).toEqual([
      { filename: bundledWheel, url: `${bundledWheel}#newer=1.2,1.10`, hashes: { sha256: expect.any(String) } },
    ]);
  });

  test('the second bundle is loaded only for its projects, which are those of its recipe', async () => {
    const { filesOf, extras } = openMirror();
    await filesOf('native');
    expect(extras).not.toHaveBeenCalled();
    expect(await filesOf('greenlet')).toEqual([extraWheel]);
    const { layer } = JSON.parse(readFileSync('images/containers/python-extras/recipe.json', 'utf8'));
    const parts = Object.values(layer.wheels.parts).flat();
    const projects = (layer.packages as string[]).filter((name) => !parts.includes(name));
    expect(projects.map((name) => normalizeName(name.replace('python3-', '')))).toEqual(extraProjects);
  });

  test('all pins that cannot be installed are reported at once', async () => {
    for (const name of ['greenlet-3.2.4', 'native-2.0', 'numpy-2.0', 'pure-1.0'])
      registry.addPythonFile(`${name}.tar.gz`, toBytes('source'));
    registry.addPythonFile('windows-1-cp313-cp313-win32.whl', wheel('a', '1'));
    const pins = 'Native==1,native==2.0,Native==0.5,greenlet==3.2.4,numpy==2.0,pure==2,windows==1,unknown==1';
    expect(await (await openMirror().get(`/_pypi/pins/${pins}`)).json()).toEqual({
      'Native==0.5': 'Native 0.5 is not available here: change Native==0.5 to Native==1.0',
      'greenlet==3.2.4':
        'greenlet 3.2.4 needs a compiler, which this image lacks: change greenlet==3.2.4 to greenlet==3.1.0',
      'numpy==2.0': expect.stringMatching(/needs a compiler.*: remove numpy if/),
      'windows==1': expect.stringMatching(/not available here: remove windows if/),
      'unknown==1': expect.stringMatching(/^no version of unknown is available/),
    });
  });

  test.each([
    ['2.0.1', '2.1'],
    ['2..1', '3.0'],
    ['2.0.0', undefined],
    ['02', undefined],
  ])('a pin of %s is compared as in PEP 440, and replaced by %s', async (pinned, other) => {
    for (const version of ['2.0', '2.1', '3.0'])
      registry.addPythonFile(`pure-${version}-py3-none-any.whl`, wheel('a', '1'));
    const advice = await (await openMirror().get(`/_pypi/pins/pure==${pinned}`)).json();
    expect(Object.values(advice)).toEqual(other ? [expect.stringContaining(`to pure==${other}`)] : []);
  });

  test('a file whose version predates PEP 440 does not break the check of pins', async () => {
    registry.addPythonFile('pure-2004d.tar.gz', toBytes('source'));
    registry.addPythonFile('pure-2.0-py3-none-any.whl', wheel('a', '1'));
    const advice = await (await openMirror().get('/_pypi/pins/pure==1.0')).json();
    expect(advice).toEqual({ 'pure==1.0': expect.stringContaining('to pure==2.0') });
  });

  test.each([
    ['2.0rc1', '2.0'],
    ['2.0.post1', '2.1'],
  ])('the release after %s is %s', async (source, next) => {
    registry.addPythonFile(`numpy-${source}.tar.gz`, toBytes('source'));
    for (const version of ['2.0', '2.1']) registry.addPythonFile(`numpy-${version}-py3-none-any.whl`, wheel('a', '1'));
    const { get, notes } = openMirror();
    await get(`/_pypi/simple/numpy/numpy-${source}.tar.gz`);
    expect(await notes()).toContain(`to numpy==${next},`);
  });

  test("offline, a missing package or version is blamed on that, and the course's packages are the fix", async () => {
    const offline = openMirror({ isolated: true });
    const explanation = /is not bundled, cached or among the course's packages, .*"packages" in course.yaml/;
    expect(await offline.filesOf('humanize')).toEqual([]);
    expect(await offline.notes()).toMatch(new RegExp(`drydock: humanize ${explanation.source} \\(.*isolated.*\\)\n$`));
    expect(await (await offline.get('/_pypi/pins/humanize==4.9.0,native==2.0,native==1.0')).json()).toEqual({
      'humanize==4.9.0': expect.stringMatching(new RegExp(`^humanize==4.9.0 ${explanation.source}$`)),
      'native==2.0': expect.stringMatching(new RegExp(`${explanation.source}. Or change native==2.0 to native==1.0$`)),
    });
    await offline.filesOf('native');
    expect(await offline.notes()).not.toContain('course');
  });

  test("online, an unknown name gets only pip's own error", async () => {
    const { filesOf, notes } = openMirror();
    expect(await filesOf('flsak')).toEqual([]);
    expect(await notes()).not.toContain('flsak');
  });

  test.each([
    '<a href="%zz-1.zip"><a href="http://[/a-1.zip"><a href="a-0.zip" <a data-requires-python=">=3" href="a-2.zip">',
    '{"files": [null, {"filename": 1}, {"filename": "a-2.zip", "url": "a-2.zip", "requires-python": ">=3"}]}',
  ])('malformed entries do not hide the others: %s', (page) => {
    expect(parseProjectPage(page, site)).toMatchObject([{ url: `${site}a-2.zip`, 'requires-python': '>=3' }]);
  });

  const maturin = { 'pyproject.toml': '[build-system]\nbuild-backend = "maturin"\n' };
  test.each([
    ['greenlet', {}, [], 403, /needs a compiler.*: change greenlet==3.2.4 to greenlet==3.1.0, /],
    ['numpy', {}, [], 403, /needs a compiler.*drydock up/],
    ['rusty', maturin, ['1.0', '3.3', '4.0'], 403, /needs a compiler.*: change rusty==3.2.4 to rusty==3.3, /],
    ['optional', { 'setup.py': '' }, ['1.0', '2.0'], 200, /If its source .*: change optional==3.2.4 to optional==2.0/],
  ])('the source of %s, which has wheels only for other platforms', async (name, files, usable, status, advice) => {
    registry.addPythonFile(`${name}-3.2.4-cp313-cp313-win32.whl`, wheel('a', '1'));
    registry.addPythonFile(`${name}-3.2.4.tar.gz`, await tarball(`${name}-3.2.4`, files));
    for (const version of usable) registry.addPythonFile(`${name}-${version}-py3-none-any.whl`, wheel('a', '1'));
    const { get, notes } = openMirror();
    expect((await get(`/_pypi/simple/${name}/${name}-3.2.4.tar.gz`)).status).toBe(status);
    const text = await notes();
    expect(text).toMatch(advice);
    expect(text.includes('drydock up')).toBe(name === 'numpy');
  });

  test.each([
    ['py2.py3-none-any', true],
    ['cp37-abi3-manylinux_2_5_i686.manylinux1_i686', true],
    ['py2-none-any', false],
    ['cp314-abi3-linux_i686', false],
    ['cp313-cp313t-linux_i686', false],
    ['cp313-cp313-musllinux_1_2_i686', false],
  ])('a %s wheel is usable: %s', (tag, usable) => {
    expect(isUsableWheel({ filename: `a-1-${tag}.whl`, url: '', hashes: {} })).toBe(usable);
  });

  test("an HTML page's attributes are read, and links to other hosts are left out", () => {
    const html = `<A data-requires-python="&gt;=3.9" data-yanked HREF='a-1%2Bx.zip#sha256=ab'></A> <a href="//other.invalid/a-2.zip">`;
    expect(parseProjectPage(html, site)).toEqual([
      {
        filename: 'a-1+x.zip',
        url: `${site}a-1%2Bx.zip`,
        hashes: { sha256: 'ab' },
        yanked: true,
        'requires-python': '>=3.9',
      },
    ]);
  });
});

test('npm gets tarball URLs that work elsewhere, and offline only the versions that are cached', async () => {
  for (const version of ['1.0.0', '2.0.0']) await registry.addNpmPackage({ name: '@acme/lib', version });
  const { get } = openMirror();
  const { versions } = await (await get('/@acme%2flib')).json();
  expect(versions['2.0.0'].dist.tarball).toBe(tarballUrl('@acme/lib', '2.0.0'));
  expect((await get('/@acme/lib/-/lib-1.0.0.tgz')).status).toBe(200);
  expect((await get('/unknown')).status).toBe(404);

  const offline = openMirror({ isolated: true });
  const cached = await (await offline.get('/@acme%2flib')).json();
  expect([Object.keys(cached.versions), cached['dist-tags']]).toEqual([['1.0.0'], { latest: '1.0.0' }]);
  expect(await (await offline.get('/unknown')).text()).toContain('isolated');
});

test.each([
  '/npm/@acme/lib/-/lib-1.0.0.tgz',
  '/repository/npm/@acme/lib/-/lib-1.0.0.tgz',
  '/@acme/lib/download/@acme/lib-1.0.0.tgzcache=0&other_urls=https%3A%2F%2Fhost%2Flib-1.0.0.tgz',
])("npm's request for a public mirror's %s is served", async (path) => {
  await registry.addNpmPackage({ name: '@acme/lib' });
  expect((await openMirror().get(path)).status).toBe(200);
});

test.each([
  ['an unknown name', (url: string) => url.endsWith('/lib'), 404],
  ['an outage', () => true, 504],
  ['one lost request', (_: string, count: number) => count === 1, 200],
])('on a static site, %s is told from other failed requests', async (_, fails, status) => {
  let count = 0;
  vi.stubGlobal('fetch', async (url: URL | string) => {
    if (url instanceof URL) return new Response('', { status: 404 });
    if (fails(url, ++count)) throw new TypeError('Failed to fetch');
    return Response.json({ versions: { '1.0.0': { version: '1.0.0', dist: {} } } });
  });
  expect((await openMirror().get('/lib')).status).toBe(status);
});

describe('bad input', () => {
  test.each<[string, (response: ServerResponse) => void, RegExp]>([
    ['a 429', (response) => response.writeHead(429).end(), /limiting requests/],
    ['other content', (response) => response.end('other'), /its hash is not/],
    ['a lost connection', (response) => response.write('part', () => response.destroy()), /request to .* failed/],
    [
      'an oversized file',
      (response) => response.writeHead(200, { 'content-length': 1e9 }).write('.'),
      /larger than 64 MB/,
    ],
  ])('%s is reported and not cached', async (_, fault, message) => {
    await registry.addNpmPackage({ name: 'lib' });
    registry.addPythonFile('lib-1.zip', toBytes('source'));
    registry.faults.set('/npm/lib/-/lib-1.0.0.tgz', fault).set('/files/lib-1.zip', fault);
    const { get } = openMirror();
    const paths = ['/lib/-/lib-1.0.0.tgz', '/_pypi/simple/lib/lib-1.zip'];
    for (const path of paths) expect((await (await get(path)).json()).error).toMatch(message);
    expect((await cache.list()).join()).not.toMatch(/tgz|zip/);
    registry.faults.clear();
    for (const path of paths) expect((await get(path)).status).toBe(200);
  });

  test.each<Entry>([
    fileEntry('package/../../outside', toBytes('x')),
    { header: { name: 'package/up', type: 'symlink', size: 0, linkname: '../other' } },
    { header: { name: 'package/root', type: 'symlink', size: 0, linkname: '/etc' } },
  ])('a tarball with $header.name is refused', async (entry) => {
    await registry.addNpmPackage({ name: 'lib' }, {}, [entry]);
    expect(await (await openMirror().get('/lib/-/lib-1.0.0.tgz')).text()).toMatch(/leaves the (archive|package)/);
  });

  test('while the registry limits requests, only available versions are listed', async () => {
    registry.addPythonFile('native-2.zip', toBytes('source'));
    const { filesOf } = openMirror();
    expect(await filesOf('native')).toHaveLength(2);
    for (const name of ['other', 'native'])
      registry.faults.set(`/simple/${name}/`, (response) => response.writeHead(429).end());
    await filesOf('other');
    expect(await filesOf('native')).toEqual([bundledWheel]);
  });

  test('a page that is no listing is not cached', async () => {
    registry.faults.set('/simple/native/', (response) => response.end('<a href="/login">Sign in</a>'));
    expect(await openMirror().filesOf('native')).toEqual([bundledWheel]);
    expect(await cache.list()).toEqual([]);
  });

  test('a cached tarball is replaced if the registry lists another hash', async () => {
    const download = async (text: string) => {
      await registry.addNpmPackage({ name: 'lib' }, { 'index.js': text });
      return (await openMirror().get('/lib/-/lib-1.0.0.tgz')).text();
    };
    expect(await download('first')).not.toBe(await download('second'));
  });

  test('full storage does not fail a download', async () => {
    await registry.addNpmPackage({ name: 'lib' });
    cache.put = () => Promise.reject(new Error('quota exceeded'));
    expect((await openMirror().get('/lib/-/lib-1.0.0.tgz')).status).toBe(200);
  });
});

describe('it is not general egress', () => {
  test('only a name leaves the node', async () => {
    const { get } = openMirror();
    expect((await get('/lib', { method: 'PUT' })).status).toBe(405);
    for (const path of ['/-/v1/search', '/%2e%2e/x', '//other.invalid/', '/_pypi/simple/../', '/%'])
      expect((await get(path)).ok, path).toBe(false);
    await get('/lib?secret', { headers: { authorization: 'Bearer secret' } });
    expect(registry.requests.map(({ url, headers }) => [url, headers.authorization])).toEqual([
      ['/npm/lib', undefined],
    ]);
    await expect(outboundFetchVia(site, 'packages')(`${registry.url}/admin`)).rejects.toThrow(
      'only from their registry',
    );
  });

  test('on a static site, the browser sends no credentials and follows no redirect', async () => {
    const fetch = vi.fn(async () => new Response('', { status: 404 }));
    vi.stubGlobal('fetch', fetch);
    await openMirror().get('/lib');
    const init = expect.objectContaining({ credentials: 'omit', redirect: 'error' });
    expect(fetch).toHaveBeenLastCalledWith(`${packageRegistries.npm}/lib`, init);
  });

  test('requests are limited per minute', async () => {
    let now = 0;
    const clock = Object.assign(new ScaledClock(), { now: () => now });
    const upstream = new Upstream(clock, { fetch: async () => new Response('') });
    const download = () => upstream.file(site, async () => {}, client);
    for (let i = 0; i < limits.requestsPerMinute; i++) await download();
    await expect(download()).rejects.toThrow('try again in a minute');
    now += 60_000;
    await download();
  });

  test('the cache evicts its oldest entries', async () => {
    let now = 0;
    const small = new PackageCache(cache, { now: () => now++ }, 10);
    for (const url of ['a', 'b', 'a', 'c']) await small.put(url, new Uint8Array(4));
    expect([...(await small.urls())]).toEqual(['c', 'a']);
  });
});
