import { describe, expect, test, vi } from 'vitest';
import { sleep } from '../../../base/env/clock.ts';
import {
  configMaps,
  customResourceDefinitions,
  events,
  type KubernetesObject,
  namespaces,
  type Resource,
  RestClient,
} from '../../client/index.ts';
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

describe('a kind that has just been defined', () => {
  const widgets: Resource = {
    group: 'example.com',
    version: 'v1',
    resource: 'widgets',
    kind: 'Widget',
    namespaced: true,
  };
  const name = 'widgets.example.com';
  const momentMs = 300;

  async function start() {
    const cluster = await ControllerCluster.served({ controllers: ['garbage-collector-controller'], pods: false });
    await cluster.run(5000);
    const { client } = cluster;
    const spec = {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
    };
    const define = async () => {
      await cluster.do(client.create(customResourceDefinitions, { metadata: { name }, spec }));
      await cluster.run(20);
    };
    const create = (of: Resource, named: string, owner?: KubernetesObject) => {
      const { apiVersion = '', kind = '', metadata } = owner ?? {};
      const ownerReferences = metadata && [{ apiVersion, kind, name: metadata.name, uid: metadata.uid ?? '' }];
      return cluster.do(client.create(of, { metadata: { name: named, namespace: 'default', ownerReferences } }));
    };
    const remove = (of: Resource, named: string, propagationPolicy = 'Background') =>
      cluster.do(client.delete(of, { namespace: 'default', name: named }, { propagationPolicy }));
    const namesSoon = async (of: Resource, milliseconds = momentMs) => {
      await cluster.run(milliseconds);
      return (await cluster.list(of, 'default')).map(({ metadata }) => metadata.name);
    };
    return { cluster, define, create, remove, namesSoon };
  }

  test('is collected at once, as an owner and as a dependent', async () => {
    const { define, create, remove, namesSoon } = await start();
    await define();
    await create(configMaps, 'child', await create(widgets, 'parent', await create(configMaps, 'root')));
    await remove(configMaps, 'root');
    expect(await namesSoon(configMaps)).toEqual([]);
    expect(await namesSoon(widgets, 0)).toEqual([]);
  });

  test('is orphaned, even if the owner is deleted before the kind is watched', async () => {
    const { cluster, define, create, remove, namesSoon } = await start();
    const owner = await create(configMaps, 'owner');
    const { list } = RestClient.prototype;
    vi.spyOn(RestClient.prototype, 'list').mockImplementationOnce(async function (this: RestClient, ...request) {
      await sleep(cluster.simulation, momentMs);
      return list.apply(this, request);
    });
    await define();
    await create(widgets, 'child', owner);
    await remove(configMaps, 'owner', 'Orphan');
    await cluster.run(momentMs);
    expect(await namesSoon(configMaps)).toEqual([]);
    expect(await namesSoon(widgets)).toEqual(['child']);
  });

  test('ends the backoff of objects that named it as their owner', async () => {
    const { define, create, namesSoon } = await start();
    await create(configMaps, 'child', {
      apiVersion: 'example.com/v1',
      kind: 'Widget',
      metadata: { name: 'a', uid: 'a' },
    });
    expect(await namesSoon(configMaps, 200_000)).toEqual(['child']);
    await define();
    expect(await namesSoon(configMaps)).toEqual([]);
  });

  test('takes its dependents along when it is deleted, and can be defined again', async () => {
    const { cluster, define, create, namesSoon } = await start();
    for (const child of ['first', 'second']) {
      await define();
      await create(configMaps, child, await create(widgets, 'parent'));
      expect(await namesSoon(configMaps)).toEqual([child]);
      await cluster.do(cluster.client.delete(customResourceDefinitions, { name }));
      expect(await namesSoon(configMaps)).toEqual([]);
    }
  });

  test('keeps its dependents when it is only no longer served', async () => {
    const { cluster, define, create, namesSoon } = await start();
    await define();
    await create(configMaps, 'child', await create(widgets, 'parent'));
    await cluster.run(momentMs);
    await cluster.change(customResourceDefinitions, name, ({ spec }) => {
      spec.versions[0]!.served = false;
    });
    expect(await namesSoon(configMaps, 60_000)).toEqual(['child']);
  });
});
