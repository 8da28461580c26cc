import { expect, test } from 'vitest';
import type { DeviceTaint, Pod, ResourceSlice, ResourceV1ResourceClaim } from '../../api/generated/types.ts';
import { type Draft, events, pods, resourceClaims, resourceSlices } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const driver = 'gpu.example.com';

test('a NoExecute device taint evicts pods immediately or when their tolerations expire', async () => {
  const cluster = await ControllerCluster.served({
    controllers: ['serviceaccount-controller', 'device-taint-eviction-controller'],
    pods: false,
  });
  const { client } = cluster;
  await cluster.run(1000);
  const slice: Draft<ResourceSlice> = {
    metadata: { name: 's' },
    spec: {
      driver,
      nodeName: 'n',
      pool: { name: 'n', generation: 1, resourceSliceCount: 1 },
      devices: ['gpu-0', 'gpu-1', 'gpu-2'].map((name) => ({ name })),
    },
  };
  await cluster.do(client.create(resourceSlices, slice));
  const use = async (name: string, device: string, tolerationSeconds?: number) => {
    const requests = [{ name: 'r', exactly: { deviceClassName: 'gpu' } }];
    const draft: Draft<ResourceV1ResourceClaim> = {
      metadata: { name, namespace: 'default' },
      spec: { devices: { requests } },
    };
    const claim = await cluster.do(client.create(resourceClaims, draft));
    const user: Draft<Pod> = {
      metadata: { name, namespace: 'default' },
      spec: {
        nodeName: 'n',
        containers: [{ name: 'c', image: 'x' }],
        resourceClaims: [{ name: 'r', resourceClaimName: name }],
      },
    };
    const { metadata } = await cluster.do(client.create(pods, user));
    const tolerations = tolerationSeconds ? [{ key: 'hot', operator: 'Exists', tolerationSeconds }] : [];
    const results = [{ request: 'r', driver, pool: 'n', device, tolerations }];
    const reservedFor = [{ resource: 'pods', name, uid: metadata.uid ?? '' }];
    const status = { allocation: { devices: { results } }, reservedFor };
    await cluster.do(client.updateStatus(resourceClaims, { ...claim, status }));
  };
  await use('quick', 'gpu-0');
  await use('slow', 'gpu-1', 30);
  await use('cool', 'gpu-2');
  const leaving = async () =>
    (await cluster.list(pods)).filter((pod) => pod.metadata.deletionTimestamp).map((pod) => pod.metadata.name);
  await cluster.run(2000);
  expect(await leaving()).toEqual([]);
  const hot: DeviceTaint = { key: 'hot', effect: 'NoExecute' };
  await cluster.change(resourceSlices, 's', ({ spec }) => {
    for (const device of spec.devices?.slice(0, 2) ?? []) device.taints = [hot];
  });
  await cluster.run(2000);
  expect(await leaving()).toEqual(['quick']);
  const { status } = await cluster.get(pods, 'quick');
  expect(status?.conditions?.find(({ type }) => type === 'DisruptionTarget')?.reason).toBe(
    'DeletionByDeviceTaintManager',
  );
  await cluster.run(30_000);
  expect(await leaving()).toEqual(['quick', 'slow']);
  const recorded = (await cluster.list(events)).map((event) => `${event.involvedObject.name}: ${event.message}`);
  expect(recorded.filter((text) => text.includes('deletion')).sort()).toEqual([
    'quick: Marking for deletion',
    'slow: Marking for deletion',
  ]);
  expect(cluster.errors).toEqual([]);
});
