import { describe, expect, test } from 'vitest';
import type { Pod, ResourceClaimTemplate, ResourceV1ResourceClaim } from '../../api/generated/types.ts';
import { type Draft, events, pods, resourceClaims, resourceClaimTemplates } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const start = () =>
  ControllerCluster.served({ controllers: ['serviceaccount-controller', 'resourceclaim-controller'], pods: false });

const spec = { devices: { requests: [{ name: 'gpu', exactly: { deviceClassName: 'gpu.example.com' } }] } };
const template = {
  metadata: { name: 'one-gpu', namespace: 'default' },
  spec: { metadata: { labels: { team: 'a' }, annotations: { note: 'b' } }, spec },
} as unknown as Draft<ResourceClaimTemplate>;
const user = (resourceClaims: Pod['spec']['resourceClaims'], more: Partial<Pod['spec']> = {}): Draft<Pod> => ({
  metadata: { name: 'user', namespace: 'default' },
  spec: { containers: [{ name: 'c', image: 'x' }], resourceClaims, ...more },
});
const fromTemplate = user([{ name: 'gpu', resourceClaimTemplateName: 'one-gpu' }]);
const at = { name: 'user', namespace: 'default' };
const finalizers = ['resource.kubernetes.io/delete-protection'];

/** Gives a claim a device and reserves it for the pod, as the scheduler does. */
async function allocate(cluster: ControllerCluster, name: string, consumers: readonly Pod[]) {
  const { client } = cluster;
  const claim = await cluster.get(resourceClaims, name);
  const retained = await cluster.do(
    client.update(resourceClaims, { ...claim, metadata: { ...claim.metadata, finalizers } }),
  );
  const results = [{ request: 'gpu', driver: 'gpu.example.com', pool: 'n', device: 'gpu-0' }];
  const reservedFor = consumers.map(({ metadata: { name: pod, uid = '' } }) => ({ resource: 'pods', name: pod, uid }));
  const status = { allocation: { devices: { results } }, reservedFor };
  return cluster.do(client.updateStatus(resourceClaims, { ...retained, status }));
}
const end = (cluster: ControllerCluster, pod: Pod) =>
  cluster.do(
    cluster.client.patch(
      pods,
      pod.metadata,
      'application/merge-patch+json',
      { status: { phase: 'Succeeded' } },
      { subresource: 'status' },
    ),
  );

describe('a pod that references a ResourceClaimTemplate', () => {
  test('gets its own claim, recorded in its status, and a new one if that is deleted', async () => {
    const cluster = await start();
    const { client } = cluster;
    await cluster.do(client.create(resourceClaimTemplates, template));
    await cluster.run(1000);
    const pod = await cluster.do(client.create(pods, fromTemplate));
    await cluster.run(2000);
    const [claim, ...others] = await cluster.list(resourceClaims);
    expect(others).toEqual([]);
    const { name, labels, annotations, ownerReferences } = claim?.metadata ?? {};
    expect({ name, labels, annotations, ownerReferences, spec: claim?.spec }).toEqual({
      name: expect.stringMatching(/^user-gpu-.{5}$/),
      labels: { team: 'a' },
      annotations: { note: 'b', 'resource.kubernetes.io/pod-claim-name': 'gpu' },
      ownerReferences: [
        {
          apiVersion: 'v1',
          kind: 'Pod',
          name: 'user',
          uid: pod.metadata.uid,
          controller: true,
          blockOwnerDeletion: true,
        },
      ],
      spec: {
        devices: {
          requests: [
            { name: 'gpu', exactly: { deviceClassName: 'gpu.example.com', allocationMode: 'ExactCount', count: 1 } },
          ],
        },
      },
    });
    const claimStatuses = async () => (await cluster.get(pods, 'user')).status?.resourceClaimStatuses;
    expect(await claimStatuses()).toEqual([{ name: 'gpu', resourceClaimName: name }]);
    await cluster.do(client.delete(resourceClaims, { namespace: 'default', name: name ?? '' }));
    await cluster.run(2000);
    const [second] = await cluster.list(resourceClaims);
    expect(second?.metadata.name).not.toBe(name);
    expect(await claimStatuses()).toEqual([{ name: 'gpu', resourceClaimName: second?.metadata.name }]);
    expect(cluster.errors).toEqual([]);
  });

  test('gets an Event while the template is missing, and a claim once it exists', async () => {
    const cluster = await start();
    await cluster.run(1000);
    await cluster.do(cluster.client.create(pods, fromTemplate));
    await cluster.run(3000);
    const message =
      'PodResourceClaim gpu: resource claim template "one-gpu": resourceclaimtemplate.resource.k8s.io "one-gpu" not found';
    const recorded = (await cluster.list(events)).filter(({ reason }) => reason === 'FailedResourceClaimCreation');
    expect(new Set(recorded.map((event) => event.message))).toEqual(new Set([message]));
    await cluster.do(cluster.client.create(resourceClaimTemplates, template));
    await cluster.run(2000);
    expect(await cluster.list(resourceClaims)).toHaveLength(1);
  });

  test('has its claim deallocated and deleted when it finishes', async () => {
    const cluster = await start();
    await cluster.do(cluster.client.create(resourceClaimTemplates, template));
    await cluster.run(1000);
    const pod = await cluster.do(cluster.client.create(pods, fromTemplate));
    await cluster.run(2000);
    const [claim] = await cluster.list(resourceClaims);
    await allocate(cluster, claim?.metadata.name ?? '', [pod]);
    await cluster.run(2000);
    expect((await cluster.list(resourceClaims))[0]?.status?.reservedFor).toHaveLength(1);
    await end(cluster, pod);
    await cluster.run(3000);
    expect(await cluster.list(resourceClaims)).toEqual([]);
    expect(cluster.errors).toEqual([]);
  });
});

describe('a user-created ResourceClaim', () => {
  const shared: Draft<ResourceV1ResourceClaim> = { metadata: { name: 'shared', namespace: 'default' }, spec };
  const entry = [{ name: 'gpu', resourceClaimName: 'shared' }];

  test('is deallocated, but not deleted, when its last pod is gone', async () => {
    const cluster = await start();
    const { client } = cluster;
    await cluster.do(client.create(resourceClaims, shared));
    await cluster.run(1000);
    const first = await cluster.do(client.create(pods, user(entry)));
    const second = await cluster.do(client.create(pods, { ...user(entry), metadata: { ...at, name: 'other' } }));
    await allocate(cluster, 'shared', [first, second]);
    await end(cluster, first);
    await cluster.run(2000);
    const half = await cluster.get(resourceClaims, 'shared');
    expect(half.status?.reservedFor?.map(({ name }) => name)).toEqual(['other']);
    expect(half.status?.allocation).toBeDefined();
    await cluster.do(client.delete(pods, second.metadata, { gracePeriodSeconds: 0 }));
    await cluster.run(2000);
    const free = await cluster.get(resourceClaims, 'shared');
    expect([free.status ?? {}, free.metadata.finalizers ?? []]).toEqual([{}, []]);
    expect(cluster.errors).toEqual([]);
  });

  test('finishes deleting only when no pod uses it', async () => {
    const cluster = await start();
    const { client } = cluster;
    await cluster.do(client.create(resourceClaims, shared));
    await cluster.run(1000);
    const pod = await cluster.do(client.create(pods, user(entry)));
    await allocate(cluster, 'shared', [pod]);
    await cluster.do(client.delete(resourceClaims, { namespace: 'default', name: 'shared' }));
    await cluster.run(2000);
    expect(await cluster.list(resourceClaims)).toHaveLength(1);
    await cluster.do(client.delete(pods, pod.metadata, { gracePeriodSeconds: 0 }));
    await cluster.run(2000);
    expect(await cluster.list(resourceClaims)).toEqual([]);
  });

  test('is reserved for a pod that sets nodeName directly', async () => {
    const cluster = await start();
    const { client } = cluster;
    await cluster.do(client.create(resourceClaims, shared));
    await cluster.run(1000);
    await allocate(cluster, 'shared', []);
    const pod = await cluster.do(client.create(pods, user(entry, { nodeName: 'n' })));
    await cluster.run(2000);
    const { status } = await cluster.get(resourceClaims, 'shared');
    expect(status?.reservedFor).toEqual([{ resource: 'pods', name: 'user', uid: pod.metadata.uid }]);
    expect(cluster.errors).toEqual([]);
  });
});
