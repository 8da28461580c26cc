import { expect, test } from 'vitest';
import type { PersistentVolumeClaim } from '../../api/generated/types.ts';
import {
  events,
  localPathProvisioner,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  storageClasses,
  volumeAnnotations,
} from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const controllers = [
  'local-path-controller',
  'persistentvolume-binder-controller',
  'persistentvolumeclaim-protection-controller',
  'persistentvolume-protection-controller',
  'serviceaccount-controller',
];

/** A cluster with a PVC for which the scheduler has selected the node `node`. */
async function start(spec: Partial<PersistentVolumeClaim['spec']> = {}, node = 'node01', reclaimPolicy = 'Delete') {
  const cluster = await ControllerCluster.served({ pods: false, controllers });
  const { client } = cluster;
  await cluster.do(client.create(nodes, { metadata: { name: 'node01' }, spec: {} }));
  const storageClass = { provisioner: localPathProvisioner, volumeBindingMode: 'WaitForFirstConsumer', reclaimPolicy };
  await cluster.do(client.create(storageClasses, { metadata: { name: 'local' }, ...storageClass }));
  await cluster.run(2000);
  const { metadata } = await cluster.do(
    client.create(persistentVolumeClaims, {
      metadata: { name: 'data', namespace: 'default', annotations: { [volumeAnnotations.selectedNode]: node } },
      spec: {
        storageClassName: 'local',
        accessModes: ['ReadWriteOnce'],
        resources: { requests: { storage: '1Gi' } },
        ...spec,
      },
    }),
  );
  await cluster.run(2000);
  return {
    cluster,
    path: `/opt/local-path-provisioner/pvc-${metadata.uid}_default_data`,
    commands: async () => (await cluster.list(pods)).map(({ spec }) => spec.containers[0]?.command?.join(' ')),
    warnings: async () =>
      (await cluster.list(events)).flatMap(({ type, message }) => (type === 'Warning' ? message : [])),
    async endHelper(phase: string) {
      const [pod] = await cluster.list(pods);
      await cluster.do(client.updateStatus(pods, { ...pod!, status: { phase } }));
      await cluster.run(2000);
    },
    async deleteClaim() {
      await cluster.do(client.delete(persistentVolumeClaims, metadata));
      await cluster.run(3000);
    },
  };
}

test('a PV is bound to its node, and exists only while its directory does', async () => {
  const { cluster, path, commands, endHelper, deleteClaim } = await start();
  expect(await commands()).toEqual([`mkdir -m 0777 -p ${path}`]);
  expect(await cluster.list(persistentVolumes)).toEqual([]);
  await endHelper('Succeeded');
  const matchExpressions = [{ key: 'kubernetes.io/hostname', values: ['node01'] }];
  expect(await cluster.list(persistentVolumes)).toMatchObject([
    {
      spec: { hostPath: { path }, nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } },
      status: { phase: 'Bound' },
    },
  ]);
  expect(await commands()).toEqual([]);

  await deleteClaim();
  expect(await commands()).toEqual([`rm -rf ${path}`]);
  expect(await cluster.list(persistentVolumes)).toHaveLength(1);
  await endHelper('Succeeded');
  expect([await cluster.list(persistentVolumes), await commands(), cluster.errors]).toEqual([[], [], []]);
});

test('Retain keeps the directory', async () => {
  const { cluster, commands, endHelper, deleteClaim } = await start({}, 'node01', 'Retain');
  await endHelper('Succeeded');
  await deleteClaim();
  expect(await cluster.list(persistentVolumes)).toMatchObject([{ status: { phase: 'Released' } }]);
  expect(await commands()).toEqual([]);
});

test('a failed helper pod is reported and replaced, and is deleted with its PVC', async () => {
  const { cluster, warnings, endHelper, deleteClaim } = await start();
  await endHelper('Failed');
  expect(await warnings()).toEqual([expect.stringContaining('failed to create volume')]);
  await cluster.run(20_000);
  expect(await cluster.list(pods)).toMatchObject([{ status: { phase: 'Pending' } }]);
  await deleteClaim();
  expect(await cluster.list(pods)).toMatchObject([{ metadata: { deletionTimestamp: expect.any(String) } }]);
});

test.each([
  [{ accessModes: ['ReadWriteMany'] }, 'NodePath only supports ReadWriteOnce'],
  [{ volumeMode: 'Block' }, 'does not support block volume provisioning'],
  [{ selector: { matchLabels: { a: 'b' } } }, 'Selector is not supported'],
])('refuses %j', async (spec, message) => {
  const { commands, warnings } = await start(spec);
  expect(await warnings()).toEqual([expect.stringContaining(message)]);
  expect(await commands()).toEqual([]);
});

test('a PVC whose selected node is gone is returned to the scheduler', async () => {
  const { cluster } = await start({}, 'gone');
  const { metadata } = await cluster.get(persistentVolumeClaims, 'data');
  expect(metadata.annotations).not.toHaveProperty([volumeAnnotations.selectedNode]);
});
