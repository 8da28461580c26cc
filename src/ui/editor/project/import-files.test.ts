import 'fake-indexeddb/auto';
import { gzipSync, unzipSync } from 'fflate';
import { packTar } from 'modern-tar';
import { expect, test, vi } from 'vitest';
import { FileTree } from '../../../base/files/file-tree.ts';
import { openFileTree } from '../../../base/files/indexeddb.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { EditorFiles } from '../../state/files/files.svelte.ts';
import { importFiles } from './import-files.ts';
import { sniffArchive } from './sniff-image.ts';
import { zipFiles } from './zip-files.ts';

const fileOf = (content: string | Uint8Array, name = '') => new File([toBytes(content).slice()], name);
const tarOf = (name: string, body: string) => packTar([{ header: { name, size: body.length }, body }]);

async function imported(contents: Record<string, string | Uint8Array>, tree = new FileTree({ capacity: 10_000 })) {
  const files = new EditorFiles({ tree, isNew: false });
  const found = Object.entries(contents).map(([name, content]) => ({ name, file: fileOf(content, name) }));
  const notice = await importFiles(found, files);
  await files.flush();
  return { files, notice };
}

test('names and empty folders are kept', async () => {
  const { files } = await imported({ 'デプロイ.yaml': '', 'my web.yaml': '', '-a (1).bin': '', 'kz/logs/': '' });
  expect(files.names).toEqual(['デプロイ.yaml', 'my web.yaml', '-a (1).bin']);
  expect(files.tree.readdir('/home/you/kz/logs')).toEqual([]);
});

test('archives and UTF-8 text keep their bytes, and scripts get LF line endings', async () => {
  const chart = gzipSync(await tarOf('web/Chart.yaml', 'name: web'));
  const { files } = await imported({ 'web.tgz': chart, 'a.yaml': '\ufeffa: 1\r\n', 'a.sh': 'ls\r\n' });
  expect(files.list.map(({ bytes }) => bytes)).toEqual([chart, toBytes('\ufeffa: 1\r\n'), toBytes('ls\n')]);
});

test('a #! script is executable', async () => {
  const { files } = await imported({ run: '#!/bin/sh', 'a.yaml': '' });
  expect(['run', 'a.yaml'].map((name) => files.tree.stat(`/home/you/${name}`)?.mode)).toEqual([0o755, 0o644]);
});

test('a file that does not fit is named, and the others are opened', async () => {
  const { files, notice } = await imported({ big: 'x'.repeat(20_000), small: 'x' });
  expect(notice).toContain('big: No space left on device');
  expect(files.names).toEqual(['small']);
});

test('a file that the browser refuses is named, and the others are opened', async () => {
  const { put } = IDBObjectStore.prototype;
  const spy = vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(function (this: IDBObjectStore, value, key) {
    if (value.bytes?.length > 1000) throw new DOMException('', 'QuotaExceededError');
    return put.call(this, value, key);
  });
  const tree = await openFileTree('import');
  const { files, notice } = await imported({ big: 'x'.repeat(2000), small: 'x' }, tree);
  tree.close();
  spy.mockRestore();
  expect([notice, files.names]).toEqual(['big: No space left on device.', ['small']]);
});

test.each([
  ['manifest.json', '[{"Config":"c","Layers":[]}]', true],
  ['./index.json', '{"manifests":[]}', true],
  ['manifest.json', '{"name":"A web app"}', false],
])('an archive with %s of %s is an image: %s', async (name, body, expected) => {
  const tar = await tarOf(name, body);
  for (const bytes of [tar, gzipSync(tar)])
    expect(await sniffArchive(fileOf(bytes))).toBe(expected ? 'image' : 'other');
});

test('a truncated archive is reported, and kept as a file', async () => {
  const tar = await tarOf('layer.tar', 'x'.repeat(3000));
  for (const bytes of [
    tar.slice(0, 400),
    tar.slice(0, 2000),
    gzipSync(tar).slice(0, -20),
    gzipSync(tar.slice(0, 2000)),
  ]) {
    const { files, notice } = await imported({ 'shop.tar': bytes });
    expect(notice).toContain('shop.tar is a truncated or damaged archive');
    expect(files.get('shop.tar')?.bytes).toEqual(bytes);
  }
  const intact = { 'log.gz': gzipSync(toBytes('text\n'.repeat(500))), 'unpadded.tar': tar.slice(0, 3512) };
  for (const [name, bytes] of Object.entries(intact)) expect((await imported({ [name]: bytes })).notice).toBe('');
});

test('the zip archive has empty folders, modes and symbolic links', async () => {
  const { files } = await imported({ 'run.sh': 'ls' });
  files.tree.chmod('/home/you/run.sh', 0o750);
  files.tree.utimes('/home/you/run.sh', 0);
  files.tree.mkdir('/home/you/empty');
  files.tree.symlink('run.sh', '/home/you/link');
  const zip = Buffer.from(zipFiles(files));
  // In the central directory, the mode is 6 bytes before the name.
  const modes = Object.keys(unzipSync(zip)).map((name) => [name, zip.readUInt16LE(zip.lastIndexOf(name) - 6)]);
  expect(Object.fromEntries(modes)).toEqual({ 'run.sh': 0o100750, 'empty/': 0o40755, link: 0o120777 });
});
