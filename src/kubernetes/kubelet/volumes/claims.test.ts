// Tests PVC mounts on a hollow node: waiting for attachment, errors and node status.

import { expect, test, vi } from 'vitest';
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/generated/types.ts';
import { csiNodes, nodes, persistentVolumeClaims, persistentVolumes, pods } from '../../client/resources.ts';
import { boundPod, type NodeWorld } from '../testing/node-world.ts';
import { containersOf, sharedWorld } from '../testing/shared-node.ts';

/** Creates a bound PVC and PV. */
async function bind(world: NodeWorld, name: string, source: object, mode = 'ReadWriteOnce'): Promise<void> {
  const storage = { storage: '1Gi' };
  const claim = await world.create(persistentVolumeClaims, {
    metadata: { name, namespace: 'default' },
    spec: { accessModes: [mode], resources: { requests: storage }, volumeName: `pv-${name}`, storageClassName: '' },
  });
  const claimRef = { kind: 'PersistentVolumeClaim', namespace: 'default', name, uid: claim.metadata.uid };
  await world.create<PersistentVolume>(persistentVolumes, {
    metadata: { name: `pv-${name}` },
    spec: { accessModes: [mode], capacity: storage, claimRef, ...source },
  });
  const bound: PersistentVolumeClaim = { ...claim, status: { phase: 'Bound', capacity: storage } };
  await world.call(world.client.updateStatus(persistentVolumeClaims, bound));
}

const user = (name: string, claimName: string) =>
  boundPod(name, { command: ['sleep', '1000'] }, { volumes: [{ name: 'v', persistentVolumeClaim: { claimName } }] });
const disk = (volumeHandle: string, driver = 'disk.csi.drydock.dev') => ({ csi: { driver, volumeHandle } });

test('a disk is mounted once attached, and is listed in volumesInUse until released', async () => {
  const { world } = await sharedWorld();
  expect((await world.call(world.client.get(csiNodes, { name: 'node-1' }))).spec.drivers).toEqual([
    { name: 'disk.csi.drydock.dev', nodeID: 'node-1', allocatable: { count: 16 } },
    { name: 'file.csi.drydock.dev', nodeID: 'node-1' },
  ]);
  await bind(world, 'data', disk('h'));
  const { resourceVersion } = (await world.create(pods, user('db', 'data'))).metadata;
  await world.simulation.run(20_000);
  expect((await world.pod('db')).status?.phase).toBe('Pending');
  const unique = 'kubernetes.io/csi/disk.csi.drydock.dev^h';
  const status = async () => (await world.call(world.client.get(nodes, { name: 'node-1' }))).status;
  expect((await status())?.volumesInUse).toEqual([unique]);
  await world.simulation.run(120_000);
  expect(await world.events('db')).toContain(
    'FailedMount Unable to attach or mount volumes: unmounted volumes=[v], unattached volumes=[v], failed to process volumes=[]: context deadline exceeded',
  );
  const patch = { status: { volumesAttached: [{ name: unique, devicePath: '' }] } };
  const options = { subresource: 'status' };
  await world.call(world.client.patch(nodes, { name: 'node-1' }, 'application/merge-patch+json', patch, options));
  await world.until('db', (pod) => pod.status?.phase === 'Running');
  // The start is traced back to the pod's creation, however long it waited.
  expect(world.startOf('db')?.causes?.[0]).toMatchObject({ resourceVersion });
  await world.call(world.client.delete(pods, { namespace: 'default', name: 'db' }, { gracePeriodSeconds: 1 }));
  await world.simulation.run(10_000);
  expect((await status())?.volumesInUse).toBeUndefined();
});

test('the replacement of a force-deleted pod waits for the volume until the old pod has stopped', async () => {
  const { world, node } = await sharedWorld();
  await bind(world, 'ledger', disk('l'));
  const status = { volumesAttached: [{ name: 'kubernetes.io/csi/disk.csi.drydock.dev^l', devicePath: '' }] };
  const attach = () => {
    const options = { subresource: 'status' };
    return world.call(
      world.client.patch(nodes, { name: 'node-1' }, 'application/merge-patch+json', { status }, options),
    );
  };
  const command = ['sh', '-c', "trap '' TERM; sleep 10000"];
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'ledger' } }];
  await world.create(pods, boundPod('first', { command }, { volumes, terminationGracePeriodSeconds: 5 }));
  await world.simulation.run(2000);
  await attach();
  await world.until('first', (pod) => pod.status?.phase === 'Running');
  await world.call(world.client.delete(pods, { namespace: 'default', name: 'first' }, { gracePeriodSeconds: 0 }));
  await world.create(pods, user('second', 'ledger'));
  let together = false;
  for (let i = 0; i < 80; i++) {
    await world.simulation.run(100);
    const [before, after] = await Promise.all(['first', 'second'].map((name) => containersOf(node, name)));
    together ||= before?.some(({ state }) => state === 'running') === true && (after?.length ?? 0) > 0;
  }
  expect(together).toBe(false);
  expect((await world.pod('second')).status?.phase).toBe('Running');
});

test('reports why a volume cannot be mounted', async () => {
  const { world } = await sharedWorld();
  await bind(world, 'elsewhere', disk('x', 'ebs.csi.aws.com'));
  await bind(world, 'gone', {
    local: { path: '/mnt/gone' },
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] }] },
    },
  });
  await bind(world, 'shared', { nfs: { server: 'nfs', path: '/' } });
  for (const name of ['elsewhere', 'gone', 'shared']) await world.create(pods, user(`on-${name}`, name));
  await world.create(pods, user('on-nothing', 'nothing'));
  await world.simulation.run(5000);
  const eventsOf = async (name: string) => (await world.events(`on-${name}`)).join('\n');
  expect(await eventsOf('elsewhere')).toContain(
    'driver name ebs.csi.aws.com not found in the list of registered CSI drivers',
  );
  expect(await eventsOf('gone')).toContain(
    'FailedMount MountVolume.NewMounter initialization failed for volume "pv-gone" : path "/mnt/gone" does not exist',
  );
  expect(await eventsOf('shared')).toContain('no volume plugin matched');
  expect(await eventsOf('nothing')).toContain('persistentvolumeclaims "nothing" not found');
});

test.each([
  ['csi', { csi: { ...disk('csi').csi, readOnly: true } }],
  ['options', { ...disk('options'), mountOptions: ['ro'] }],
])('a PersistentVolume that is read-only by its %s is mounted so', async (name, source) => {
  const { world, node } = await sharedWorld();
  await bind(world, name, source);
  const status = { volumesAttached: [{ name: `kubernetes.io/csi/disk.csi.drydock.dev^${name}`, devicePath: '' }] };
  const options = { subresource: 'status' };
  await world.call(world.client.patch(nodes, { name: 'node-1' }, 'application/merge-patch+json', { status }, options));
  const createContainer = vi.spyOn(node.hollow.runtime, 'createContainer');
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: name } }];
  await world.create(
    pods,
    boundPod(name, { image: 'nginx', volumeMounts: [{ name: 'v', mountPath: '/v' }] }, { volumes }),
  );
  await world.until(name, ({ status }) => status?.phase === 'Running');
  expect(createContainer.mock.lastCall?.[1].mounts[0]).toMatchObject({ containerPath: '/v', readonly: true });
  createContainer.mockRestore();
});
