import { expect, test } from 'vitest';
import { customResourceDefinitions, type Resource, secrets, storageVersionMigrations } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const schema = { openAPIV3Schema: { type: 'object' } };
const versions = (storage: string, ...others: string[]) =>
  [storage, ...others].map((name) => ({ name, served: true, storage: name === storage, schema }));
const boats: Resource = { group: 'example.com', version: 'v1', resource: 'boats', kind: 'Boat', namespaced: true };
const definition = { name: 'boats.example.com' };

async function setUp() {
  const cluster = await ControllerCluster.served({ controllers: ['storage-version-migrator-controller'], pods: false });
  const { client } = cluster;
  const migrate = (group: string, resource: string) =>
    cluster.do(
      client.create(storageVersionMigrations, {
        metadata: { name: resource },
        spec: { resource: { group, resource } },
      }),
    );
  return {
    cluster,
    client,
    migrate,
    conditions: async (name: string) =>
      (await cluster.get(storageVersionMigrations, name)).status?.conditions?.map(({ type, status, message }) =>
        `${type}=${status} ${message}`.trim(),
      ),
    setVersions: (...names: [string, ...string[]]) =>
      cluster.do(
        client.patch(customResourceDefinitions, definition, 'application/merge-patch+json', {
          spec: { versions: versions(...names) },
        }),
      ),
    async define(count: number) {
      const spec = {
        group: boats.group,
        scope: 'Namespaced',
        names: { plural: 'boats', kind: 'Boat' },
        versions: versions('v1', 'v2'),
      };
      await cluster.do(client.create(customResourceDefinitions, { metadata: definition, spec }));
      await cluster.run(1000);
      for (let i = 0; i < count; i++)
        await cluster.do(client.create(boats, { metadata: { name: `b${i}`, namespace: 'default' } }));
    },
    revisions: async (of: Resource) =>
      (await cluster.do(client.list(of))).items.map(({ metadata }) => Number(metadata.resourceVersion)),
  };
}

test('migrates custom resources page by page across a controller crash, so the old version can be removed', async () => {
  const { cluster, migrate, conditions, define, setVersions, revisions } = await setUp();
  await define(520);
  await setVersions('v2', 'v1');
  await expect(setVersions('v2')).rejects.toThrow('must remain in spec.versions until a storage migration');
  const newest = Math.max(...(await revisions(boats)));
  await migrate('example.com', 'boats');
  await cluster.run(300);
  expect(await conditions('boats')).toEqual(['Running=True']);
  cluster.simulation.kill('kube-controller-manager-1');
  cluster.startManager('kube-controller-manager-2');
  await cluster.run(40_000);
  expect(await conditions('boats')).toEqual(['Running=False', 'Succeeded=True']);
  expect(Math.min(...(await revisions(boats)))).toBeGreaterThan(newest);
  expect((await cluster.get(customResourceDefinitions, definition.name)).status?.storedVersions).toEqual(['v2']);
  await setVersions('v2');
  await cluster.run(1000);
  expect(await revisions({ ...boats, version: 'v2' })).toHaveLength(520);
});

test('does not rewrite objects that are already in the storage version', async () => {
  const { cluster, client, migrate, conditions, revisions } = await setUp();
  await cluster.do(client.create(secrets, { metadata: { name: 'key', namespace: 'default' } }));
  const before = await revisions(secrets);
  await migrate('', 'secrets');
  await cluster.run(2000);
  expect(await conditions('secrets')).toEqual(['Running=False', 'Succeeded=True']);
  expect(await revisions(secrets)).toEqual(before);
});

test('waits for a missing resource, and fails if it never appears or is not writable', async () => {
  const { cluster, migrate, conditions, define } = await setUp();
  for (const resource of ['boats', 'ships']) await migrate('example.com', resource);
  await migrate('', 'componentstatuses');
  await cluster.run(20_000);
  await define(1);
  await cluster.run(500);
  expect(await conditions('boats')).toContain('Succeeded=True');
  await cluster.run(60_000);
  expect(await conditions('ships')).toEqual(['Failed=True resource "ships.example.com" does not exist in discovery']);
  expect((await conditions('componentstatuses'))?.[0]).toMatch(/^Failed=True .*does not support/);
});

test('spec.resource is required and immutable, and a terminal condition is final', async () => {
  const { cluster, client, migrate } = await setUp();
  const nameless = { metadata: { name: 'a' }, spec: { resource: { group: '', resource: '' } } };
  await expect(cluster.do(client.create(storageVersionMigrations, nameless))).rejects.toThrow(
    'spec.resource.resource: Required value: resource is required',
  );
  await migrate('', 'secrets');
  await cluster.run(2000);
  const done = await cluster.get(storageVersionMigrations, 'secrets');
  await expect(
    cluster.do(
      client.update(storageVersionMigrations, { ...done, spec: { resource: { group: '', resource: 'pods' } } }),
    ),
  ).rejects.toThrow('resource: Invalid value: "pods": field is immutable');
  await expect(
    cluster.do(client.updateStatus(storageVersionMigrations, { ...done, status: { ...done.status, conditions: [] } })),
  ).rejects.toThrow('Success condition cannot be set to false once it is true');
});
