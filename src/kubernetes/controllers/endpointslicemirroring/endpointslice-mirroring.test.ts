import { expect, test } from 'vitest';
import { endpointSlices, endpoints, services } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

test('user-managed Endpoints are mirrored and kept in sync until the Service gets a selector', async () => {
  const cluster = new ControllerCluster({ controllers: ['endpointslice-mirroring-controller'], pods: false });
  const metadata = { name: 'db', namespace: 'default' };
  await cluster.do(cluster.client.create(services, { metadata, spec: { ports: [{ port: 5432 }] } }));
  const subsets = [
    {
      addresses: [{ ip: '10.0.0.7' }, { ip: 'fd00::7' }],
      notReadyAddresses: [{ ip: '10.0.0.8' }],
      ports: [{ port: 5432 }],
    },
  ];
  const annotations = { note: 'kept', 'endpoints.kubernetes.io/last-change-trigger-time': 'x' };
  const own = { ...metadata, labels: { team: 'a' }, annotations };
  await cluster.do(cluster.client.create(endpoints, { metadata: own, subsets }));
  const slices = async () =>
    (await cluster.list(endpointSlices)).sort((a, b) => (a.addressType < b.addressType ? -1 : 1));
  expect(await cluster.until(async () => (await slices()).length === 2)).toBe(true);
  const [v4, v6] = await slices();
  expect(v4).toMatchObject({
    metadata: {
      labels: {
        team: 'a',
        'kubernetes.io/service-name': 'db',
        'endpointslice.kubernetes.io/managed-by': 'endpointslicemirroring-controller.k8s.io',
      },
      annotations: { note: 'kept' },
      ownerReferences: [{ kind: 'Endpoints', name: 'db', controller: true }],
    },
    ports: [{ name: '', port: 5432, protocol: 'TCP' }],
    endpoints: [
      { addresses: ['10.0.0.7'], conditions: { ready: true } },
      { addresses: ['10.0.0.8'], conditions: { ready: false } },
    ],
  });
  expect(v6?.endpoints).toHaveLength(1);

  await cluster.change(endpoints, 'db', (object) => {
    object.subsets = [{ addresses: [{ ip: '10.0.0.9' }], ports: [{ port: 5432 }] }];
  });
  const only = async () =>
    (await slices()).map((slice) => slice.endpoints?.map(({ addresses }) => addresses[0]).join());
  expect(await cluster.until(async () => (await only()).join('|') === '10.0.0.9')).toBe(true);
  const before = cluster.api.writes.length;
  await cluster.run(60_000);
  expect(cluster.api.writes.slice(before)).toEqual([]);

  await cluster.change(services, 'db', (service) => {
    service.spec!.selector = { app: 'db' };
  });
  expect(await cluster.until(async () => (await slices()).length === 0)).toBe(true);
  expect(cluster.errors).toEqual([]);
});
