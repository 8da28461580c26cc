import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { configMaps, roleBindings } from '../../kubernetes/client/index.ts';
import { TestCluster } from '../../kubernetes/client/testing/test-cluster.ts';
import { clusterInfoKey } from '../kubeadm-files/cluster-info.ts';
import { publishClusterInfo } from './cluster-info.ts';

function start() {
  const cluster = new TestCluster();
  const { client, env } = cluster.process('kubeadm');
  const run = <T>(work: Promise<T>) => cluster.simulation.finish(work);
  const kubeconfig = async () => (await run(client.get(configMaps, clusterInfoKey))).data?.['kubeconfig'] ?? '';
  return {
    client,
    run,
    kubeconfig,
    sync: (ca: string) => run(publishClusterInfo(client, env.clock, ca, new AbortController().signal)),
  };
}

test('it is readable by anyone, and follows a new CA', async () => {
  const { client, run, kubeconfig, sync } = start();
  await sync('first');
  await sync('second');
  expect(parse(await kubeconfig()).clusters).toEqual([
    { name: '', cluster: { server: 'https://172.18.0.1:6443', 'certificate-authority-data': btoa('second') } },
  ]);
  const { items } = await run(client.list(roleBindings, 'kube-public'));
  expect(items.flatMap(({ subjects }) => subjects?.map(({ name }) => name))).toEqual(['system:anonymous']);
});

test('a deletion persists', async () => {
  const { client, run, kubeconfig, sync } = start();
  await sync('ca');
  await run(client.delete(configMaps, clusterInfoKey));
  await sync('ca');
  await expect(kubeconfig()).rejects.toThrow('not found');
});

test('so does the removal of anonymous access', async () => {
  const { client, run, sync } = start();
  await sync('ca');
  await run(client.delete(roleBindings, { namespace: 'kube-public', name: 'kubeadm:bootstrap-signer-clusterinfo' }));
  await sync('ca');
  expect((await run(client.list(roleBindings, 'kube-public'))).items).toEqual([]);
});

test("a user's own ConfigMap of that name is neither changed nor made public", async () => {
  const { client, run, kubeconfig, sync } = start();
  const own = 'certificate-authority-data: b3du';
  await run(client.create(configMaps, { metadata: clusterInfoKey, data: { kubeconfig: own } }));
  await sync('ca');
  expect(await kubeconfig()).toBe(own);
  expect((await run(client.list(roleBindings, 'kube-public'))).items).toEqual([]);
});
