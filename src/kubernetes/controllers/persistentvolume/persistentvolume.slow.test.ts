// Tests PV binding, reclaiming and Events against the real API server.

import { describe, expect, test } from 'vitest';
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../api/generated/types.ts';
import {
  type Draft,
  diskDriver,
  events,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  storageClasses,
} from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const start = () => ControllerCluster.served({ pods: false, controllers: ['*'] });

const claim = (
  name: string,
  spec: Partial<PersistentVolumeClaim['spec']> = {},
  size = '1Gi',
): Draft<PersistentVolumeClaim> => ({
  metadata: { name, namespace: 'default' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: size } }, ...spec },
});
const volume = (
  name: string,
  size: string,
  spec: Partial<PersistentVolume['spec']> = {},
  labels = {},
): Draft<PersistentVolume> => ({
  metadata: { name, labels },
  spec: {
    accessModes: ['ReadWriteOnce'],
    capacity: { storage: size },
    hostPath: { path: `/mnt/${name}` },
    storageClassName: 'manual',
    ...spec,
  },
});
const storageClass = (name: string, more: Partial<StorageClass> = {}): Draft<StorageClass> => ({
  metadata: { name },
  provisioner: diskDriver,
  ...more,
});

class Volumes {
  readonly cluster: ControllerCluster;
  constructor(cluster: ControllerCluster) {
    this.cluster = cluster;
  }
  claim = (...args: Parameters<typeof claim>) =>
    this.cluster.do(this.cluster.client.create(persistentVolumeClaims, claim(...args)));
  volume = (...args: Parameters<typeof volume>) =>
    this.cluster.do(this.cluster.client.create(persistentVolumes, volume(...args)));
  storageClass = (...args: Parameters<typeof storageClass>) =>
    this.cluster.do(this.cluster.client.create(storageClasses, storageClass(...args)));
  /** "phase volume" by claim. */
  async claims(): Promise<Record<string, string>> {
    const all = await this.cluster.list(persistentVolumeClaims);
    return Object.fromEntries(
      all.map(({ metadata, spec, status }) => [metadata.name, `${status?.phase} ${spec.volumeName ?? ''}`.trim()]),
    );
  }
  async phases(): Promise<Record<string, string | undefined>> {
    const all = await this.cluster.list(persistentVolumes);
    return Object.fromEntries(all.map(({ metadata, status }) => [metadata.name, status?.phase]));
  }
  /** "Reason: message" of an object's Events. */
  async eventsOf(name: string): Promise<string[]> {
    const all = await this.cluster.list(events);
    return all
      .filter(({ involvedObject }) => involvedObject.name === name)
      .map(({ reason, message }) => `${reason}: ${message}`);
  }
}

describe('PVCs and PVs', () => {
  test('binds the smallest PV that matches class, access modes, size, selector, volumeMode and pre-binding', async () => {
    const cluster = await start();
    const it = new Volumes(cluster);
    await it.volume('small', '1Gi');
    await it.volume('middle', '5Gi', {}, { tier: 'gold' });
    await it.volume('large', '50Gi', { accessModes: ['ReadWriteOnce', 'ReadWriteMany'] });
    await it.volume('raw', '2Gi', { volumeMode: 'Block' });
    await it.volume('kept', '2Gi', { claimRef: { namespace: 'default', name: 'reserved' } });
    await it.volume('named', '3Gi');
    await it.claim('fits', { storageClassName: 'manual' }, '2Gi');
    await it.claim('shared', { storageClassName: 'manual', accessModes: ['ReadWriteMany'] });
    await it.claim('block', { storageClassName: 'manual', volumeMode: 'Block' });
    await it.claim('reserved', { storageClassName: 'manual' });
    await it.claim('gold', { storageClassName: 'manual', selector: { matchLabels: { tier: 'gold' } } });
    await it.claim('huge', { storageClassName: '', volumeName: 'small' }, '2Gi');
    await cluster.run(5000);
    expect(await it.claims()).toEqual({
      fits: 'Bound named',
      shared: 'Bound large',
      block: 'Bound raw',
      reserved: 'Bound kept',
      gold: 'Bound middle',
      huge: 'Pending small',
    });
    expect(await it.phases()).toEqual({
      small: 'Available',
      middle: 'Bound',
      large: 'Bound',
      raw: 'Bound',
      kept: 'Bound',
      named: 'Bound',
    });
    expect(await it.eventsOf('huge')).toEqual([
      'VolumeMismatch: Cannot bind to requested volume "small": requested PV is too small',
    ]);
    const bound = await cluster.get(persistentVolumeClaims, 'shared');
    expect(bound.status).toMatchObject({
      capacity: { storage: '50Gi' },
      accessModes: ['ReadWriteOnce', 'ReadWriteMany'],
    });
    expect(cluster.errors).toEqual([]);
  });

  test('a PVC reports which external provisioner it is waiting for', async () => {
    const cluster = await start();
    const it = new Volumes(cluster);
    await it.storageClass('far', { provisioner: 'disk.example.com' });
    await it.claim('data', { storageClassName: 'far' });
    await cluster.run(3000);
    expect(await it.eventsOf('data')).toContainEqual(
      expect.stringContaining(
        "ExternalProvisioning: Waiting for a volume to be created either by the external provisioner 'disk.example.com'",
      ),
    );
  });

  test('a PVC without a class uses the default StorageClass; deletion follows the reclaim policy', async () => {
    const cluster = await start();
    const it = new Volumes(cluster);
    await cluster.run(2000);
    await it.storageClass('keeps', { reclaimPolicy: 'Retain' });
    const data = await it.claim('data');
    expect(data.spec.storageClassName).toBe('standard');
    const retained = await it.claim('kept', { storageClassName: 'keeps' });
    await cluster.run(3000);
    const names = [data, retained].map(({ metadata }) => `pvc-${metadata.uid}`);
    expect(await it.claims()).toEqual({ data: `Bound ${names[0]}`, kept: `Bound ${names[1]}` });
    // The driver may finish before the binder records ExternalProvisioning.
    expect((await it.eventsOf('data')).filter((message) => message.startsWith('Provisioning')).sort()).toEqual([
      'Provisioning: External provisioner is provisioning volume for claim "default/data"',
      `ProvisioningSucceeded: Successfully provisioned volume ${names[0]}`,
    ]);
    for (const name of ['data', 'kept'])
      await cluster.do(cluster.client.delete(persistentVolumeClaims, { namespace: 'default', name }));
    await cluster.run(5000);
    expect(await it.phases()).toEqual({ [names[1] as string]: 'Released' });
    expect(cluster.errors).toEqual([]);
  });

  test('a Pending PVC reports the reason in an Event', async () => {
    const cluster = await start();
    const it = new Volumes(cluster);
    await cluster.run(2000);
    await it.storageClass('later', { volumeBindingMode: 'WaitForFirstConsumer' });
    await it.storageClass('cloud', { provisioner: 'kubernetes.io/aws-ebs' });
    await it.storageClass('local', { provisioner: 'kubernetes.io/no-provisioner' });
    await it.claim('none', { storageClassName: '' });
    await it.claim('typo', { storageClassName: 'standrad' });
    await it.claim('later', { storageClassName: 'later' });
    await it.claim('cloud', { storageClassName: 'cloud' });
    await it.claim('local', { storageClassName: 'local' });
    await it.claim('many', { accessModes: ['ReadWriteMany'], volumeMode: 'Block' });
    await cluster.run(3000);
    expect(new Set(Object.values(await it.claims()))).toEqual(new Set(['Pending']));
    expect(await it.eventsOf('none')).toEqual([
      'FailedBinding: no persistent volumes available for this claim and no storage class is set',
    ]);
    expect(await it.eventsOf('typo')).toEqual(['ProvisioningFailed: storageclass.storage.k8s.io "standrad" not found']);
    expect(await it.eventsOf('later')).toEqual([
      'WaitForFirstConsumer: waiting for first consumer to be created before binding',
    ]);
    expect((await it.eventsOf('cloud'))[0]).toContain("external provisioner 'ebs.csi.aws.com'");
    expect(await it.eventsOf('local')).toEqual([
      'ProvisioningFailed: no volume plugin matched name: kubernetes.io/no-provisioner',
    ]);
    expect(await it.eventsOf('many')).toContain(
      'ProvisioningFailed: failed to provision volume with StorageClass "standard": rpc error: code = InvalidArgument desc = volumeMode Block is not supported: a shared volume is a file system',
    );
    // Creating the missing StorageClass or PV requeues the PVC.
    await it.storageClass('standrad');
    await it.volume('by-hand', '1Gi', { storageClassName: '' });
    await cluster.run(3000);
    expect(await it.claims()).toMatchObject({ none: 'Bound by-hand', typo: expect.stringMatching(/^Bound pvc-/) });
    expect(cluster.errors).toEqual([]);
  });

  test.each(['ReadWriteMany', 'ReadOnlyMany'])('the default class binds a %s PVC to a shared volume', async (mode) => {
    const cluster = await start();
    const it = new Volumes(cluster);
    await it.claim('files', { accessModes: [mode] });
    await cluster.run(3000);
    expect(await it.claims()).toEqual({ files: expect.stringMatching(/^Bound pvc-/) });
    expect(await cluster.list(persistentVolumes)).toMatchObject([
      { spec: { storageClassName: 'standard', accessModes: [mode], csi: { driver: 'file.csi.drydock.dev' } } },
    ]);
    await cluster.do(cluster.client.delete(persistentVolumeClaims, { namespace: 'default', name: 'files' }));
    await cluster.run(3000);
    expect(await cluster.list(persistentVolumes)).toEqual([]);
  });

  test('only one of two PVCs binds to a PV; a PVC whose PV is deleted becomes Lost', async () => {
    const cluster = await start();
    const it = new Volumes(cluster);
    await it.volume('only', '1Gi', { persistentVolumeReclaimPolicy: 'Delete' });
    const first = await it.claim('first', { storageClassName: 'manual', volumeName: 'only' });
    await cluster.run(1000);
    await it.claim('second', { storageClassName: 'manual', volumeName: 'only' });
    await cluster.run(2000);
    expect(await it.claims()).toEqual({ first: 'Bound only', second: 'Pending only' });
    expect(await it.eventsOf('second')).toEqual(['FailedBinding: volume "only" already bound to a different claim.']);
    await cluster.do(cluster.client.delete(persistentVolumeClaims, first.metadata));
    await cluster.run(2000);
    expect(await it.phases()).toEqual({ only: 'Failed' });
    expect(await it.eventsOf('only')).toEqual([
      'VolumeFailedDelete: host_path deleter only supports /tmp/.+ but received provided /mnt/only',
    ]);

    const lost = await it.claim('lost', {});
    await cluster.run(3000);
    const name = `pvc-${lost.metadata.uid}`;
    await cluster.do(cluster.client.delete(persistentVolumes, { name }));
    await cluster.change(persistentVolumes, name, ({ metadata }) => {
      metadata.finalizers = [];
    });
    await cluster.run(2000);
    expect(await it.claims()).toMatchObject({ lost: `Lost ${name}` });
    expect(await it.eventsOf('lost')).toContain(
      'ClaimLost: Bound claim has lost its PersistentVolume. Data on the volume is lost!',
    );
    expect(cluster.errors).toEqual([]);
  });

  test('a PV with the Recycle policy is scrubbed by a pod and becomes Available', async () => {
    const cluster = await ControllerCluster.served({ controllers: ['*'] });
    const it = new Volumes(cluster);
    await it.volume('old', '1Gi', { persistentVolumeReclaimPolicy: 'Recycle' });
    const first = await it.claim('first', { storageClassName: 'manual' });
    await cluster.run(2000);
    await cluster.do(cluster.client.delete(persistentVolumeClaims, first.metadata));
    await cluster.run(3000);
    const pod = await cluster.get(pods, 'recycler-for-old');
    await cluster.do(cluster.client.updateStatus(pods, { ...pod, status: { ...pod.status, phase: 'Succeeded' } }));
    await cluster.run(5000);
    expect(await it.phases()).toEqual({ old: 'Available' });
    expect(await cluster.list(pods)).toEqual([]);
  });

  test('expanding a PVC resizes the disk immediately and leaves the file system resize to the node', async () => {
    const cluster = await start();
    const it = new Volumes(cluster);
    await cluster.run(2000);
    const { metadata } = await it.claim('data');
    await cluster.run(2000);
    await cluster.change(persistentVolumeClaims, 'data', ({ spec }) => {
      spec.resources = { requests: { storage: '3Gi' } };
    });
    await cluster.run(3000);
    const grown = await cluster.get(persistentVolumeClaims, 'data');
    expect(grown.status).toMatchObject({
      capacity: { storage: '1Gi' },
      allocatedResources: { storage: '3Gi' },
      conditions: [{ type: 'FileSystemResizePending', status: 'True' }],
    });
    expect((await cluster.get(persistentVolumes, `pvc-${metadata.uid}`)).spec.capacity).toEqual({ storage: '3Gi' });
    expect(await it.eventsOf('data')).toContain(
      'ExternalExpanding: waiting for an external controller to expand this PVC',
    );
    expect(cluster.errors).toEqual([]);
  });
});
