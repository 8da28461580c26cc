import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { type Entry, fileEntry, packEntries } from '../../nodes/image-store/file-tree.ts';
import { ar, xz } from '../testing/archives.ts';
import { linkEntry } from './configure.ts';
import { debianLimits, UnpackBudget } from './limits.ts';
import { readDeb } from './unpack.ts';

const control = await packEntries([]);
const zeros = (name: string, size = 0) => fileEntry(name, new Uint8Array(size));
const debOf = (data: Uint8Array, name = 'data.tar') => ar({ 'control.tar': control, [name]: data });
const read = async (entries: Entry[], budget = new UnpackBudget()) =>
  readDeb(debOf(await packEntries(entries)), budget);

const compressions: [string, (tar: Uint8Array) => Uint8Array][] = [
  ['data.tar', (tar) => tar],
  ['data.tar.gz', (tar) => gzipSync(tar)],
  ['data.tar.xz', xz],
];

test.each(compressions)('the packages of a command share one limit on what %s unpacks to', async (name, compress) => {
  const deb = debOf(compress(await packEntries([zeros('file', 600_000)])), name);
  const budget = new UnpackBudget(1e6);
  expect((await readDeb(deb, budget)).entries[0]?.data).toHaveLength(600_000);
  await expect(readDeb(deb, budget)).rejects.toThrow('one command may unpack 1.0 MB');
});

test.each(compressions.slice(1))('%s is not read beyond the limit', async (name, compress) => {
  const truncated = compress(await packEntries([zeros('file', 3e6)])).subarray(0, -20);
  await expect(readDeb(debOf(truncated, name), new UnpackBudget(1e6))).rejects.toThrow('may unpack 1.0 MB');
  await expect(readDeb(debOf(truncated, name), new UnpackBudget())).rejects.toThrow(`${name}: the compressed data`);
});

test('a second layer of compression is not unpacked', async () => {
  const twice = gzipSync(gzipSync(await packEntries([zeros('file', 3e6)])));
  await expect(readDeb(debOf(twice, 'data.tar.gz'), new UnpackBudget(1e6))).rejects.toThrow(/tar/i);
});

test('the control files have a limit of their own', async () => {
  const deb = ar({ 'control.tar.gz': gzipSync(new Uint8Array(debianLimits.controlBytes + 1), { level: 1 }) });
  await expect(readDeb(deb, new UnpackBudget())).rejects.toThrow('control.tar exceeds the limit of 32 MB');
});

test('parent directories count as entries', async () => {
  const budget = new UnpackBudget();
  budget.addEntries(debianLimits.entries - 3);
  await read([zeros('a/b'), zeros('a/c')], budget);
  await expect(read([zeros('d')], budget)).rejects.toThrow('may unpack 200000 files');
});

test("the links of a package's alternatives count as entries", async () => {
  const lines = Array.from({ length: 2001 }, (_, i) => `--slave /${i}${'/a'.repeat(99)} name /target\n`);
  const script = fileEntry('postinst', toBytes(lines.join('')));
  const deb = ar({ 'control.tar': await packEntries([script]), 'data.tar': await packEntries([]) });
  await expect(readDeb(deb, new UnpackBudget())).rejects.toThrow('may unpack 200000 files');
});

test.each<[string, Entry[]]>([
  ['1024 characters', [zeros('a'.repeat(1025))]],
  ['64 levels', [zeros(`${'a/'.repeat(64)}a`)]],
  ['64 levels', [linkEntry('a', 'a/'.repeat(65))]],
  ['/a is both a directory and a file', [linkEntry('a', '/etc'), zeros('a/passwd')]],
  ['/a is both a directory and a file', [zeros('a/b'), zeros('a')]],
  ['it leaves the archive', [zeros('../a')]],
])('refuses: %s', async (message, entries) => {
  await expect(read(entries)).rejects.toThrow(message);
});
