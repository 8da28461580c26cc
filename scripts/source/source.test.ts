import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { unpackTar } from 'modern-tar';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { sha256 } from '../build-node-image/context.mjs';
import { inputsHash } from '../build-node-image/inputs.ts';
import { Mirror } from '../build-node-image/mirror.ts';
import { recipes } from '../utilities/recipes.ts';
import { assembleSource, downloadsIn } from './assemble.ts';
import { inventoryOf } from './inventory.ts';
import { type Archive, parseBuiltUsing } from './resolve.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'drydock-source-'));
  return () => rmSync(directory, { recursive: true });
});
const read = (path: string) => readFileSync(join(directory, path), 'utf8');
const write = (path: string, text: string) => writeFileSync(join(directory, path), text);
const isComplete = () => existsSync(join(directory, 'SHA256SUMS'));

const binary = (name: string, version: string, ...fields: string[]) =>
  [`Package: ${name}`, `Version: ${version}`, ...fields].join('\n');

function source(name: string, version: string, ...fields: string[]) {
  const files = [`${name}_${version}.dsc`, `${name}.orig.tar.xz`].map(
    (file) => ` ${sha256(file)} ${file.length} ${file}`,
  );
  return binary(name, version, `Directory: pool/${name}`, 'Checksums-Sha256:', ...files, ...fields);
}

/** An archive in which each file contains its own name. mirror.test.ts covers the signatures of indexes. */
async function mockArchive(binaries: string[], sources: string[]) {
  const requests: string[] = [];
  const overrides = new Map<string, string>();
  const server = createServer(({ url = '' }, response) => {
    requests.push(url);
    response.end(overrides.get(url) ?? basename(url));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const mirrors = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const direct = { httpProxy: '', httpsProxy: '', noProxy: '' };
  const mirror = new Mirror({ ...direct, mirrors, keys: '', downloads: downloadsIn(directory), retryDelays: [] });
  mirror.index = async (_, name) => (name.includes('Sources') ? sources : binaries).join('\n\n');
  return { mirror, suite: 'trixie', requests, overrides };
}

const assemble = (archives: Archive[], binaries: string, sources = '', snapshotService?: Mirror) =>
  assembleSource(directory, {
    inventory: { binaries: parseBuiltUsing(binaries), sources: parseBuiltUsing(sources) },
    origins: { archives, snapshotService },
    ownPaths: ['images/busybox', 'NOTICE'],
    log: () => {},
  });

it('assembles the source of each package and of all that is linked into it, with our files and checksums', async () => {
  const archive = await mockArchive(
    [
      binary(
        'bash',
        '5+b1',
        'Source: bash (5)',
        'Built-Using: glibc (= 1),\n go (= 3)',
        'Static-Built-Using: yaml (= 4),',
      ),
      binary('libc6', '2', 'Source: glibc'),
    ],
    [
      source('glibc', '1', 'Extra-Source-Only: yes'),
      source('glibc', '2'),
      source('bash', '5'),
      source('bash', '6'),
      source('go', '3'),
      source('yaml', '4'),
      source('musl', '7'),
    ],
  );
  await assemble([archive], 'bash (= 5+b1), libc6 (= 2)', 'musl (= 7), glibc (= 2)');
  expect(read('debian-packages.txt')).toBe('bash=5\nglibc=1\nglibc=2\ngo=3\nmusl=7\nyaml=4\n');
  expect(readdirSync(join(directory, 'debian/glibc'))).toEqual(['glibc.orig.tar.xz', 'glibc_1.dsc', 'glibc_2.dsc']);
  const sums = read('SHA256SUMS').trim().split('\n');
  expect(sums).toHaveLength(14);
  for (const line of sums) expect(sha256(readFileSync(join(directory, line.slice(66))))).toBe(line.slice(0, 64));
  const own = await unpackTar(gunzipSync(readFileSync(join(directory, 'drydock.tar.gz'))));
  expect(own.map(({ header }) => header.name)).toEqual(['drydock/NOTICE', 'drydock/images/busybox/config']);
});

it('fails on each missing version, takes no other in its place, and finds it in a further archive', async () => {
  const current = await mockArchive([binary('a', '2')], [source('a', '2'), source('b', '2')]);
  const down = await mockArchive([], []);
  down.mirror.index = () => Promise.reject(new Error('HTTP 503'));
  await expect(assemble([current, down], 'a (= 1)', 'b (= 1)')).rejects.toThrow(
    /binary package a=1 was not found\s+source package b=1 was not found\s+HTTP 503/,
  );
  expect([current.requests, isComplete()]).toEqual([[], false]);
  const snapshot = await mockArchive([binary('a', '1')], [source('a', '1'), source('b', '1')]);
  await assemble([current, down, snapshot], 'a (= 1)', 'b (= 1)');
  expect(read('debian-packages.txt')).toBe('a=1\nb=1\n');
});

/** A snapshot service that responds to a query for net 1:2+ds with this version and tarball. */
async function mockSnapshots({ version = '1:2+ds', tarball = 'net.tar.xz', appended = '' } = {}) {
  const { mirror, overrides } = await mockArchive([], []);
  const sha1 = (text: string) => createHash('sha1').update(text).digest('hex');
  const dsc = `Source: net\nVersion: ${version}\nChecksums-Sha256:\n ${sha256('code')} 4 ${tarball}\n`;
  const fileinfo = { [sha1(dsc)]: [{ name: 'net_2+ds.dsc' }], [sha1('code')]: [{ name: 'alias' }, { name: tarball }] };
  overrides.set('/mr/package/net/1%3A2%2Bds/srcfiles?fileinfo=1', JSON.stringify({ fileinfo }));
  overrides.set(`/file/${sha1(dsc)}`, dsc + appended).set(`/file/${sha1('code')}`, 'code');
  return mirror;
}

it('gets a source package that no index lists from the snapshot service', async () => {
  await assemble([], '', 'net (= 1:2+ds)', await mockSnapshots());
  expect(readdirSync(join(directory, 'debian/net'))).toEqual(['net.tar.xz', 'net_2+ds.dsc']);
  expect(read('debian/net/net.tar.xz')).toBe('code');
});

it.each([
  [{ version: '2+ds' }, 'describes another version'],
  [{ appended: 'x' }, 'SHA-1 mismatch'],
  [{ tarball: '../net.tar.xz' }, 'invalid file name'],
])('rejects a snapshot with %o', async (fault, error) => {
  await expect(assemble([], '', 'net (= 1:2+ds)', await mockSnapshots(fault))).rejects.toThrow(error);
});

it('rejects a corrupt download, and resumes with only the missing or damaged files', async () => {
  const archive = await mockArchive([], [source('a', '1')]);
  const run = () => assemble([archive], '', 'a (= 1)');
  await run();
  write('debian/a/a_1.dsc', 'damaged');
  archive.overrides.set('/pool/a/a_1.dsc', 'corrupt');
  await expect(run()).rejects.toThrow(/a_1.dsc .*SHA-256 mismatch/);
  expect(isComplete()).toBe(false);
  archive.overrides.clear();
  archive.requests.length = 0;
  await run();
  expect([archive.requests, read('debian/a/a_1.dsc'), isComplete()]).toEqual([['/pool/a/a_1.dsc'], 'a_1.dsc', true]);
});

it("leaves a directory with the user's files untouched", async () => {
  write('SHA256SUMS', 'mine');
  await expect(assemble([], '')).rejects.toThrow('is not empty');
  expect(readdirSync(directory)).toEqual(['SHA256SUMS']);
});

it('lists the packages, firmware and static libraries of a site only if it was built from this checkout', () => {
  expect(() => inventoryOf(directory)).toThrow('is not a complete build');
  const [kernel, busybox, nginx] = parseBuiltUsing('linux-source-6.1 (= 1), busybox (= 1:2), nginx (= 3)');
  for (const name of ['node', 'images']) mkdirSync(join(directory, name));
  write('node/manifest.json', JSON.stringify({ packages: [kernel, busybox] }));
  write('images/packages.json', JSON.stringify([nginx]));
  write('images/recipe', 'another');
  expect(() => inventoryOf(directory)).toThrow('another revision');
  write('images/recipe', inputsHash());
  const { binaries, sources } = inventoryOf(directory);
  expect(binaries).toEqual([kernel, nginx]);
  expect(new Set(sources.map(({ name }) => name))).toEqual(
    new Set(['busybox', 'gcc-12', 'glibc', 'mbedtls', 'musl', 'seabios', 'wasi-libc', ...Object.keys(recipes)]),
  );
});
