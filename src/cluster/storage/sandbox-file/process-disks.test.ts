import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { CorruptLogError } from '../../../base/env/disk.ts';
import type { DiskImage } from '../../../base/env/disk-image.ts';
import { randomHex, seededRandom } from '../../../base/env/random.ts';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { openIndexedDbBlocks } from '../../../base/env/worker/indexeddb-blocks.ts';
import { openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { confOf } from '../../../kubernetes/etcd/raft/quorum.ts';
import { EntryKind } from '../../../kubernetes/etcd/raft/types.ts';
import { DiskSnapshot } from '../../../kubernetes/etcd/server/disk-snapshot.ts';
import { takeSnapshot } from '../../../kubernetes/etcd/server/snapshot.ts';
import { State } from '../../../kubernetes/etcd/server/state.ts';
import { encodeRecord } from '../../../kubernetes/etcd/wal/records.ts';
import type { WorkerCluster } from '../../browser/worker-cluster.ts';
import type { ProcessDisks } from '../../sandbox/disk-index.ts';
import { packSandbox, type SandboxContent, unpackSandbox } from '../../sandbox/sandbox-file.ts';
import { digestOfObjects } from '../backup/digest.ts';
import { withSandboxFiles } from '../files/files.ts';
import { diskOf, volumesOf } from '../names.ts';
import { running } from '../sandboxes/access.ts';
import { stubBrowser } from '../testing/browser.ts';
import { backupWith } from '../testing/profile.ts';
import { exportSandbox } from './export.ts';
import { createSandbox, duplicateSandbox, importSandbox } from './import.ts';
import { nodeBlobsOf, readProcessDisks, writeProcessDisks } from './process-disks.ts';

beforeEach(() => void stubBrowser());
afterEach(() => void vi.unstubAllGlobals());

const fileOf = (fields: object, bytes = '') =>
  new Blob([gzipSync(`${JSON.stringify({ kind: 'DrydockSandbox', now: 1, kept: {}, ...fields })}\0${bytes}`)]);
const pack = (processDisks: ProcessDisks) => packSandbox({ now: 1, kept: {}, processDisks });

test('a file has every blob and log of every process, and keeps their damage', async () => {
  const records = [3, 4, 7].map((index) => ({ index, data: toBytes(`record\n${index}\nbody`) }));
  const member: DiskImage = {
    blobs: new Map([
      ['binary', Uint8Array.of(0, 255, 10)],
      ['empty', new Uint8Array()],
      ['lost', undefined],
    ]),
    logs: new Map([
      ['wal', { records, isDamaged: true }],
      ['partition-1.wal', { records: records.slice(0, 2), isDamaged: false }],
    ]),
  };
  const disks: ProcessDisks = new Map([
    ['etcd-1', member],
    ['removed-node', { blobs: new Map([['file', toBytes('text')]]), logs: new Map() }],
  ]);
  const original = await createSandbox({ title: 'Original' });
  await writeProcessDisks(original.id, disks);
  await (await openIndexedDbBlocks(volumesOf(original.id)).open('pvc-1')).close();
  const onWarning = vi.fn();
  const file = await exportSandbox(original.id, { onWarning });
  expect(onWarning.mock.calls).toEqual([[expect.stringContaining('lost on etcd-1')]]);
  expect(gunzipSync(await file.arrayBuffer()).toString()).toContain('"format":11');

  const { id } = await importSandbox(file, { title: 'Copy' });
  expect(await readProcessDisks(id)).toEqual(disks);
  const disk = openIndexedDbDisk(diskOf(id, 'etcd-1'));
  await expect((await disk.openLog('wal')).read()).rejects.toThrow(CorruptLogError);
  expect(await (await disk.openLog('partition-1.wal')).append(Uint8Array.of(1))).toBe(5);
});

test('a file with a compressed snapshot has format 14', async () => {
  const disk = createMemoryDisks().open('etcd-1');
  const point = { index: 1, term: 1, conf: confOf(['1']), head: takeSnapshot(new State()).head };
  await new DiskSnapshot(disk, true).replace(point, ['chunk']);
  const blobs: DiskImage['blobs'] = new Map();
  for (const name of await disk.list()) blobs.set(name, await disk.get(name));
  const disks: ProcessDisks = new Map([['etcd-1', { blobs, logs: new Map() }]]);
  const file = await pack(disks);
  expect(gunzipSync(await file.arrayBuffer()).toString()).toContain('"format":14');
  expect(await unpackSandbox(file)).toMatchObject({ processDisks: disks });
});

test('three members take little more room than one, although their records and snapshots differ', async () => {
  const random = seededRandom(1);
  const entries = Array.from({ length: 300 }, (_, at) => ({
    term: 1,
    index: at + 1,
    kind: EntryKind.Normal,
    data: randomHex(random, 2000),
  }));
  const snapshot = randomHex(random, 500_000);
  function memberOf(n: number): [string, DiskImage] {
    const records = entries.map((entry) => {
      const hardState = { term: 1, vote: `member-${n}`, commit: entry.index };
      return { index: entry.index, data: encodeRecord({ hardState, entries: [entry] }) };
    });
    const blobs = new Map([['snapshot', toBytes('x'.repeat(n) + snapshot)]]);
    return [`etcd-${n}`, { blobs, logs: new Map([['wal', { records, isDamaged: false }]]) }];
  }
  const three = new Map([1, 2, 3].map(memberOf));
  const [file, single] = [await pack(three), await pack(new Map([memberOf(1)]))];
  expect(file.size / single.size).toBeLessThan(1.05);
  const { processDisks } = (await unpackSandbox(file)) as SandboxContent;
  expect(JSON.stringify([...processDisks!.get('etcd-3')!.logs])).toBe(JSON.stringify([...three.get('etcd-3')!.logs]));
  expect(new TextDecoder().decode(processDisks?.get('etcd-3')?.blobs.get('snapshot'))).toBe(`xxx${snapshot}`);
});

const withDisk = (changes: object) => ({
  pieceSizes: [1],
  disks: [{ name: 'etcd-1', blobs: [], logs: [], ...changes }],
});
const withRecords = (...records: unknown[]) => withDisk({ logs: [{ name: 'wal', damaged: false, records }] });
const repeated = withDisk({ blobs: [{ name: 'a', pieces: Array(3000).fill(0) }] });

test.each([
  ['no index', null, /parts of it are missing/],
  ['a volume as a process', withDisk({ name: 'disks/pvc-1' }), /parts of it are missing/],
  ['an unknown piece', withRecords([1, 1]), /parts of it are missing/],
  ['records out of order', withRecords([2, 0], [1, 0]), /parts of it are missing/],
  ['a record without an index', withRecords([]), /parts of it are missing/],
  ['too few bytes', { pieceSizes: [2], disks: [] }, /truncated/],
  ['more data than fits in memory', { ...repeated, pieceSizes: [1e6] }, /3000 MB of etcd data/],
])('a file with %s is refused', async (_, processDisks, reason) => {
  await expect(unpackSandbox(fileOf({ format: 11, processDisks }, 'x'))).rejects.toThrow(reason);
});

test.each([1, 4, 5, 6, 7, 8, 9, 10])('a file of format %i fills the disks of all members', async (format) => {
  const store = backupWith('old');
  const staticPods = format >= 4 ? { 'node-1': { '/manifests': '{}' } } : undefined;
  const tree = format === 8 ? [] : undefined;
  const { id } = await importSandbox(fileOf({ format, store, staticPods, tree }), { title: 'Old' });
  const disks = await readProcessDisks(id);
  expect([...disks.keys()].slice(0, 3)).toEqual(['etcd-1', 'etcd-2', 'etcd-3']);
  expect(await digestOfObjects({ processDisks: disks })).toBe(await digestOfObjects({ store }));
  expect(nodeBlobsOf(disks)).toEqual(staticPods ?? {});
});

test('a running sandbox with an external etcd is saved with the objects in that etcd', async () => {
  const { id } = await importSandbox(fileOf({ format: 1, store: backupWith('before the move') }), { title: 'Moved' });
  const kvs = [
    { key: btoa('/registry/a'), value: btoa('external'), create_revision: '2', mod_revision: '2', version: '1' },
  ];
  const cluster = {
    config: { etcd: {} },
    clock: { now: () => 1 },
    processes: () => [{ name: 'etcd-1', role: 'etcd', state: 'running' }],
    fetchEtcd: async () => Response.json({ header: { revision: '2' }, kvs, count: '1' }),
  } as unknown as WorkerCluster;
  running.set(id, { cluster, halt() {} });
  const file = await exportSandbox(id).finally(() => running.delete(id));
  const processDisks = await readProcessDisks((await importSandbox(file, { title: 'Copy' })).id);
  expect(await digestOfObjects({ processDisks })).toBe(await digestOfObjects({ store: backupWith('external') }));
});

test('a file and a duplicate have the versions in the trash', async () => {
  const original = await createSandbox({ title: 'Original' });
  await withSandboxFiles(original, (tree) => {
    for (const text of ['mine', 'solution']) tree.writeFile('/a.yaml', text);
    tree.writeFile('/b.sh', 'removed', { mode: 0o755 });
    tree.remove('/b.sh');
  });
  const trashOf = (sandbox: { id: string }) => withSandboxFiles(sandbox, (tree) => tree.trash.export());
  const versions = await trashOf(original);
  expect(versions.map(({ content }) => new TextDecoder().decode(content))).toEqual(['mine', 'removed']);
  const opened = await importSandbox(await exportSandbox(original.id), { title: 'File' });
  for (const copy of [opened, await duplicateSandbox(original.id)])
    expect(await trashOf(copy)).toEqual(expect.arrayContaining(versions));
});

test.each([{ path: 'relative' }, { size: 1e9 }, { reason: 'other' }])('a trash with %j is refused', async (change) => {
  const trash = [{ path: '/a', size: 1, mode: 0o644, time: 1, reason: 'deleted', ...change }];
  const file = fileOf({ format: 11, processDisks: { pieceSizes: [], disks: [] }, trash }, 'a');
  await expect(unpackSandbox(file)).rejects.toThrow('damaged');
});
