import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parsePageFlags } from './dispatch.ts';
import { readPageFlags } from './page.ts';

const read = (words: string[]) => readPageFlags(parsePageFlags(words));

test('a subcommand is refused, since class would listen on every address', () => {
  expect(() => read(['--offline', 'class'])).toThrow('unexpected argument "class"');
});

test('a flag without its value does not take the next flag', () => {
  expect(() => read(['--allow', '--offline'])).toThrow('flag needs an argument: --allow');
});

test('mirrors are read in their order, and one without a scheme is refused', () => {
  const flags = ['--registry-mirror=https://a.lan', '--registry-mirror', 'ghcr.io=https://b.lan'];
  expect(read(flags).outside.mirrors.map(({ registry }) => registry)).toEqual(['docker.io', 'ghcr.io']);
  expect(() => read(['--registry-mirror=a.lan'])).toThrow('or REGISTRY=https://HOST, not "a.lan"');
});

test('a folder without a page is refused', () => {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-page-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const flags = [`--directory=${directory}`];
  expect(() => read(flags)).toThrow(`--directory=${directory} does not contain a built page`);
  writeFileSync(join(directory, 'index.html'), '');
  expect(read(flags)).toMatchObject({ directory });
});

test("--allow-host-access applies only to this machine's engines", () => {
  const flag = '--allow-host-access';
  expect(read([flag, '--docker=/a.sock']).dockerSettings.hostAccess).toBe('allowed');
  for (const flags of [[flag], [flag, '--docker=tls://192.0.2.7']])
    expect(() => read(flags)).toThrow('pass it to drydock agent');
});
