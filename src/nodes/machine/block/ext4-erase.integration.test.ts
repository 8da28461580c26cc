// e2fsprogs makes the file systems and judges the results.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { chunkSize } from '../../../base/env/block-store.ts';
import { openDiskCopy } from '../../../base/env/disk-copy.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { eraseDeletedData } from './ext4-erase.ts';

const env = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };
const withTools = skipIf(spawnSync('debugfs', ['-V'], { env }).status !== 0 && 'e2fsprogs is not installed');

async function erased(image: Uint8Array<ArrayBuffer>): Promise<Buffer<ArrayBuffer>> {
  const { device, save } = openDiskCopy({ name: 'a', extents: [[0, image.length]], bytes: new Blob([image]) });
  await eraseDeletedData(device);
  return Buffer.from(await (await openDiskCopy(await save()).device.read(0, image.length)).slice().buffer);
}

/** A folder with files to write to the image `disk`. */
function workspace() {
  const cwd = mkdtempSync(join(tmpdir(), 'drydock-ext4-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const name of ['kept', 'old', 'late', 'new']) writeFileSync(join(cwd, name), `${name}-content`.repeat(3000));
  const run = (command: string, args: string[], input = '') => spawnSync(command, args, { cwd, env, input });
  const debugfs = (...commands: string[]) => run('debugfs', ['-w', '-f', '-', 'disk'], commands.join('\n'));
  return { cwd, run, debugfs, readDisk: () => readFileSync(join(cwd, 'disk')) };
}

const contentsOf = (image: Buffer) =>
  ['kept', 'old', 'late', 'new', 'torn'].filter((name) => image.includes(`${name}-content`));

for (const [layout, blockSize, features] of [
  ['4 KiB blocks', 4096, '^metadata_csum,uninit_bg'],
  ['1 KiB blocks', 1024, '^metadata_csum,uninit_bg'],
  ['checksums', 4096, 'metadata_csum'],
  ['meta groups', 1024, '^metadata_csum,^resize_inode,^64bit,meta_bg'],
] as const)
  withTools.test(`deleted files are erased, and those that only the journal knows of are kept: ${layout}`, async () => {
    const { cwd, run, debugfs, readDisk } = workspace();
    run('mke2fs', ['-q', '-t', 'ext4', '-b', `${blockSize}`, '-g', '256', '-N', '1024', '-O', features, 'disk', '16M']);
    debugfs('write kept kept', 'write old old', 'write late late');
    const before = readDisk();
    debugfs('write new new', 'rm old', 'rm late');
    const after = readDisk();

    // A mounted disk: file content is in place, but changed metadata is only in the journal.
    const blockOf = (image: Buffer, number: number) => image.subarray(number * blockSize, (number + 1) * blockSize);
    const numbers = Array.from({ length: after.length / blockSize }, (_, number) => number);
    const changed = numbers.filter((number) => !blockOf(before, number).equals(blockOf(after, number)));
    const isContent = (number: number) => blockOf(after, number).includes('new-content');
    for (const number of changed.filter(isContent)) blockOf(after, number).copy(before, number * blockSize);
    const metadata = changed.filter((number) => !isContent(number) && number > 1024 / blockSize);
    writeFileSync(join(cwd, 'disk'), before);
    writeFileSync(join(cwd, 'metadata'), Buffer.concat(metadata.map((number) => blockOf(after, number))));
    writeFileSync(join(cwd, 'torn'), 'torn-content'.padEnd(blockSize));
    const open = features === 'metadata_csum' ? 'jo -c' : 'jo';
    debugfs(open, `jw -b ${metadata} metadata`, `jw -b ${metadata[0]} -c torn`, 'jc');
    expect(contentsOf(readDisk())).toHaveLength(5);

    const result = await erased(readDisk());
    expect(contentsOf(result)).toEqual(['kept', 'new']);
    writeFileSync(join(cwd, 'disk'), result);
    expect(run('e2fsck', ['-E', 'journal_only', '-p', 'disk']).status).toBe(0);
    const check = run('e2fsck', ['-f', '-n', 'disk']);
    expect(check.status, String(check.stdout)).toBe(0);
    for (const name of ['kept', 'new'])
      expect(String(run('debugfs', ['-R', `cat ${name}`, 'disk']).stdout)).toBe(`${name}-content`.repeat(3000));
  });

withTools.test('deleted files are erased from a file system that is too small for a journal', async () => {
  const { cwd, run, debugfs, readDisk } = workspace();
  run('mke2fs', ['-q', '-t', 'ext4', 'disk', '1M']);
  debugfs('write kept kept', 'write old old', 'rm old');
  expect(contentsOf(readDisk())).toEqual(['kept', 'old']);
  writeFileSync(join(cwd, 'disk'), await erased(readDisk()));
  expect(contentsOf(readDisk())).toEqual(['kept']);
  expect(run('e2fsck', ['-f', '-n', 'disk']).status).toBe(0);
});

test('a disk without ext4 is unchanged, and a damaged one is refused', async () => {
  const image = Buffer.alloc(chunkSize, 'data');
  expect(await erased(image)).toEqual(image);
  image.writeUInt16LE(0xef53, 1080);
  image.writeUInt32LE(0x4, 1116); // has_journal
  await expect(erased(image)).rejects.toThrow('its journal is damaged');
});
