// The shortcuts decline before the work that a limit is meant to prevent.

import { gzipSync } from 'node:zlib';
import { afterEach, expect, test, vi } from 'vitest';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import { npm } from '../testing/npm-shortcut.ts';
import { tarball } from '../testing/registry.ts';
import { LimitError, limits } from './limits.ts';
import { type Locked, readLockFile } from './lock.ts';
import { Resolver } from './resolve.ts';
import { Unpacker } from './unpacker.ts';

const defaults = { ...limits };
afterEach(() => void Object.assign(limits, defaults));

const namesUpTo = (count: number) => Array.from({ length: count }, (_, index) => `p${index}`);
const dependenciesOn = (names: string[]) => ({ dependencies: Object.fromEntries(names.map((name) => [name, '1'])) });
const packages = namesUpTo(100).map((name): [string, Locked] => [name, { name, version: '1.0.0' }]);
const oneKilobyte = async () => (await tarball('package', { data: 'x'.repeat(1000) })) as Bytes;

test('listed sizes above the limit prevent all downloads', async () => {
  const download = vi.fn(oneKilobyte);
  const unpacker = new Unpacker({ download, listedSize: () => 8e6 });
  await expect(unpacker.map(packages, () => {})).rejects.toThrow('more than 100 MB');
  expect(download).not.toHaveBeenCalled();
});

test('a running total stops the downloads, if the listed sizes are too low', async () => {
  limits.fileBytes = 3000;
  const download = vi.fn(oneKilobyte);
  const use = vi.fn();
  await expect(new Unpacker({ download, listedSize: () => 1 }).map(packages, use)).rejects.toThrow(LimitError);
  await new Promise((resolve) => setTimeout(resolve));
  expect(use).toHaveBeenCalledTimes(3);
  expect(download.mock.calls.length).toBeLessThan(10);
});

test.each([
  ['padding', gzipSync(new Uint8Array(1e5))],
  ['a gzip bomb', gzipSync(new Uint8Array(1e7))],
])('%s counts towards the limit, although it has no files', async (_, bytes) => {
  limits.tarBytes = 1e6;
  const unpacker = new Unpacker({ download: async () => new Uint8Array(bytes) });
  await expect(unpacker.map(packages, () => {})).rejects.toThrow(LimitError);
});

test('the user learns which limit starts the real npm', async () => {
  const large = { 'large@1.0.0': { dist: { integrity: 'sha512-x', unpackedSize: 8e8 } } };
  expect(await npm('install large', {}, large)).toMatchObject({
    outcome: 'lock',
    summary: 'the packages unpack to more than 100 MB, the limit of the shortcut',
  });
  expect(await npm('install', dependenciesOn(namesUpTo(5001)), {})).toMatchObject({
    status: 422,
    summary: 'the project has more than 5000 packages, the limit of the shortcut',
  });
});

test('a lock file is limited in packages and in depth', () => {
  const read = (paths: string[]) => () =>
    readLockFile(JSON.stringify({ lockfileVersion: 3, packages: Object.fromEntries(paths.map((path) => [path, {}])) }));
  expect(read(namesUpTo(5001))).toThrow('more than 5000 packages');
  expect(read([`${'node_modules/a/'.repeat(32)}node_modules/a`])).toThrow('more than 32 levels');
  const nested = `{"lockfileVersion": 1, ${'"dependencies": {"a": {"version": "1.0.0", '.repeat(1e4)}"x": 0${'}}'.repeat(1e4)}}`;
  expect(() => readLockFile(nested)).toThrow('more than 32 levels');
});

test('the resolver pauses for each package, and a cancellation there ends it', async () => {
  const list = async (name: string) => ({
    name,
    'dist-tags': { latest: '1.0.0' },
    versions: { '1.0.0': { name, version: '1.0.0', dist: {} } },
  });
  const project = dependenciesOn(namesUpTo(100));
  const pause = vi.fn(() => undefined);
  await new Resolver(list, pause).resolve(project);
  const pauses = pause.mock.calls.length;
  expect(pauses).toBeGreaterThan(100);

  for (const last of [1, Math.floor(pauses / 2), pauses]) {
    let count = 0;
    const cancel = () => (++count < last ? undefined : Promise.reject(new Error('cancelled')));
    await expect(new Resolver(list, cancel).resolve(project)).rejects.toThrow('cancelled');
    expect(count).toBe(last);
  }
});
