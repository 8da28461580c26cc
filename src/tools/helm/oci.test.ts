// oci:// charts, from a mock registry with token authentication behind a mock of the local server.

import { afterEach, expect, test, vi } from 'vitest';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { outboundFetchVia } from '../../nodes/image-store/outbound-fetch.ts';
import { pack } from './chart/archive.ts';
import { digestOf } from './repository.ts';
import { openTerminal } from './testing/terminal.ts';

vi.setConfig({ testTimeout: 120_000 });
afterEach(() => vi.unstubAllGlobals());

const chart = 'oci://registry.example/charts/web';
const tags = ['1.10.0_b1', '1.9.0', '2.0.0', '3.0.0-rc.1', 'latest'];
const content = new Map<string, Uint8Array>();
const metadata = (version: string) => `apiVersion: v2\nname: web\nversion: ${version}\n`;

async function publish(tag: string, overrides = {}): Promise<string> {
  const archive = await pack('web', new Map([['Chart.yaml', toBytes(metadata(tag.replace('_', '+')))]]), 0);
  const mediaType = 'application/vnd.cncf.helm.chart.content.v1.tar+gzip';
  const layer = { mediaType, digest: `sha256:${digestOf(archive)}`, size: archive.length, ...overrides };
  const manifest = toBytes(JSON.stringify({ layers: [layer] }));
  const digest = `sha256:${digestOf(manifest)}`;
  content.set(layer.digest, archive).set(tag, manifest).set(digest, manifest);
  return digest;
}

const [, digest] = await Promise.all(tags.map((tag) => publish(tag)));
await publish('0.1.0', { mediaType: 'application/vnd.oci.image.layer.v1.tar' });
await publish('0.2.0', { size: 2 ** 30 });
await publish('0.3.0', { digest: `sha256:${'0'.repeat(64)}` });

function registry({ pathname, searchParams, origin }: URL, headers: Headers): Response {
  if (pathname === '/token') return Response.json({ token: 'anonymous' });
  if (headers.get('authorization') !== 'Bearer anonymous' || pathname.includes('private'))
    return new Response(null, { status: 401, headers: { 'x-authenticate': `Bearer realm="${origin}/token"` } });
  if (pathname.endsWith('/tags/list'))
    return Response.json({ tags: tags.filter((tag) => tag > (searchParams.get('last') ?? '')).slice(0, 2) });
  const body = content.get(pathname.replace(/.*\//, ''));
  return new Response(body?.slice(), { status: body ? 200 : 404 });
}

function openPage({ outcome = 'answered' } = {}) {
  const fetch = vi.fn(async (url: URL, init: RequestInit) => {
    const response = registry(new URL(url.searchParams.get('url')!), new Headers(init.headers));
    response.headers.set('x-drydock-fetch', outcome);
    return response;
  });
  vi.stubGlobal('fetch', fetch);
  const fetchRegistry = outboundFetchVia('https://page.test/');
  const index = { apiVersion: 'v1', entries: { web: [{ version: '1.9.0', urls: [`${chart}:1.9.0`] }] } };
  const parent = `${metadata('1.0.0')}dependencies: [{name: web, version: ^1, repository: "oci://registry.example/charts"}]`;
  return {
    fetch,
    ...openTerminal({ 'app/Chart.yaml': parent }, { fetchRegistry, web: async () => Response.json(index) }),
  };
}

test.each([
  [chart, '2.0.0'],
  [`${chart} --devel`, '3.0.0-rc.1'],
  [`${chart} --version ^1`, '1.10.0+b1'],
  [`${chart} --version 1.10.0+b1`, '1.10.0+b1'],
  [`${chart}@${digest}`, '1.9.0'],
  [`${chart}:9.0.0@${digest}`, '1.9.0'],
  ['web --repo https://charts.example', '1.9.0'],
])('%s selects %s', async (reference, version) => {
  expect(await openPage().ok(`helm show chart ${reference}`)).toContain(`version: ${version}\n`);
});

test('pull reports the digest on stderr, and dependencies are locked', async () => {
  const { run, ok } = openPage();
  const stderr = `Pulled: registry.example/charts/web:1.9.0\nDigest: ${digest}\n`;
  expect(await run(`helm pull ${chart}:1.9.0`, new AbortController().signal)).toEqual({ code: 0, stdout: '', stderr });
  expect(await ok('helm dep update app && helm dep build app && cat app/Chart.lock')).toContain('version: 1.10.0+b1');
});

test.each([
  [':9.0.0', 'on source: registry.example/charts/web:9.0.0: not found'],
  [' --version ^9', 'could not locate a version matching provided version string ^9'],
  [':1.9.0 --version 2.0.0', 'version mismatch: 2.0.0 is not 1.9.0'],
  [`:2.0.0@${digest}`, 'digest mismatch'],
  ['/../other', 'invalid repository'],
  ['-private', "may require authorization. Drydock's helm pulls only public charts"],
  [':0.1.0', 'does not contain a layer'],
  [':0.2.0', 'larger than the maximum size'],
  [':0.3.0', 'unexpected digest'],
])('pulling web%s fails and writes nothing', async (suffix, message) => {
  const { run, files } = openPage();
  expect((await run(`helm pull ${chart}${suffix}`)).stderr).toContain(message);
  expect(files.keys().length).toBe(1);
});

test('--offline applies', async () => {
  expect((await openPage({ outcome: 'offline' }).run(`helm pull ${chart}`)).stderr).toContain('started offline');
});

test('Ctrl-C ends a pull from a registry that does not respond', async () => {
  const { run, fetch } = openPage();
  const interrupt = new AbortController();
  fetch.mockImplementation(
    (_, init) =>
      new Promise((_, reject) => {
        init.signal?.addEventListener('abort', () => reject(init.signal?.reason));
        interrupt.abort();
      }),
  );
  expect((await run(`helm pull ${chart}`, interrupt.signal)).code).toBe(130);
});
