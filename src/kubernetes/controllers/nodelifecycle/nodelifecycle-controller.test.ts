import { expect, test } from 'vitest';
import { nodes } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

test('a node that never posted a status is untainted until its startup grace period ends', async () => {
  const cluster = await ControllerCluster.served({ controllers: ['node-lifecycle-controller'], pods: false });
  await cluster.run(5000);
  await cluster.do(cluster.client.create(nodes, { metadata: { name: 'drawn' }, spec: {} }));
  const taints = async () => (await cluster.get(nodes, 'drawn')).spec?.taints?.map(({ key, effect }) => [key, effect]);
  await cluster.run(7000);
  expect(await taints()).toBeUndefined();
  await cluster.run(70_000);
  expect(await taints()).toContainEqual(['node.kubernetes.io/unreachable', 'NoSchedule']);
});
