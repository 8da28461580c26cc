import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { expectPrivateFile, needsPosix } from '../../../base/lib/testing/posix.ts';
import { banner } from '../../banner.ts';
import { fingerprintOf, pageCertificate } from './certificate.ts';

const now = Date.UTC(2026, 5, 1);
let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'drydock-certificate-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const fingerprint = async (host: string, at = now) =>
  fingerprintOf(await pageCertificate(host, at, { XDG_STATE_HOME: folder }));

test('reuses a certificate until it expires or another address is needed', async () => {
  const first = await fingerprint('192.0.2.77');
  expectPrivateFile(join(folder, 'drydock', 'page.pem'));
  expect(await fingerprint('192.0.2.77')).toBe(first);
  expect(await fingerprint('localhost', now + 300 * 86_400_000)).toBe(first);
  expect(await fingerprint('192.0.2.78')).not.toBe(first);
  const second = await fingerprint('lab.example');
  expect(await fingerprint('lab.example', now + 365 * 86_400_000)).not.toBe(second);
});

needsPosix('POSIX error codes').test('replaces a damaged file, and warns if it cannot save one', async () => {
  await fingerprint('192.0.2.77');
  writeFileSync(join(folder, 'drydock', 'page.pem'), 'not a certificate');
  const again = await fingerprint('192.0.2.77');
  expect(await fingerprint('192.0.2.77')).toBe(again);
  expect(readdirSync(folder)).toEqual(['drydock']);

  const certificate = await pageCertificate('192.0.2.77', now, { XDG_STATE_HOME: join(folder, 'drydock', 'page.pem') });
  const site = { url: 'https://192.0.2.77:4173/', port: 4173, close: async () => {} };
  const output = banner('192.0.2.77', site, certificate);
  expect(output).toMatch(/^Drydock is at https:\/\/192\.0\.2\.77:4173\/\n\n/);
  expect(output).toContain(fingerprintOf(certificate));
  expect(output).toMatch(/will warn again after a restart, because the certificate could not be saved: ENOTDIR/);
});

test('the banner lists every external URL and the local one', async () => {
  const certificate = await pageCertificate('0.0.0.0', now, { XDG_STATE_HOME: folder });
  const site = { url: 'http://localhost:4173/', port: 4173, close: async () => {} };
  const at = (...addresses: string[]) =>
    banner('0.0.0.0', site, certificate, { names: ['lab-3'], addresses })
      .split('\n\n')[0]
      ?.split(/\n? +(?=http)/);
  const here = 'http://localhost:4173/ on this machine';
  expect(at('127.0.0.1', '::1', '192.0.2.7', '2001:db8::7')).toEqual([
    'Drydock is at',
    'https://192.0.2.7:4173/',
    here,
  ]);
  expect(at('::1', '2001:db8::7')).toEqual(['Drydock is at', 'https://[2001:db8::7]:4173/', here]);
  expect(at('127.0.0.1')).toEqual(['Drydock is at', 'https://lab-3:4173/', here]);
});
