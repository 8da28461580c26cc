// Loading the node image from static hosts that misbehave.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import {
  atFirst,
  contentType,
  decodedGzip,
  errorPage,
  type Fault,
  missing,
  only,
  overloaded,
  pageForMissingFiles,
  staleCache,
  startStaticHost,
} from '../../../test/support/static-host.ts';
import { fetchFrom } from '../../base/env/download.ts';
import { gunzip, isGzip } from '../../base/lib/encoding/bytes.ts';
import { checksum } from '../../base/lib/encoding/checksum.ts';
import { loadNodeImage } from './image.ts';

const root = mkdtempSync(join(tmpdir(), 'drydock-image-'));
afterAll(() => rmSync(root, { recursive: true }));

function writeSite(version: string): string {
  const site = join(root, version);
  mkdirSync(join(site, 'node'), { recursive: true });
  const put = (name: string, bytes = Buffer.from(version)) => {
    writeFileSync(join(site, 'node', name), bytes);
    return { name, size: bytes.length, sha256: version };
  };
  const files = {
    state: put('state.bin.gz', gzipSync(version.repeat(100))),
    coldPages: { ...put('cold-pages.bin'), checksum: checksum(Buffer.from(version)) },
    bios: put('bios.bin'),
    vgaBios: put('vgabios.bin'),
    wasm: put('v86.wasm'),
  };
  writeFileSync(join(site, 'node/manifest.json'), JSON.stringify({ version, files }));
  writeFileSync(join(site, 'index.html'), '<!doctype html>');
  return site;
}
const [previous, current] = [writeSite('old'), writeSite('current')];

async function load(...faults: Fault[]) {
  const host = await startStaticHost(current, faults);
  onTestFinished(host.stop);
  return loadNodeImage(fetchFrom(host.url));
}

test.each<[string, Fault]>([
  ['JSON as text', contentType('text/plain')],
  ['every file labelled as HTML', contentType('text/html')],
  ['a decompressed state', decodedGzip],
  ["the previous release in the browser's cache", staleCache(previous, 'browser')],
  ['a burst of 429', atFirst(4, overloaded(429))],
  ['a 502 without Retry-After', atFirst(1, errorPage(502))],
  ['a cached 404', atFirst(1, missing)],
  ['a cached page for a file that was missing', atFirst(1, errorPage(200))],
])('loads despite %s', async (_, fault) => {
  const image = await load(fault);
  const state = new Uint8Array(image!.state);
  const parts = [isGzip(state) ? await gunzip(state) : state, image!.coldPages, image!.bios, image!.wasm];
  expect(parts.map((part) => new TextDecoder().decode(part))).toEqual([
    'current'.repeat(100),
    ...Array(3).fill('current'),
  ]);
});

const mismatch = 'the file is damaged, or from another version of the site';

test.each<[string, Fault[]]>([
  [`node/state.bin.gz: ${mismatch}`, [only(/state/, staleCache(previous, 'cdn'))]],
  [`node/cold-pages.bin: ${mismatch}`, [only(/cold/, staleCache(previous, 'cdn'))]],
  ['node/v86.wasm: the host sent a web page instead of the file', [pageForMissingFiles, only(/wasm/, missing)]],
  ['node/bios.bin: HTTP 404', [only(/\/bios/, missing)]],
  ['node/manifest.json: HTTP 503', [overloaded(503)]],
])('fails with %s', async (message, faults) => {
  await expect(load(...faults)).rejects.toThrow(message);
});

test('a site without a manifest has no image, whatever the host sends instead', async () => {
  expect(await load(missing)).toBeUndefined();
  expect(await load(pageForMissingFiles, only(/manifest/, missing))).toBeUndefined();
});
