import { expect, test } from 'vitest';
import type { Service } from '../../api/generated/types.ts';
import { type Draft, services } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const balanced = (name: string, spec: Service['spec'] = {}): Draft<Service> => ({
  metadata: { name, namespace: 'default' },
  spec: { type: 'LoadBalancer', ports: [{ port: 80 }], ...spec },
});
const addressOf = ({ status }: Service) => status?.loadBalancer?.ingress?.[0]?.ip;

test('LoadBalancer Services get unique, stable IP addresses and release them', async () => {
  const cluster = await ControllerCluster.served({ controllers: ['service-lb-controller'], pods: false });
  const make = (draft: Draft<Service>) => cluster.do(cluster.client.create(services, draft));
  for (const name of ['a', 'b']) await make(balanced(name));
  await make(balanced('wish', { loadBalancerIP: '172.18.255.77' }));
  await make(balanced('other', { loadBalancerClass: 'example.com/lb' }));
  await make(balanced('outside', { loadBalancerIP: '8.8.8.8' }));
  await make(balanced('no-address', { loadBalancerIP: '172.18.255.300' }));
  await cluster.run(3000);
  const addresses = async () =>
    Object.fromEntries((await cluster.list(services)).map((each) => [each.metadata.name, addressOf(each)]));
  const first = await addresses();
  expect(first).toMatchObject({ wish: '172.18.255.77', other: undefined, outside: undefined, 'no-address': undefined });
  expect(new Set([first['a'], first['b']]).size).toBe(2);

  await cluster.change(services, 'a', (service) => {
    service.spec = { ...service.spec, type: 'ClusterIP', allocateLoadBalancerNodePorts: undefined } as Service['spec'];
  });
  await cluster.run(3000);
  await make(balanced('c'));
  await cluster.run(3000);
  expect(await addresses()).toMatchObject({ a: undefined, b: first['b'], c: first['a'] });
  expect(cluster.errors).toEqual([]);
});

test('the status of a Service with another loadBalancerClass is preserved', async () => {
  const cluster = await ControllerCluster.served({ controllers: ['service-lb-controller'], pods: false });
  const ip = '203.0.113.7';
  const other = await cluster.do(
    cluster.client.create(services, balanced('other', { loadBalancerClass: 'example.com/lb' })),
  );
  await cluster.do(
    cluster.client.updateStatus(services, { ...other, status: { loadBalancer: { ingress: [{ ip }] } } }),
  );
  await cluster.run(3000);
  const found = (await cluster.list(services)).find(({ metadata }) => metadata.name === 'other');
  expect(found && addressOf(found)).toBe(ip);
});
