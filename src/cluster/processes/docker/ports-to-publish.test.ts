import { expect, test } from 'vitest';
import { addonLabel } from '../../../kubernetes/api/addon-state.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { localhostLabel } from '../../../kubernetes/api/localhost-service.ts';
import { portsToPublish } from './ports-to-publish.ts';

const metadata = (name: string, year: number) => ({
  name,
  namespace: 'default',
  creationTimestamp: `${year}-01-01T00:00:00Z`,
});
const ports = [{ containerPort: 8080, hostPort: 80 }, { containerPort: 9090 }];
const pod = (name: string, status: Pod['status']) =>
  ({ metadata: metadata(name, 2026), spec: { containers: [{ name: 'main', ports }] }, status }) as Pod;
const service = (name: string, year: number, spec: Service['spec'], ip?: string) =>
  ({ metadata: metadata(name, year), spec, status: { loadBalancer: { ingress: ip ? [{ ip }] : [] } } }) as Service;

test('hostPorts of running pods come first, then the ports of Services by age', () => {
  const pods = [
    pod('pending', { phase: 'Pending' }),
    pod('done', { phase: 'Succeeded', podIP: '10.244.1.129' }),
    pod('web', { phase: 'Running', podIP: '10.244.1.130' }),
  ];
  const services = [
    service('a', 2025, { type: 'LoadBalancer', ports: [{ port: 53, protocol: 'UDP' }] }, '172.18.255.1'),
    service('b', 2024, { type: 'LoadBalancer', ports: [{ port: 80, nodePort: 30080 }] }),
    service('inner', 2023, { type: 'ClusterIP', ports: [{ port: 80 }] }),
    service('sctp', 2023, { type: 'NodePort', ports: [{ port: 80, nodePort: 30081, protocol: 'SCTP' }] }),
  ];
  expect(portsToPublish(pods, services, '172.18.0.2').map(({ owner, request }) => [owner, request])).toEqual([
    ['Pod default/web', { protocol: 'TCP', ip: '10.244.1.130', port: 80, containerPort: 8080 }],
    ['Service default/b', { protocol: 'TCP', ip: '172.18.0.2', port: 30080 }],
    ['Service default/a', { protocol: 'UDP', ip: '172.18.255.1', port: 53 }],
  ]);
});

test('a Service with the localhost label is published through its ClusterIP', () => {
  const registry = service('registry', 2025, { type: 'ClusterIP', clusterIP: '10.96.0.50', ports: [{ port: 5000 }] });
  registry.metadata.labels = { [localhostLabel]: 'true' };
  expect(portsToPublish([], [registry], '172.18.0.2')).toMatchObject([
    { request: { ip: '10.96.0.50', port: 5000, isRegistry: true } },
  ]);
});

test("ingress-nginx's load balancer comes last, and yields", () => {
  const spec = { type: 'LoadBalancer', ports: [{ port: 80 }] };
  const nginx = service('nginx', 2024, spec, '172.18.255.1');
  nginx.metadata.labels = { [addonLabel]: 'ingress-nginx' };
  const found = portsToPublish([], [nginx, service('traefik', 2025, spec, '172.18.255.2')], '172.18.0.2');
  expect(found.map(({ owner, request }) => [owner, request.isPreemptible])).toEqual([
    ['Service default/traefik', undefined],
    ['Service default/nginx', true],
  ]);
});
