import { expect, test } from 'vitest';
import { nodes, pods } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

test('terminating pods on an out-of-service node are marked Failed without their kubelet', async () => {
  const cluster = new ControllerCluster({ controllers: ['pod-garbage-collector-controller'], pods: false });
  const taints = [{ key: 'node.kubernetes.io/out-of-service', value: 'nodeshutdown', effect: 'NoExecute' }];
  const node = async (name: string, status: string, spec = {}) => {
    const created = await cluster.do(cluster.client.create(nodes, { metadata: { name }, spec }));
    const conditions = [{ type: 'Ready', status }];
    await cluster.do(cluster.client.updateStatus(nodes, { ...created, status: { conditions } }));
  };
  await node('dead', 'Unknown', { taints });
  await node('silent', 'Unknown');
  await node('back', 'True', { taints });
  for (const nodeName of ['dead', 'silent', 'back'])
    for (const name of [`${nodeName}-leaving`, `${nodeName}-staying`]) {
      // The finalizer keeps the pod visible after deletion.
      const metadata = { name, namespace: 'default', finalizers: ['example.com/hold'] };
      await cluster.do(cluster.client.create(pods, { metadata, spec: { nodeName, containers: [] } }));
      if (name.endsWith('leaving')) await cluster.do(cluster.client.delete(pods, metadata));
    }
  await cluster.run(45_000);
  const ended = (await cluster.list(pods)).filter(({ status }) => status?.phase === 'Failed');
  expect(ended.map(({ metadata }) => metadata.name)).toEqual(['dead-leaving']);
  expect(cluster.errors).toEqual([]);
});
