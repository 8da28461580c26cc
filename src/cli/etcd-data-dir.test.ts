import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { lockDirectory } from './bridge/files/directory-lock.ts';
import { takeDataDir } from './etcd-data-dir.ts';

test('drydock serve and drydock etcd cannot share a data directory', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'drydock-data-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const inUse = `the data directory ${directory} is in use by another process`;
  const served = await lockDirectory(directory);
  await expect(takeDataDir(directory, ['etcd-1'])).rejects.toThrow(inUse);
  expect(await readdir(directory)).toEqual([]);
  await served.release();
  const release = await takeDataDir(directory, ['etcd-1']);
  await expect(lockDirectory(directory)).rejects.toThrow(inUse);
  await release();
  await (await lockDirectory(directory)).release();
});
