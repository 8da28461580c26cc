import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../../test/integration/support/index.ts';
import { etcdApi } from '../../../cluster/etcd-api.ts';
import { mustDecodeEntry } from './decode.ts';

let c: AddonCluster;
let replicas = 1;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 1, nodes: 'hollow' });
  await c.ok('kubectl create deployment web --image=nginx && kubectl rollout status deployment web');
});
afterAll(() => c.stop());

const expectWorking = () =>
  c.ok(
    `kubectl scale deployment web --replicas=${++replicas} && kubectl rollout status deployment web --timeout=120s && kubectl get all`,
  );
const web = '/registry/deployments/default/web';

async function restartApiServer() {
  c.cluster.faults.kill('kube-apiserver-1');
  c.cluster.faults.start('kube-apiserver-1');
  await c.sleep(10_000);
}

test('everything that the API server writes is decoded unchanged', async () => {
  await c.ok('kubectl expose deployment web --port=80 --type=NodePort && kubectl create job once --image=busybox');
  const { kvs = [] } = await c.run(etcdApi(c.cluster, 'etcd-1').range({ key: '/registry/', rangeEnd: '/registry0' }));
  expect(kvs.length).toBeGreaterThan(100);
  for (const { key, value = '' } of kvs) expect(mustDecodeEntry({ key, value, modRevision: 1 }).value).toBe(value);
});

test('values that are not objects are skipped, also at startup', async () => {
  const values = ['garbage', '', 'null', '{}', '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"x4"}'];
  for (const prefix of ['pods/default', 'clusterrolebindings', 'namespaces'])
    for (const [i, value] of values.entries()) await c.ok(`etcdctl put /registry/${prefix}/x${i} '${value}'`);
  await expectWorking();
  await restartApiServer();
  await expectWorking();
  expect((await c.sh('kubectl get pod x0')).stderr).toContain('corrupt object, Key: /registry/pods/default/x0');
  await c.ok('etcdctl del /registry/pods/default/x0 && kubectl run x0 --image=nginx');
});

test('an overwritten object keeps its dependents, and can be put back in any JSON layout', async () => {
  const pods = await c.ok('kubectl get pods -o name');
  const { metadata, ...rest } = await c.get<{ metadata: object }>('deployment web');
  await c.ok(`etcdctl put ${web} oops; sleep 10`);
  expect((await c.sh('kubectl delete deployment web')).stderr).toContain('corrupt object');
  await c.ok(`etcdctl put ${web}`, JSON.stringify({ ...rest, metadata }, null, 2));
  expect(await c.ok('kubectl get pods -o name')).toBe(pods);
  await expectWorking();
});

test('the API server recreates its own objects once their garbage is deleted', async () => {
  await c.ok('etcdctl put /registry/namespaces/default oops');
  await restartApiServer();
  await c.ok('etcdctl del /registry/namespaces/default');
  await c.eventually(() => c.ok('kubectl get namespace default'));
  await expectWorking();
});

test.each([{}, { spec: { nodeName: 'node-1', containers: 7, selector: 7, ports: 7, taints: 7 }, subjects: 7 }])(
  'the cluster recovers when objects with the fields %j are deleted',
  async (fields) => {
    const kinds = [
      ['pods/default', 'v1', 'Pod'],
      ['services/specs/default', 'v1', 'Service'],
      ['minions', 'v1', 'Node'],
      ['deployments/default', 'apps/v1', 'Deployment'],
      ['replicasets/default', 'apps/v1', 'ReplicaSet'],
      ['clusterrolebindings', 'rbac.authorization.k8s.io/v1', 'ClusterRoleBinding'],
      ['apiextensions.k8s.io/customresourcedefinitions', 'apiextensions.k8s.io/v1', 'CustomResourceDefinition'],
    ] as const;
    for (const [prefix, apiVersion, kind] of kinds) {
      const metadata = {
        name: 'bad',
        uid: kind,
        creationTimestamp: '2026-01-01T00:00:00Z',
        ...(prefix.endsWith('default') && { namespace: 'default' }),
      };
      await c.ok(`etcdctl put /registry/${prefix}/bad`, JSON.stringify({ kind, apiVersion, metadata, ...fields }));
    }
    await c.sleep(20_000);
    for (const [prefix] of kinds) await c.ok(`etcdctl del /registry/${prefix}/bad`);
    await expectWorking();
    expect(c.cluster.processes().filter(({ state }) => state !== 'running')).toEqual([]);
  },
);
