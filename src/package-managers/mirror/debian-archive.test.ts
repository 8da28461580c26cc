// The fallback to Debian's archive. A mock stands in for both hosts.

import type { ServerResponse } from 'node:http';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { debianArchive, packageRefusal, packageRegistries } from '../../base/lib/http/package-registries.ts';
import { outboundRoute } from '../../cli/bridge/outbound/route.ts';
import { type OutboundFetch, outboundFetchVia } from '../../nodes/image-store/outbound-fetch.ts';
import { DebianArchive } from '../apt/archive.ts';
import { publishDebian, trustTestKey } from '../testing/debian.ts';
import { startRegistry, type TestRegistry } from '../testing/registry.ts';
import { Upstream } from './upstream.ts';

const client = { signal: new AbortController().signal, note() {} };
let mirror: TestRegistry;
let archive: TestRegistry;

beforeEach(trustTestKey);
beforeEach(async () => {
  [mirror, archive] = await Promise.all([startRegistry(), startRegistry()]);
  await publishDebian(archive, [{ name: 'hello' }]);
});
afterEach(() => {
  mirror.close();
  archive.close();
});

const fetchFromMocks: OutboundFetch = async (url) => {
  expect(packageRefusal(new URL(url))).toBeUndefined();
  const onMirror = url.replace(packageRegistries.debian, `${mirror.url}/debian`);
  return fetch(onMirror.replace(debianArchive, `${archive.url}/debian`));
};

async function downloadHello(fetch = fetchFromMocks, onContact = (_host: string) => {}) {
  const upstream = new Upstream(new ScaledClock(), { fetch, onContact });
  const { index, download } = await new DebianArchive(upstream).open(client);
  return Buffer.from(await download(index.get('hello')));
}

test.each([
  ['nothing', /^$/, 3],
  ['only its indexes', /dists/, 1],
  ['everything', /./, 0],
])('the archive serves the rest if the mirror has %s of the release', async (_, kept, requests) => {
  for (const [path, content] of archive.files) if (kept.test(path)) mirror.files.set(path, content);
  expect(await downloadHello()).toEqual(archive.files.get('/debian/pool/hello.deb'));
  expect(archive.requests).toHaveLength(requests);
});

test('the archive is verified like the mirror', async () => {
  const isTrusted = false;
  await publishDebian(archive, [{ name: 'hello' }], isTrusted);
  await expect(downloadHello()).rejects.toThrow('no valid signature');
});

test('the user is told that the page contacts the archive', async () => {
  const hosts: string[] = [];
  await downloadHello(fetchFromMocks, (host) => hosts.push(host));
  expect(hosts).toEqual(['deb.debian.org', 'archive.debian.org']);
});

test.each<[string, (response: ServerResponse) => unknown]>([
  ["the page's request to archive.debian.org failed", (response) => response.destroy()],
  ['archive.debian.org responded with status 403', (response) => response.writeHead(403).end()],
])('a failure of the archive is not blamed on the mirror: %s', async (cause, fault) => {
  archive.faults.set('/debian/dists/trixie/InRelease', fault);
  await expect(downloadHello()).rejects.toThrow(`InRelease was not found, and ${cause}`);
});

test('a mirror that the user names replaces the archive too', async () => {
  const route = outboundRoute({ offline: true, mirrors: mirror.mirrors });
  const server = async (url: URL, init: RequestInit) => (await route(new Request(url, init))) as Response;
  const fetch = outboundFetchVia('http://site.invalid/', 'packages', server);
  await expect(downloadHello(fetch)).rejects.toThrow('the mirror does not have Debian trixie');
});
