// Tests snapshot creation, restore, cloning, deletion and Events against the real API server.

import { expect, test } from 'vitest';
import type { PersistentVolumeClaim } from '../../api/generated/types.ts';
import {
  type Draft,
  events,
  persistentVolumeClaims,
  persistentVolumes,
  type VolumeSnapshot,
  volumeSnapshotClasses,
  volumeSnapshotContents,
  volumeSnapshots,
} from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const claim = (
  name: string,
  dataSource?: PersistentVolumeClaim['spec']['dataSource'],
  storage = '1Gi',
): Draft<PersistentVolumeClaim> => ({
  metadata: { name, namespace: 'default' },
  spec: {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage } },
    ...(dataSource && { dataSourceRef: dataSource }),
  },
});
const snapshot = (name: string, persistentVolumeClaimName: string, more = {}): Draft<VolumeSnapshot> => ({
  metadata: { name, namespace: 'default' },
  spec: { source: { persistentVolumeClaimName }, ...more },
});
const from = (name: string) => ({ apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name });

async function start() {
  const cluster = await ControllerCluster.served({ pods: false, controllers: ['*'] });
  const { blocks } = cluster.simulation.env('storage');
  await cluster.run(10_000);
  const { client } = cluster;
  const disk = async (name: string) => {
    const { spec } = await cluster.get(persistentVolumeClaims, name);
    return cluster.do(blocks.open(spec.volumeName ?? ''));
  };
  return {
    cluster,
    client,
    claim: (...args: Parameters<typeof claim>) => cluster.do(client.create(persistentVolumeClaims, claim(...args))),
    snapshot: (...args: Parameters<typeof snapshot>) => cluster.do(client.create(volumeSnapshots, snapshot(...args))),
    write: async (name: string, text: string) => {
      const device = await disk(name);
      await cluster.do(device.write(0, new TextEncoder().encode(text)).then(() => device.flush()));
    },
    read: async (name: string, length: number) =>
      new TextDecoder().decode(await cluster.do((await disk(name)).read(0, length))),
    eventsOf: async (name: string) =>
      (await cluster.list(events))
        .filter(({ involvedObject }) => involvedObject.name === name)
        .map(({ reason, message }) => `${reason}: ${message}`),
  };
}

test('snapshots are point-in-time; PVCs can be restored and cloned; deletion follows the deletionPolicy', async () => {
  const it = await start();
  const { cluster, client } = it;
  await it.claim('data');
  await cluster.run(1000);
  await it.write('data', 'first');
  await it.snapshot('monday', 'data');
  await cluster.run(5000);
  await it.write('data', 'later');
  const taken = await cluster.get(volumeSnapshots, 'monday');
  expect(taken.status).toMatchObject({ readyToUse: true, restoreSize: '1Gi' });
  expect(taken.spec.volumeSnapshotClassName).toBe('standard');
  expect(await it.eventsOf('monday')).toEqual([
    'CreatingSnapshot: Waiting for a snapshot default/monday to be created by the CSI driver.',
    'SnapshotCreated: Snapshot default/monday was successfully created by the CSI driver.',
    'SnapshotReady: Snapshot default/monday is ready to use.',
  ]);

  await it.claim('restored', from('monday'), '2Gi');
  await it.claim('clone', { kind: 'PersistentVolumeClaim', name: 'data' });
  await cluster.run(2000);
  expect(await it.read('restored', 5)).toBe('first');
  expect(await it.read('clone', 5)).toBe('later');

  const content = taken.status?.boundVolumeSnapshotContentName ?? '';
  await cluster.do(client.delete(volumeSnapshots, { namespace: 'default', name: 'monday' }));
  await cluster.run(2000);
  expect(await cluster.list(volumeSnapshots)).toEqual([]);
  expect(await cluster.list(volumeSnapshotContents)).toEqual([]);
  expect(content).toMatch(/^snapcontent-/);
  expect(await it.read('restored', 5)).toBe('first');

  await cluster.change(volumeSnapshotClasses, 'standard', (each) => {
    each.deletionPolicy = 'Retain';
  });
  await it.snapshot('kept', 'data');
  await cluster.run(5000);
  const [held] = await cluster.list(volumeSnapshotContents);
  await cluster.do(client.delete(volumeSnapshots, { namespace: 'default', name: 'kept' }));
  await cluster.run(2000);
  expect(await cluster.list(volumeSnapshots)).toEqual([]);
  expect((await cluster.list(volumeSnapshotContents)).map(({ metadata }) => metadata.name)).toEqual([
    held?.metadata.name,
  ]);

  // A retained snapshot can be imported as pre-provisioned content.
  await cluster.do(
    client.create(volumeSnapshotContents, {
      metadata: { name: 'by-hand' },
      spec: {
        deletionPolicy: 'Retain',
        driver: 'disk.csi.drydock.dev',
        source: { snapshotHandle: held?.status?.snapshotHandle ?? '' },
        volumeSnapshotRef: { namespace: 'default', name: 'again' },
      },
    }),
  );
  await cluster.do(
    client.create(volumeSnapshots, {
      metadata: { name: 'again', namespace: 'default' },
      spec: { source: { volumeSnapshotContentName: 'by-hand' } },
    }),
  );
  await it.claim('second', from('again'));
  await cluster.run(8000);
  expect(await it.read('second', 5)).toBe('later');
  expect(cluster.errors).toEqual([]);
});

test('a blocked snapshot or restore reports the reason, and resumes when it is resolved', async () => {
  const it = await start();
  const { cluster } = it;
  await it.snapshot('early', 'data');
  await it.claim('copy', from('early'));
  await it.claim('odd', { apiGroup: 'example.com', kind: 'Backup', name: 'x' });
  await cluster.run(2000);
  expect((await it.eventsOf('early')).join()).toContain('persistentvolumeclaim "data" not found');
  expect((await it.eventsOf('copy')).join()).toContain('snapshot early is not Ready');
  expect((await it.eventsOf('odd')).join()).toContain('not from a Backup');
  await it.claim('data', undefined, '3Gi');
  await cluster.run(30_000);
  expect((await cluster.get(volumeSnapshots, 'early')).status).toMatchObject({ readyToUse: true });
  expect((await it.eventsOf('copy')).join()).toContain('requested volume size 1Gi is less than the size 3Gi');
  expect(await cluster.list(persistentVolumes)).toHaveLength(1);
  expect(cluster.errors).toEqual([]);
});
