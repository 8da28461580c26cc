import { expect, test } from 'vitest';
import type { Pod } from '../../api/generated/types.ts';
import { pods, resourceClaims } from '../../client/resources.ts';
import { boundPod, NodeWorld } from '../testing/node-world.ts';

const spec = { devices: { requests: [{ name: 'gpu', exactly: { deviceClassName: 'gpu.example.com' } }] } };
const uses = { resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] };

/** A claim that has a device, reserved for the pod. */
async function allocate(world: NodeWorld, { metadata: { name, uid } }: Pod): Promise<void> {
  const claim = await world.create(resourceClaims, { metadata: { name: 'gpu', namespace: 'default' }, spec });
  const results = [{ request: 'gpu', driver: 'gpu.example.com', pool: 'node-1', device: 'gpu-0' }];
  const status = { allocation: { devices: { results } }, reservedFor: [{ resource: 'pods', name, uid: uid ?? '' }] };
  await world.call(world.client.updateStatus(resourceClaims, { ...claim, status }));
}

test('a hollow node provides any allocated device once the claim is reserved for the pod', async () => {
  const world = await NodeWorld.start();
  await world.node('node-1');
  const pod = await world.create<Pod>(pods, boundPod('user', { command: ['sleep', '600'] }, uses));
  await world.simulation.run(3000);
  expect(await world.events('user')).toContain(
    'FailedPrepareDynamicResources Failed to prepare dynamic resources: prepare dynamic resources: fetch ResourceClaim gpu: resourceclaims.resource.k8s.io "gpu" not found',
  );
  await allocate(world, pod);
  const running = await world.until('user', ({ status }) => status?.containerStatuses?.[0]?.ready === true);
  expect(running.status?.phase).toBe('Running');
});

test('a pod waits, with an Event, if the node has no driver for its device', async () => {
  const world = await NodeWorld.start();
  const { hollow } = await world.node('node-2');
  const os = new Proxy(hollow.os, {
    get: (target, name) => (name === 'hasDeviceDriver' ? undefined : Reflect.get(target, name, target)),
  });
  await world.node('node-1', { kubelet: { os } });
  const pod = await world.create<Pod>(pods, boundPod('user', { command: ['sleep', '600'] }, uses));
  await allocate(world, pod);
  await world.simulation.run(15_000);
  expect(await world.events('user')).toContain(
    'FailedPrepareDynamicResources Failed to prepare dynamic resources: prepare dynamic resources: DRA driver gpu.example.com is not registered',
  );
  const { status } = await world.pod('user');
  expect(status?.containerStatuses?.[0]?.state?.waiting?.reason).toBe('ContainerCreating');
});
