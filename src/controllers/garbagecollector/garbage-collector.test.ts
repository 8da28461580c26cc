import { expect, test } from 'vitest';
import { configMaps, events, namespaces } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

test('an object with a cross-namespace owner reference is deleted, with an Event giving the reason', async () => {
  const cluster = await ControllerCluster.served({ controllers: ['garbage-collector-controller'], pods: false });
  await cluster.run(5000);
  await cluster.do(cluster.client.create(namespaces, { metadata: { name: 'shop' }, spec: {} }));
  const make = (name: string, namespace: string, ownerReferences = [] as object[]) =>
    cluster.do(
      cluster.client.create(configMaps, { metadata: { name, namespace, ownerReferences: ownerReferences as [] } }),
    );
  const { metadata } = await make('owner', 'shop');
  const reference = { apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: metadata.uid };
  await make('stray', 'default', [reference]);
  await make('child', 'shop', [reference]);
  await cluster.run(10_000);
  expect((await cluster.list(configMaps)).map((each) => each.metadata.name).sort()).toEqual(['child', 'owner']);
  expect((await cluster.list(events)).map(({ type, reason, message }) => [type, reason, message])).toEqual([
    [
      'Warning',
      'OwnerRefInvalidNamespace',
      `ownerRef [v1/ConfigMap, namespace: default, name: owner, uid: ${metadata.uid}] does not exist in namespace "default"`,
    ],
  ]);
  expect(cluster.errors).toEqual([]);
});
