import { expect, test } from 'vitest';
import { nodes } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

test('the TTL annotation grows with the node count, with hysteresis', async () => {
  const cluster = new ControllerCluster({ controllers: ['ttl-controller'], pods: false });
  const add = (i: number) => cluster.do(cluster.client.create(nodes, { metadata: { name: `n${i}` }, spec: {} }));
  const ttlOf = async (name: string) =>
    (await cluster.get(nodes, name)).metadata.annotations?.['node.alpha.kubernetes.io/ttl'];
  for (let i = 0; i < 100; i++) await add(i);
  await cluster.run(1000);
  expect(await ttlOf('n99')).toBe('0');
  await add(100);
  await cluster.run(1000);
  expect(await ttlOf('n100')).toBe('15');
  expect(await ttlOf('n0')).toBe('0');
  await cluster.change(nodes, 'n0', ({ metadata }) => {
    metadata.labels = { a: 'b' };
  });
  await cluster.run(1000);
  expect(await ttlOf('n0')).toBe('15');
  // The TTL drops at a lower threshold; otherwise one flapping node would cause updates to every node.
  for (const i of [100, 99]) await cluster.do(cluster.client.delete(nodes, { name: `n${i}` }));
  await add(99);
  await cluster.run(1000);
  expect(await ttlOf('n99')).toBe('15');
});
