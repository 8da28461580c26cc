import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { exportEntries, type FileEntry } from '../../base/files/archive.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { home, nameOf, pathOf } from '../../base/files/path.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { defaultClusterConfig as config } from '../config/config.ts';
import { packSandbox, readSandboxData, unpackSandbox } from './sandbox-file.ts';
import { entriesOf, withEntries } from './sandbox-files.ts';

const backup = { now: 1, kept: {}, store: 'etcd' };
const recipe = { note: '', config, files: {}, manifests: '', faults: { killed: [], cuts: [] } };
const data = { disks: [{ name: 'pv', extents: [[0, 4] as [number, number]] }], blobs: [], images: [] };

const fileOf = (format: number, fields: object, tail = '') =>
  new Blob([gzipSync(JSON.stringify({ kind: 'DrydockSandbox', format, ...fields }) + tail)]);
const open = async (file: Blob) => entriesOf(await unpackSandbox(file));
const filesOf = (entries: FileEntry[]) =>
  Object.fromEntries(
    entries.flatMap(({ path, content }) => (content ? [[nameOf(path), Buffer.from(content).toString('latin1')]] : [])),
  );
const expectDisk = (file: Blob) =>
  readSandboxData(file, async (take) => expect(await take(4)).toEqual(toBytes('disk')));

function example(): FileEntry[] {
  let time = 1000;
  const tree = new FileTree({ now: () => time++ });
  tree.mkdir(pathOf('empty/nested'), { recursive: true });
  tree.mkdir(pathOf('.ssh'), { mode: 0o700 });
  const files = {
    '.ssh/config': 'größe 🌊',
    '/tmp/a': '',
    ['__proto__']: 'a',
    bom: '\ufeffa',
    tgz: Uint8Array.of(255, 0, 1),
  };
  for (const [name, content] of Object.entries(files)) tree.writeFile(pathOf(name), content, { parents: true });
  tree.writeFile(pathOf('run.sh'), 'true', { mode: 0o755 });
  tree.writeFile(pathOf('script'), '#!/bin/sh', { mode: 0o755 });
  tree.writeFile(pathOf('typed'), '#!/bin/sh');
  tree.writeFile(pathOf('locked'), '', { mode: 0 });
  tree.symlink('../missing', pathOf('link'));
  return exportEntries(tree);
}

test('a file holds the file system and the disks', async () => {
  const content = withEntries({ ...backup, data, kept: { 'drydock/file/stale': '""' } }, example());
  const file = await packSandbox(content, new Blob(['disk']));
  expect(await open(file)).toEqual(example());
  await expectDisk(file);
});

test('files may span several slices', async () => {
  const tree = new FileTree();
  for (const size of [300_000, 1 << 19, 1_500_000]) tree.writeFile(`/${size}`, Buffer.alloc(size, `${size}-abc`));
  const entries = exportEntries(tree);
  expect(filesOf(await open(await packSandbox(withEntries(backup, entries))))).toEqual(filesOf(entries));
});

test('a link holds the file system without modification times', async () => {
  const file = await packSandbox(withEntries(recipe, example()));
  expect(await open(file)).toEqual(example().map((entry) => ({ ...entry, mtime: expect.any(Number) })));
  expect(gunzipSync(await file.arrayBuffer()).toString()).not.toContain('mtime');
});

test('a script in a link without modes is executable', async () => {
  const entries = await open(fileOf(2, { ...recipe, files: { run: '#!/bin/sh' } }));
  expect(entries.find(({ type }) => type === 'file')?.mode).toBe(0o755);
});

test('a link with only text files is the same as in format 2', async () => {
  const tree = new FileTree();
  tree.mkdir('/tmp');
  tree.writeFile(pathOf('app/a.yaml'), 'a', { parents: true });
  const file = await packSandbox(withEntries(recipe, exportEntries(tree)));
  const expected = fileOf(2, { ...recipe, files: { 'app/a.yaml': 'a' } });
  expect(gunzipSync(await file.arrayBuffer())).toEqual(gunzipSync(await expected.arrayBuffer()));
});

test.each([1, 4, 5, 6, 7])('opens a backup of format %i', async (format) => {
  const stored = {
    'drydock/file/app/a.yaml': '"a"',
    'drydock/file//tmp/b': '"\ufffd"',
    'drydock/file-binary//tmp/b': '"/w=="',
    'drydock/file/edited': '"text"',
    'drydock/file-binary/edited': '"/w=="',
    'drydock/file/damaged': '"cut',
    'drydock/file-binary/damaged': '?',
    'drydock/file-open': '"edited"',
  };
  const file =
    format === 1 ? fileOf(1, { ...backup, kept: stored }) : fileOf(format, { ...backup, kept: stored, data }, '\0disk');
  expect(filesOf(await open(file))).toEqual({ 'app/a.yaml': 'a', '/tmp/b': '\xff', edited: 'text', damaged: '"cut' });
  if (format > 1) await expectDisk(file);
});

test.each([2, 3, 5, 6, 7])('opens a recipe of format %i', async (format) => {
  const files = { 'app/a.yaml': 'a', '/tmp/b': '' };
  expect(filesOf(await open(fileOf(format, { ...recipe, files })))).toEqual(files);
});

test('old names that collide or are not valid paths all become files', async () => {
  const names = [
    'a',
    'a/b',
    './c',
    'c',
    'c/',
    `${home}/c`,
    'c.recovered',
    '',
    '.',
    '..',
    '/',
    '../../../d',
    'e\0',
    'f/'.repeat(3000),
  ];
  const files = filesOf(
    await open(fileOf(2, { ...recipe, files: Object.fromEntries(names.map((name) => [name, name])) })),
  );
  expect(Object.values(files).sort()).toEqual(names.sort());
  expect(files).toMatchObject({ 'a/b': 'a/b', 'a.recovered': 'a', c: 'c', 'c.recovered': 'c.recovered' });
});

test.each([
  ['no index', undefined, /parts of it are missing/],
  ['a negative size', [{ name: 'a', size: -1 }], /parts of it are missing/],
  ['missing bytes', [{ name: 'a', size: 1 }], /truncated or damaged/],
  ['too many bytes', [{ name: 'a', size: 3e9 }], /3000 MB of files; the limit is 256 MB/],
  ['too many entries', Array.from({ length: 50_001 }, (_, i) => ({ name: `/${i}` })), /too many files/],
  ['a name with ..', [{ name: '../a' }], /damaged: .*a: Invalid argument/],
  ['an invalid mode', [{ name: 'a', mode: 'rw' }], /Invalid argument/],
  ['an invalid time', [{ name: 'a', mtime: 1e99 }], /Invalid argument/],
  ['a name twice', [{ name: 'a' }, { name: 'a', size: 0 }], /File exists/],
  ['an entry below a link', [{ name: 'a', target: '/' }, { name: 'a/b' }], /Not a directory/],
])('refuses format 8 with %s', async (_, tree, message) => {
  await expect(unpackSandbox(fileOf(8, { ...recipe, tree }, '\0'))).rejects.toThrow(message);
});

test('refuses a link that is cut short anywhere', async () => {
  const file = await packSandbox(withEntries(recipe, example()));
  for (let size = file.size - 1; size > 0; size -= 5)
    await expect(open(file.slice(0, size))).rejects.toThrow(/damaged/);
});
