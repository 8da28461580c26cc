// Conformance: Service endpoints, the root CA in every namespace, and PV and PVC lifecycles. Our own tests, named after
// the official ones.

import { describe, expect, test } from 'vitest';
import { mergePatch, useCluster } from '../support/cluster.ts';
import { type Any, allReady, bare, conditionOf, core, kitOf } from '../support/workloads.ts';

const cluster = useCluster();
const { must, until } = cluster;
const { podsWhen } = kitOf(cluster);

const slices = (ns: string, name: string) =>
  `/apis/discovery.k8s.io/v1/namespaces/${ns}/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3D${name}`;
const service = (name: string, spec: object = {}) => ({
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ name: 'http', port: 80, targetPort: 'http' }], ...spec },
});
const serving = (name: string, app: string, containerPort: number) =>
  bare(
    name,
    { containers: [{ name: 'c', image: 'nginx', ports: [{ name: 'http', containerPort }] }] },
    { labels: { app } },
  );

/** Addresses with their port, of the slices and of the Endpoints. */
const inSlices = ({ body }: Any) =>
  body.items
    .flatMap(({ endpoints, ports }: Any) => (endpoints ?? []).map((one: Any) => `${one.addresses[0]}:${ports[0].port}`))
    .sort();
const inEndpoints = ({ body }: Any) =>
  (body.subsets ?? [])
    .flatMap(({ addresses, ports }: Any) => (addresses ?? []).map((one: Any) => `${one.ip}:${ports[0].port}`))
    .sort();

describe('endpoints', () => {
  for (const title of [
    'EndpointsController should create Endpoints for Pods matching a Service',
    'EndpointSlice should create Endpoints and EndpointSlices for Pods matching a Service',
  ])
    test(title, async () => {
      const ns = await cluster.namespace();
      await must(201, 'POST', core(ns, 'pods'), serving('one', 'web', 3000));
      await must(201, 'POST', core(ns, 'pods'), serving('two', 'web', 3001));
      await must(201, 'POST', core(ns, 'services'), service('web'));
      const pods = await podsWhen(ns, 'web', allReady(2));
      const wanted = pods.map((pod) => `${pod.status.podIP}:${pod.spec.containers[0].ports[0].containerPort}`).sort();
      const all = (found: string[]) => found.join() === wanted.join();
      await until(`${core(ns, 'endpoints')}/web`, (response) => all(inEndpoints(response)));
      // One slice for each port that the name stands for.
      const { body } = await until(slices(ns, 'web'), (response) => all(inSlices(response)));
      expect(body.items).toHaveLength(2);
      for (const { endpoints } of body.items)
        expect(endpoints[0]).toMatchObject({ conditions: { ready: true }, targetRef: { kind: 'Pod', namespace: ns } });
    });

  for (const title of [
    'EndpointsController should create and delete Endpoints for a Service with a selector that matches no pods',
    'EndpointSlice should create and delete EndpointSlices for a Service with a selector that matches no pods',
  ])
    test(title, async () => {
      const ns = await cluster.namespace();
      await must(201, 'POST', core(ns, 'services'), service('empty'));
      await until(`${core(ns, 'endpoints')}/empty`, ({ code }) => code === 200);
      const { body } = await until(slices(ns, 'empty'), (response) => response.body.items.length === 1);
      expect(body.items[0].endpoints ?? []).toEqual([]);
      await must(200, 'DELETE', `${core(ns, 'services')}/empty`);
      await until(`${core(ns, 'endpoints')}/empty`, ({ code }) => code === 404);
      await until(slices(ns, 'empty'), (response) => response.body.items.length === 0);
    });

  // Checks only that every Service gets endpoints. Benchmarks measure the latency.
  test('Service endpoints latency should not be very high', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', core(ns, 'pods'), serving('one', 'busy', 80));
    await podsWhen(ns, 'busy', allReady(1));
    const names = Array.from({ length: 50 }, (_, i) => `latency-${i}`);
    await Promise.all(
      names.map((name) => must(201, 'POST', core(ns, 'services'), service(name, { selector: { app: 'busy' } }))),
    );
    for (const name of names)
      await until(`${core(ns, 'endpoints')}/${name}`, (response) => inEndpoints(response).length === 1);
  });
});

test('ServiceAccounts should guarantee kube-root-ca.crt exist in any namespace', async () => {
  const ns = await cluster.namespace();
  const one = `${core(ns, 'configmaps')}/kube-root-ca.crt`;
  const isWhole = ({ code, body }: Any) => code === 200 && /BEGIN CERTIFICATE/.test(body.data?.['ca.crt']);
  const { metadata } = (await until(one, isWhole)).body;
  await must(200, 'DELETE', one);
  await until(one, (response) => isWhole(response) && response.body.metadata.uid !== metadata.uid);
  await must(200, 'PATCH', one, { data: { 'ca.crt': '' } }, mergePatch);
  await until(one, isWhole);
});

describe('PersistentVolumes', () => {
  const volume = (name: string, storageClassName: string) => ({
    metadata: { name, labels: { e2e: name } },
    spec: {
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      storageClassName,
      persistentVolumeReclaimPolicy: 'Retain',
      hostPath: { path: '/tmp/e2e' },
    },
  });
  const claim = (name: string, storageClassName: string) => ({
    metadata: { name, labels: { e2e: name } },
    spec: { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  const isBound = ({ body }: Any) => body.status?.phase === 'Bound';

  test('PersistentVolumes CSI Conformance should run through the lifecycle of a PV and a PVC', async () => {
    const ns = await cluster.namespace();
    const [path, claims] = ['/api/v1/persistentvolumes', core(ns, 'persistentvolumeclaims')];
    const name = `life-${ns}`;
    await must(201, 'POST', path, volume(name, name));
    await must(201, 'POST', claims, claim(name, name));
    await until(`${claims}/${name}`, isBound);
    await until(`${path}/${name}`, isBound);
    for (const one of [`${path}/${name}`, `${claims}/${name}`]) {
      await must(200, 'PATCH', one, { metadata: { labels: { patched: name } } }, mergePatch);
      const current = await must(200, 'GET', one);
      current.metadata.labels.updated = name;
      delete current.metadata.resourceVersion;
      expect((await must(200, 'PUT', one, current)).metadata.labels).toMatchObject({ patched: name, updated: name });
    }
    await must(200, 'DELETE', `${claims}/${name}`);
    await until(`${claims}/${name}`, ({ code }) => code === 404);
    await until(`${path}/${name}`, ({ body }) => body.status.phase === 'Released');
    await must(200, 'DELETE', `${path}?labelSelector=patched%3D${name}`);
    await until(`${path}/${name}`, ({ code }) => code === 404);
  });

  test('PersistentVolumes CSI Conformance should apply changes to a pv/pvc status', async () => {
    const ns = await cluster.namespace();
    const claims = core(ns, 'persistentvolumeclaims');
    const name = `told-${ns}`;
    await must(201, 'POST', '/api/v1/persistentvolumes', volume(name, name));
    await must(201, 'POST', claims, claim(name, name));
    const one = `${claims}/${name}`;
    await until(one, isBound);
    const condition = { type: 'StatusPatched', status: 'True', reason: 'E2E', message: 'Set by a test' };
    const patched = await must(200, 'PATCH', `${one}/status`, { status: { conditions: [condition] } }, mergePatch);
    expect(conditionOf(patched, condition.type)).toMatchObject(condition);
    const pv = await must(200, 'GET', `/api/v1/persistentvolumes/${name}/status`);
    pv.status.message = 'Set by a test';
    delete pv.metadata.resourceVersion;
    const put = await must(200, 'PUT', `/api/v1/persistentvolumes/${name}/status`, pv);
    expect(put.status).toMatchObject({ phase: 'Bound', message: 'Set by a test' });
  });
});
