// Listings, and what an installation prints on a static site whose requests to the registry fail.

import { afterEach, expect, test, vi } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import { outboundFetchVia } from '../../nodes/image-store/outbound-fetch.ts';
import { PackageControl } from '../control.ts';
import { unavailableNote } from '../mirror/unavailable.ts';
import { Upstream } from '../mirror/upstream.ts';
import { startRegistry } from '../testing/registry.ts';
import { NpmRegistry, parsePackument } from './registry.ts';

afterEach(() => void vi.unstubAllGlobals());

/** Only lib 1.0.0 is bundled. */
async function onStaticSite(): Promise<NpmRegistry> {
  const source = await startRegistry();
  const { integrity } = await source.addNpmPackage({ name: 'lib' });
  source.close();
  const bundle = new Map([
    ['index.json', toBytes(JSON.stringify([{ name: 'lib', version: '1.0.0', dist: { integrity } }])) as Bytes],
    ['lib@1.0.0.tgz', source.files.get('/npm/lib/-/lib-1.0.0.tgz') as Bytes],
  ]);
  vi.stubGlobal('fetch', () => Promise.reject(new TypeError('Failed to fetch')));
  const fetch = outboundFetchVia('https://site.invalid/', 'packages', async () => new Response('', { status: 404 }));
  return new NpmRegistry(new Upstream(new ScaledClock(), { fetch }), async () => bundle);
}

async function install(request: string): Promise<Response> {
  const body = ['/app\n', `install\n${request}\n`, '', '', '{}'].join('\0');
  return new PackageControl(await onStaticSite(), async () => {}).respond('/npm/resolve', { body });
}

test('a successful installation reports no failed request', async () => {
  expect((await install('lib')).headers.get('summary')).toBe(
    'added 1 package (drydock: working offline: only bundled and cached versions are available)',
  );
});

test("nor do the notes that follow the real npm's output", async () => {
  const note = vi.fn();
  await (await onStaticSite()).packument('lib', { note, signal: new AbortController().signal });
  expect(note.mock.calls).toEqual([['working offline: only bundled and cached versions are available']]);
});

test.each([
  ['lib@2', 'ETARGET'],
  ['other', 'E504'],
])('npm install %s fails with %s, and names the cause', async (request, code) => {
  const output = await (await install(request)).text();
  expect(output).toContain(`npm error code ${code}\n`);
  expect(output).toContain(unavailableNote(request));
  expect(output.match(/registry.npmjs.org blocks cross-origin requests \(CORS\) or is unreachable/g)).toHaveLength(1);
});

test("the real npm's request for a locked version fails with the same advice", async () => {
  const client = { note() {}, signal: new AbortController().signal };
  await expect((await onStaticSite()).tarball('lib', '2.0.0', client)).rejects.toThrow(unavailableNote('lib@2.0.0'));
});

test('a damaged version does not hide the others', () => {
  const versions = { a: null, b: { version: '1.0.0' }, c: { version: '2.0.0', dist: { integrity: 1 } } };
  const releases = parsePackument('lib', JSON.stringify({ versions, 'dist-tags': { latest: '2.0.0' } }));
  expect(releases).toMatchObject([
    { tags: ['latest'], manifest: { version: '2.0.0', dist: { integrity: undefined } } },
  ]);
});
