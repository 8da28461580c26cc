import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import {
  compressedRanges,
  errorPage,
  type Fault,
  noRanges,
  overloaded,
  startStaticHost,
} from '../../../../test/support/static-host.ts';
import { watchDownloads } from '../../../base/env/download-status.ts';
import { checksum } from '../../../base/lib/encoding/checksum.ts';
import { openDeferredPages, type RemoteFile } from './deferred-pages.ts';

const file = Uint8Array.from({ length: 256 }, (_, at) => at);
const remote: RemoteFile = { url: 'pages?1', checksum: checksum(file) };
const part = file.slice(20, 40);
const site = mkdtempSync(join(tmpdir(), 'drydock-pages-'));
writeFileSync(join(site, 'pages'), file);
afterAll(() => rmSync(site, { recursive: true }));

/** A host's responses, recorded because a synchronous request would block it. Undefined is a network error. */
async function record(...faults: Fault[]) {
  const host = await startStaticHost(site, faults);
  onTestFinished(host.stop);
  const get = (headers: HeadersInit) =>
    fetch(`${host.url}pages`, { headers })
      .then(async (response) => ({ response, body: await response.arrayBuffer() }))
      .catch(() => undefined);
  return { range: await get({ range: 'bytes=20-39' }), whole: await get({}) };
}

/** Each attempt of a read gets the next host. */
function open(...hosts: Awaited<ReturnType<typeof record>>[]) {
  const requests: string[] = [];
  let host: (typeof hosts)[number] | undefined;
  vi.spyOn(Atomics, 'wait').mockImplementation(() => 'timed-out');
  vi.stubGlobal(
    'XMLHttpRequest',
    class {
      isRange = false;
      open(_: string, url: string) {
        if (requests.push(url) > 20) throw new Error('the read never ends');
      }
      setRequestHeader(name: string) {
        this.isRange ||= name === 'Range';
      }
      send() {
        if (this.isRange) host = hosts.shift() ?? host;
        const { response, body } = host![this.isRange ? 'range' : 'whole']!;
        const getResponseHeader = (name: string) => response.headers.get(name);
        Object.assign(this, { status: response.status, response: body, getResponseHeader });
      }
    },
  );
  const pages = openDeferredPages(remote);
  return { pages, requests, read: () => pages.read(20, 40, checksum(part)) };
}

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const failingRanges: Fault = (request, next) =>
  request.headers.has('range') ? errorPage(501)(request, next) : next(request);

test('a read takes one range request', async () => {
  const { read, requests } = open(await record());
  expect(read()).toEqual(part);
  expect(requests).toEqual(['pages?1&range']);
});

test.each<[string, Fault, number]>([
  ['ignores Range', noRanges, 1],
  ['slices the gzip stream', compressedRanges(), 2],
  ['refuses ranges', failingRanges, 2],
])('a host that %s sends the whole file once', async (_, fault, count) => {
  const { pages, read, requests } = open(await record(fault));
  vi.useFakeTimers();
  const download = pages.download();
  expect([read(), read()]).toEqual([part, part]);
  await vi.runAllTimersAsync();
  expect(await download).toEqual(file);
  expect(requests).toHaveLength(count);
});

test('a read reports each cause until the host recovers, and never repeats the URL of a wrong file', async () => {
  const reports: unknown[] = [];
  onTestFinished(watchDownloads(({ blocked }) => reports.push(blocked?.replace('node/deferred-pages.bin: ', ''))));
  const faults = [overloaded(429), errorPage(200), () => new Response('another release'), compressedRanges()];
  const hosts = await Promise.all(faults.map((fault) => record(fault)));
  const { read, requests } = open({ range: undefined, whole: undefined }, ...hosts);
  expect(read()).toEqual(part);
  expect(new Set(requests.filter((url) => url.includes('whole'))).size).toBe(5);
  await expect
    .poll(() => reports)
    .toEqual([
      'the host cannot be reached',
      'HTTP 429',
      'the host sent a web page instead of the file',
      'the file is damaged, or from another version of the site',
      '',
    ]);
});

test('the download bypasses the HTTP cache after a network error and after a truncated file', async () => {
  vi.useFakeTimers();
  const fetch = vi
    .fn()
    .mockRejectedValueOnce(new TypeError('offline'))
    .mockResolvedValueOnce(new Response(part))
    .mockResolvedValueOnce(new Response(file));
  vi.stubGlobal('fetch', fetch);
  const download = open().pages.download();
  await vi.runAllTimersAsync();
  expect(await download).toEqual(file);
  expect(fetch.mock.calls.map(([, { cache }]) => cache)).toEqual(['default', 'reload', 'reload']);
});

test('the cold pages come before the deferred ones, and are downloaded at once', async () => {
  const { requests } = open(await record());
  const rest = Uint8Array.of(7, 8, 9);
  vi.useFakeTimers();
  const fetch = vi.fn(async (url: string) => new Response(url === remote.url ? file : rest));
  vi.stubGlobal('fetch', fetch);
  const coldPages = { ...remote, from: 15, to: file.length };
  const pages = openDeferredPages({ url: 'rest?1', checksum: checksum(rest), coldPages });
  const download = pages.download();
  const read = () => pages.read(5, 25, checksum(part));

  expect(read()).toEqual(part);
  await vi.advanceTimersByTimeAsync(1000);
  expect(fetch.mock.calls.map(([url]) => url)).toEqual(['pages?1']);
  expect(read()).toEqual(part);
  expect(requests).toEqual(['pages?1&range']);

  await vi.runAllTimersAsync();
  expect(await download).toEqual(Uint8Array.of(...file.subarray(15), ...rest));
});
