import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openPkiFile } from './pki-file.ts';

const now = Date.UTC(2026, 0);

async function created() {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-pki-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'pki.json');
  const { adminToken } = await openPkiFile(file, now, {});
  return { file, adminToken, bytes: readFileSync(file) };
}

test('a truncated file or a flipped bit is refused by name, and the file stays', async () => {
  const { file, bytes } = await created();
  for (let at = 0; at < bytes.length; at += 3)
    for (const damaged of [bytes.subarray(0, at), bytes.with(at, (bytes[at] as number) ^ (1 << (at % 8)))]) {
      writeFileSync(file, damaged);
      await expect(openPkiFile(file, now, {})).rejects.toThrow(`${file} is damaged: `);
      expect(readFileSync(file).equals(damaged)).toBe(true);
    }
});

test('--recover replaces only a damaged file, and keeps it', async () => {
  const { file, bytes, adminToken } = await created();
  const options = { recover: true, warn: vi.fn() };
  expect((await openPkiFile(file, now, options)).adminToken).toBe(adminToken);
  writeFileSync(file, bytes.subarray(0, 30));
  expect((await openPkiFile(file, now, options)).adminToken).not.toBe(adminToken);
  expect(readFileSync(`${file}.damaged-1`)).toEqual(bytes.subarray(0, 30));
  expect(options.warn.mock.calls).toEqual([
    [expect.stringMatching(/invalid JSON at offset 30.*kubeconfigs stop working/)],
  ]);
});

test('a file without a checksum opens if its key matches its certificate', async () => {
  const { file, bytes, adminToken } = await created();
  const old = { ...JSON.parse(String(bytes)), checksum: undefined };
  writeFileSync(file, JSON.stringify(old));
  expect((await openPkiFile(file, now, {})).adminToken).toBe(adminToken);
  writeFileSync(file, JSON.stringify({ ...old, key: JSON.parse(String((await created()).bytes)).key }));
  await expect(openPkiFile(file, now, {})).rejects.toThrow('the key does not match the certificate');
});
