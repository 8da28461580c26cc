// apt-get and apk, through the local server's route, against a signed archive on loopback.

import { readFileSync } from 'node:fs';
import { unzipSync } from 'fflate';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { readRecipes } from '../../../scripts/build-node-image/recipes.ts';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { outboundRoute } from '../../cli/bridge/outbound/route.ts';
import type { BlobStore } from '../../nodes/image-store/blob-cache.ts';
import { fileEntry, readEntries } from '../../nodes/image-store/file-tree.ts';
import { outboundFetchVia } from '../../nodes/image-store/outbound-fetch.ts';
import { Upstream } from '../mirror/upstream.ts';
import { PythonIndex } from '../pip-index/package-index.ts';
import { publishDebian, type TestPackage, trustTestKey } from '../testing/debian.ts';
import { startRegistry, type TestRegistry } from '../testing/registry.ts';
import { DebianArchive } from './archive.ts';
import { runPackageCommand } from './command.ts';
import { configure } from './configure.ts';
import { stubbedLibrary } from './names.ts';
import { debianWheel } from './wheels.ts';

const lib = 'usr/lib/i386-linux-gnu';
const site = 'usr/lib/python3/dist-packages';
const largeDownloads = Array.from({ length: 6 }, (_, i) => `download${i}`);
const packages: TestPackage[] = [
  {
    name: 'gawk',
    fields: 'Depends: libc6, debconf | debconf-2.0\nProvides: awk',
    files: { 'usr/bin/gawk': 'gawk', 'etc/passwd': 'other', 'usr/share/man/man1/gawk.1': 'manual' },
    postinst: 'update-alternatives --quiet --install /usr/bin/awk awk \\\n /usr/bin/gawk 10\nadduser awk\n',
  },
  { name: 'mawk', fields: 'Provides: awk' },
  { name: 'libc6', files: { [`${lib}/libc.so.6`]: 'newer', [`${lib}/libldap.so.2`]: 'real' } },
  { name: 'gcc', files: { 'usr/bin/gcc': '', 'usr/bin/lto-dump': '' } },
  { name: 'libc6-dev' },
  { name: 'huge', fields: 'Size: 65000000' },
  { name: 'needs-huge', fields: 'Depends: huge' },
  { name: 'bulky', fields: 'Installed-Size: 400000\nDepends: negative' },
  { name: 'negative', fields: 'Installed-Size: -400000' },
  { name: 'understated', fields: 'Size: 1' },
  { name: 'cross-gcc', fields: 'Installed-Size: 341796\nDepends: cross-libc' },
  { name: 'cross-libc', files: { 'usr/lib/cross': Array.from({ length: 999 }, (_, i) => i ** 3).join() } },
  { name: 'downloads', fields: `Depends: ${largeDownloads.join(', ')}` },
  ...largeDownloads.map((name) => ({ name, fields: 'Size: 60000000' })),
  { name: 'half', fields: 'Installed-Size: 200000' },
  { name: 'python3-dev', fields: 'Depends: libpython3.13-stdlib, libsqlite3-0, libssl3t64\nInstalled-Size: 200000' },
  { name: 'libpython3.13-stdlib', fields: 'Installed-Size: 200000' },
  { name: 'libsqlite3-0', fields: 'Installed-Size: 200000' },
  { name: 'libssl3t64', fields: 'Installed-Size: 200000', files: { [`${lib}/libssl.so.3`]: 'newer' } },
  { name: 'slapd', fields: 'Depends: libldap2' },
  { name: 'libldap2', fields: 'Installed-Size: 400000' },
  { name: 'libblas3', files: { [`${lib}/libblas.so.3`]: 'blas' } },
  {
    name: 'python3-numpy',
    fields: 'Version: 1:2.2.4+ds-1\nDepends: python3, libblas3, libc6',
    files: {
      [`${site}/numpy/__init__.py`]: '"""NumPy"""\nimport os\n',
      [`${site}/numpy-2.2.4.dist-info/METADATA`]: 'Name: numpy\nVersion: 2.2.4+ds\n',
    },
  },
];
const bundle = {
  'selections.json': JSON.stringify({ jq: { version: '1.7', files: ['usr/bin/jq'] } }),
  'usr/bin/jq': 'jq',
};
const image = ['/bin/vi', '/etc/passwd', '/lib/libc.so.6', '/lib/libldap.so.2', '/usr/bin/awk', '/usr/bin/curl'];
const { signal } = new AbortController();
const text = (bytes?: Uint8Array) => new TextDecoder().decode(bytes);
let registry: TestRegistry;
let cache: BlobStore;

beforeEach(trustTestKey);
beforeEach(async () => {
  registry = await startRegistry();
  cache = createMemoryDisks().open('packages');
  await publishDebian(registry, packages);
});
afterEach(() => registry.close());

function openUpstream(isolated = false) {
  const route = outboundRoute({ offline: true, mirrors: registry.mirrors });
  const server = async (url: URL, init: RequestInit) => (await route(new Request(url, init))) as Response;
  const fetch = isolated ? undefined : outboundFetchVia('http://site.invalid/', 'packages', server);
  return new Upstream(new ScaledClock(), { cache, fetch });
}

/** Resolves with the shell code, and with the content or link target of each file in the archive. */
async function run(command: string, { isolated = false, user = '0', has = [] as string[] } = {}) {
  const [tool, ...args] = command.split(' ');
  const listing = ['/usr/bin/awk', 'applets', ...image, ...has, 'end\n'].join('\n');
  const bundled = async (path: string) => fileEntry(path, toBytes(bundle[path as keyof typeof bundle] ?? ''));
  const sources = { archive: new DebianArchive(openUpstream(isolated)), bundled };
  const response = await runPackageCommand([tool, user, ...args, listing].join('\0'), sources, signal);
  const end = response.indexOf(10) + 1;
  const entries = await readEntries(response.slice(end));
  const files = entries.flatMap(({ header: { name, type, linkname }, data }) =>
    type === 'directory' ? [] : [[name, linkname || text(data)]],
  );
  return { code: text(response.subarray(0, end)), files: Object.fromEntries(files) };
}

test("installs dependencies and alternatives, and replaces only BusyBox's links and stub libraries", async () => {
  const { code, files } = await run('apt-get -o Dpkg::Use-Pty=0 install -qy --no-install-recommends gawk curl');
  expect(files).toEqual({
    'usr/bin/gawk': 'gawk',
    'usr/bin/awk': '/usr/bin/gawk',
    'bin/gawk': '/usr/bin/gawk',
    'bin/awk': '/usr/bin/awk',
    'lib/i386-linux-gnu': `/${lib}`,
    [`${lib}/libc.so.6`]: '/lib/libc.so.6',
    [`${lib}/libldap.so.2`]: 'real',
    'var/lib/drydock/installed/gawk': expect.stringContaining('/usr/bin/awk\0'),
    'var/lib/drydock/installed/libc6': expect.any(String),
  });
  expect(code).toMatch(/not set up for gawk.*curl is already the newest version.*Setting up gawk \(1.0-1\)/);
  const again = await run('apt-get install gawk', { has: ['/var/lib/drydock/installed/libc6'] });
  expect(again.code).not.toContain('libc6');
});

test('without the archive, installs bundled and cached packages, and explains the rest', async () => {
  const isolated = { isolated: true };
  expect((await run('apt-get install jq=1.*', isolated)).files['usr/bin/jq']).toBe('jq');
  expect((await run('apt-get install jq vim', isolated)).code).toMatch(/skipped vim.*Setting up jq/);
  expect((await run('apt-get install gawk', isolated)).code).toMatch(
    /locate package gawk.*unreachable.*"packages" in course.yaml.*Bundled packages: jq/,
  );
  expect((await run('apt-get install jq=2', isolated)).code).toContain('locate package jq=2');
  expect(registry.requests).toEqual([]);
  await run('apt-get install gawk');
  expect((await run('apt-get install gawk', isolated)).files['usr/bin/gawk']).toBe('gawk');
  expect((await run('apt-get install mawk', isolated)).code).toMatch(
    /fetch mawk: .*isolated.*"packages" in course.yaml/,
  );
});

const python = { has: ['/usr/bin/python3.13', '/lib/libsqlite3.so.0', '/lib/libssl.so.3'] };

test('packages that the image has do not count towards the limit, and still get their links', async () => {
  expect((await run('apt-get install python3-dev')).code).toContain('python3-dev needs 819 MB');
  const { code, files } = await run('apt-get install python3-dev', python);
  expect(code).toContain('Setting up python3-dev');
  expect(files[`${lib}/libssl.so.3`]).toBe('/lib/libssl.so.3');
});

test("the download of a package without Installed-Size, such as Debian's cross libraries, is not added to it", async () => {
  expect((await run('apt-get install cross-gcc')).code).toContain('Setting up cross-libc');
});

test('a refusal comes before any download, and advises several commands only if that would help', async () => {
  const together = await run('apt-get install python3-dev half', python);
  expect(together.code).toMatch(/these 2 packages need 410 MB.*may install 350 MB.*several commands.*drydock up/);
  const alone = await run('apt-get install bulky');
  expect(alone.code).toMatch(/Choose a smaller package than bulky, or .*drydock up/);
  expect(alone.code).not.toContain('several');
  expect(registry.requests.filter(({ url }) => url?.includes('/pool/'))).toEqual([]);
});

test('skips what most images can do without if a proxy refuses the archive', async () => {
  registry.faults.set('/debian/dists/trixie/InRelease', (to) => to.writeHead(403).end());
  expect((await run('apt-get install jq vim')).code).toMatch(/status 403.*skipped vim.*Setting up jq/);
  expect((await run('apt-get install gawk vim')).code).toMatch(/E: deb.debian.org responded with status 403/);
});

test('apk translates names, and a compiler comes with the C headers and a warning', async () => {
  const { code, files } = await run('apk add --no-cache --virtual .deps gcc gcompat');
  expect(code).toMatch(/compilers are slow.*libc6 is already.*Setting up gcc.*Setting up libc6-dev/);
  expect(Object.keys(files).filter((name) => name.startsWith('usr/'))).toEqual(['usr/bin/gcc']);
  expect((await run('apk del .deps')).code).toMatch(/; uninstall \n$/);
  expect((await run('apk add py3-absent')).code).toMatch(/ERROR: Unable to locate package python3-absent.*exit 1\n/);
});

const gawk = '/debian/pool/gawk.deb';
test.each<[string, string, (() => unknown)?]>([
  ['absent', 'E: Unable to locate package absent'],
  ['awk', 'Choose one of: gawk mawk'],
  ['gawk=2', 'Debian 13 has gawk=1.0-1'],
  ['./a.deb', 'only by their exact names'],
  ['--simulate gawk', 'does not support the option --simulate'],
  ['huge', 'E: huge is a download of 65 MB, and a package may have 64 MB'],
  ['needs-huge', 'E: needs-huge needs huge, which is a download of 65 MB'],
  ['gawk bulky', 'E: bulky needs 410 MB with dependencies, and one command may install 350 MB'],
  // The image's libldap is a stub.
  ['slapd', 'The largest: libldap2 (410 MB)'],
  ['downloads', 'E: downloads needs 360 MB with dependencies'],
  ['understated', 'File has unexpected size'],
  ['gawk', 'Hash Sum mismatch', () => registry.files.set(gawk, 'other')],
  ['gawk', 'Hash Sum mismatch', () => registry.files.set('/debian/dists/trixie/main/binary-i386/Packages.xz', '')],
  ['gawk', 'E: InRelease has no valid signature', () => publishDebian(registry, packages, false)],
  [
    'gawk',
    'request to deb.debian.org failed',
    () => registry.faults.set(gawk, (to) => to.writeHead(200, { 'content-length': 99 }).write('x', () => to.destroy())),
  ],
])('install jq %s changes nothing: %s', async (operand, error, prepare) => {
  await prepare?.();
  const { code, files } = await run(`apt-get install -y jq ${operand}`);
  expect(code).toContain(error);
  expect([code.endsWith('exit 100\n'), files]).toEqual([true, {}]);
  expect((await cache.list()).join()).not.toContain('gawk');
});

test('only root installs', async () => {
  expect((await run('apt install jq', { user: '1000' })).code).toContain('are you root?');
});

test("pip gets Debian's NumPy with its libraries, under its own version only", async () => {
  const upstream = openUpstream();
  const archive = new DebianArchive(upstream);
  const none = async () => new Map();
  const index = new PythonIndex(upstream, none, none, (project, each) => debianWheel(archive, project, each));
  const client = { signal, note: vi.fn() };
  const files = unzipSync(await index.file('numpy', 'numpy-2.2.4-2debian-cp313-cp313-linux_i686.whl', client));
  expect(Object.keys(files).filter((name) => name.includes('.so'))).toEqual(['numpy/.libs/libblas.so.3']);
  expect(text(files['numpy/__init__.py'])).toBe('"""NumPy"""\nfrom . import _drydock_libs\nimport os\n');
  expect(text(files['numpy-2.2.4.dist-info/METADATA'])).toBe('Name: numpy\nVersion: 2.2.4\n');
  expect(client.note).toHaveBeenCalledWith(expect.stringContaining("numpy 2.2.4 is Debian's build"));
  expect(await index.checkPins(['numpy==1.26.4'], client)).toEqual({
    'numpy==1.26.4': expect.stringContaining('change numpy==1.26.4 to numpy==2.2.4'),
  });
});

test("agrees with the images' recipes on stub libraries and on the address of the mirror", () => {
  const stubs = [...readRecipes().values()].flatMap(({ layer }) => Object.keys(layer.standIns ?? {}));
  expect(stubs.filter((name) => !stubbedLibrary.test(name))).toEqual([]);
  const [settings] = configure({ name: 'python3-pip', version: '', entries: [], postinst: '' });
  const inImage = readFileSync('images/containers/python/files/etc/pip.conf', 'utf8').split('\n');
  expect(inImage).toEqual(expect.arrayContaining(text(settings?.data).split('\n')));
});
