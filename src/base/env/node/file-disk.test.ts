import { execFileSync } from 'node:child_process';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FullDiskError } from '../disk.ts';
import { openFileDisk } from './file-disk.ts';

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'file-disk-'));
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rm(directory, { recursive: true, force: true });
});

async function readLog() {
  const log = await openFileDisk(directory).openLog('wal');
  return log.read().finally(() => log.close());
}

test('writes a whole record despite short writes', async () => {
  const probe = await open(join(directory, 'probe'), 'w');
  const handles = Object.getPrototypeOf(probe) as { write(bytes: Uint8Array): Promise<unknown> };
  await probe.close();
  const { write } = handles;
  vi.spyOn(handles, 'write').mockImplementation(function (this: unknown, bytes) {
    return write.call(this, bytes.subarray(0, 20));
  });
  const log = await openFileDisk(directory).openLog('wal');
  await log.append(new Uint8Array(100).fill(1));
  log.close();
  const records = await readLog();
  expect(records.map(({ data }) => data.length)).toEqual([100]);
});

test('a failed append leaves no bytes or index between the adjacent records', async () => {
  const probe = await open(join(directory, 'probe'), 'w');
  const handles = Object.getPrototypeOf(probe) as { appendFile(bytes: Uint8Array): Promise<void> };
  await probe.close();
  const { appendFile } = handles;
  const log = await openFileDisk(directory).openLog('wal');
  await log.append(new Uint8Array([1]));
  vi.spyOn(handles, 'appendFile').mockImplementationOnce(async function (this: unknown, bytes) {
    await appendFile.call(this, bytes.subarray(0, 20));
    throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
  });
  await expect(log.append(new Uint8Array(100))).rejects.toEqual(new FullDiskError(directory));
  expect(await log.append(new Uint8Array([3]))).toBe(2);
  log.close();
  const records = await readLog();
  expect(records.map(({ data }) => [...data])).toEqual([[1], [3]]);
});

test('an abandoned log is garbage-collected without an error', () => {
  const script = `
    import { setTimeout } from 'node:timers/promises';
    import { openFileDisk } from ${JSON.stringify(new URL('./file-disk.ts', import.meta.url))};
    await openFileDisk(${JSON.stringify(directory)}).openLog('wal').then(() => {});
    process.throwDeprecation = true;
    for (let i = 0; i < 5; i++) await setTimeout(10).then(() => gc());`;
  const args = ['--expose-gc', '--input-type=module', '-e', script];
  expect(() => execFileSync(process.execPath, args, { stdio: 'pipe' })).not.toThrow();
});
