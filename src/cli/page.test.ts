import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readPageFlags } from './page.ts';

test('mirrors are read in their order, and one without a scheme is refused', () => {
  const flags = ['--registry-mirror=https://a.lan', '--registry-mirror', 'ghcr.io=https://b.lan'];
  expect(readPageFlags(flags).outside.mirrors.map(({ registry }) => registry)).toEqual(['docker.io', 'ghcr.io']);
  expect(() => readPageFlags(['--registry-mirror=a.lan'])).toThrow('or REGISTRY=https://HOST, not "a.lan"');
});

test('a folder without a page is refused', () => {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-page-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const flags = [`--directory=${directory}`];
  expect(() => readPageFlags(flags)).toThrow(`--directory=${directory} does not contain a built page`);
  writeFileSync(join(directory, 'index.html'), '');
  expect(readPageFlags(flags)).toMatchObject({ directory });
});

test("--allow-host-access applies only to this machine's engines", () => {
  const flag = '--allow-host-access';
  expect(readPageFlags([flag, '--docker=/a.sock'])['allow-host-access']).toBe(true);
  for (const flags of [[flag], [flag, '--docker=tls://192.0.2.7']])
    expect(() => readPageFlags(flags)).toThrow('pass it to drydock agent');
});
