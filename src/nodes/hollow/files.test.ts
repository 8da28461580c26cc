import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { FileStore } from '../../kubernetes/cri/file-store.ts';
import { maxFileBytes } from '../../kubernetes/cri/node-files.ts';
import { HollowFiles } from './files.ts';

const mounts = [
  { containerPath: '/data', hostPath: '/disks/pvc-1', readonly: false },
  { containerPath: '/cache', hostPath: '/var/lib/kubelet/pods/uid/volumes/cache', readonly: false },
];

async function boot(disks = createMemoryDisks()): Promise<HollowFiles> {
  const host = new FileStore({ disk: disks.open('node-1'), clock: { now: () => 0, after: () => () => {} } });
  await host.load();
  return new HollowFiles(host);
}

test("a disk's files and directories survive a power cycle, unlike a pod's own volume", async () => {
  const disks = createMemoryDisks();
  const before = await boot(disks);
  before.makeMountedDirectory(mounts, '/data/empty');
  for (const file of ['/data/logs/a', '/cache/a'])
    await before.writeMounted(mounts, { file, content: 'kept', append: false });

  const after = await boot(disks);
  expect(after.readMounted(mounts, '/data/logs/a')).toEqual(toBytes('kept'));
  expect(after.isDirectory('/disks/pvc-1/empty')).toBe(true);
  expect(after.readMounted(mounts, '/data/missing')).toBeNull();
  expect(after.readMounted(mounts, '/cache/a')).toBeNull();
});

test('a write that does not fit on a disk fails', async () => {
  const write = { file: '/data/a', content: 'x'.repeat(maxFileBytes + 1), append: false };
  await expect((await boot()).writeMounted(mounts, write)).rejects.toThrow('No space left');
});

test('appends to a small file on a disk are durable, and those to a large one are batched', async () => {
  const disks = createMemoryDisks();
  const files = await boot(disks);
  const lines = ['a', 'x'.repeat(100_000), 'b'];
  for (const content of lines) await files.writeMounted(mounts, { file: '/data/log', content, append: true });
  expect(files.readMounted(mounts, '/data/log')).toHaveLength(100_002);
  expect((await boot(disks)).readMounted(mounts, '/data/log')).toHaveLength(100_001);
});

test('a subPath with a trailing slash keeps its files', async () => {
  const disks = createMemoryDisks();
  const subPath = [{ containerPath: '/data', hostPath: '/disks/pvc-1/logs/', readonly: false }];
  await (await boot(disks)).writeMounted(subPath, { file: '/data/a', content: 'kept', append: false });
  expect((await boot(disks)).readMounted(subPath, '/data/a')).toEqual(toBytes('kept'));
});
