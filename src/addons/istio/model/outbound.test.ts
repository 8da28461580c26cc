import { expect, test } from 'vitest';
import { builder, service, serviceEntry, sidecar, to, virtualService } from './testing/objects.ts';
import { api, apiService, translate } from './testing/translate.ts';

const apiCluster = `outbound|80||${api}`;
const tcpTo = (cluster: string) => ({ tcp: { backends: [{ cluster }] } });

test.each([
  [{ name: 'http-web', port: 81 }, 'http'],
  [{ name: 'httpweb', port: 81 }, 'auto'],
  [{ name: 'https', port: 81 }, 'tcp'],
  [{ name: 'http', appProtocol: 'tcp', port: 81 }, 'tcp'],
  [{ name: 'tcp', appProtocol: 'kubernetes.io/h2c', port: 81 }, 'http'],
  [{ port: 3306 }, 'tcp'],
])('the port %j is proxied as %s', (port, protocol) => {
  expect(translate(apiService('x', '10.96.0.6', port)).chains(`10.96.0.6_${port.port}`)).toMatchObject([{ protocol }]);
});

test("a short name works only in the Service's namespace", () => {
  expect(translate([]).targets('api')).toEqual([apiCluster]);
  const { targets } = translate([], 'team/client');
  expect(['api', 'api.default', '10.96.0.5'].flatMap(targets)).toEqual(['PassthroughCluster', apiCluster, apiCluster]);
});

test('a headless Service keeps the pod that the client dialled', () => {
  const { chains, cluster } = translate(apiService('db', 'None', { name: 'tcp', port: 8080 }));
  const name = 'outbound|8080||db.default.svc.cluster.local';
  expect(chains('10.244.0.2_8080')).toMatchObject([tcpTo(name)]);
  expect(cluster(name)?.originalDestination).toBe(true);
});

test('an ExternalName Service is an alias, and a cycle of them is harmless', () => {
  const alias = (name: string, target: string) =>
    service(name, { type: 'ExternalName', externalName: `${target}.default.svc.cluster.local` });
  const { targets } = translate([alias('a', 'b'), alias('b', 'api'), alias('loop', 'loop')]);
  expect(['a', 'loop'].flatMap(targets)).toEqual([apiCluster, 'PassthroughCluster']);
});

test('the oldest Service decides the protocol of an inbound port', () => {
  const { chains } = translate(apiService('raw', '10.96.0.6', { name: 'tcp', port: 81 }), 'default/api-v1');
  expect(chains('virtualInbound_8080')).toMatchObject([{ protocol: 'http', ...tcpTo('inbound|8080||') }]);
  expect(translate([]).chains('virtualInbound_8080')).toBeUndefined();
});

test('REGISTRY_ONLY admits only ServiceEntries that are exported to the namespace', () => {
  const ports = [
    { number: 80, protocol: 'HTTP' },
    { number: 443, protocol: 'TLS' },
  ];
  const { routesFor, chains, cluster } = translate(
    [
      serviceEntry('a', { hosts: ['a.test'], ports, resolution: 'DNS' }),
      serviceEntry('team/b', { hosts: ['b.test'], ports, exportTo: ['.'] }),
    ],
    undefined,
    { outboundTrafficPolicy: { mode: 'REGISTRY_ONLY' } },
  );
  expect(cluster('outbound|80||a.test')).toMatchObject({ endpoints: [{ ip: 'a.test', port: 80 }], tls: undefined });
  expect(routesFor('b.test')).toMatchObject([{ directResponse: { status: 502 } }]);
  expect(chains('0.0.0.0_443')).toMatchObject([{ serverNames: ['a.test'], ...tcpTo('outbound|443||a.test') }]);
  expect(chains('virtualOutbound')).toMatchObject([tcpTo('BlackHoleCluster')]);
});

test('a ServiceEntry selects WorkloadEntries of its namespace, and cannot replace a Service', () => {
  const labels = { app: 'vm' };
  const { cluster } = translate([
    serviceEntry('vm', {
      hosts: ['vm.test', api],
      ports: [{ number: 80, name: 'web' }],
      resolution: 'STATIC',
      workloadSelector: { labels },
    }),
    builder('WorkloadEntry')('vm', { address: '192.0.2.1', ports: { web: 81 }, labels }),
    builder('WorkloadEntry')('team/vm', { address: '192.0.2.2', labels }),
  ]);
  expect(cluster('outbound|80||vm.test')?.endpoints).toMatchObject([{ ip: '192.0.2.1', port: 81 }]);
  expect(cluster()?.source?.kind).toBe('Service');
});

test('the most specific Sidecar limits the visible services', () => {
  const meshWide = sidecar('istio-system/default', { egress: [{ hosts: ['./*'] }] });
  const own = (number: number) =>
    sidecar('team/own', {
      workloadSelector: { labels: { app: 'client' } },
      egress: [{ port: { number }, hosts: [`*/${api}`] }],
    });
  expect(translate([meshWide]).cluster()).toBeDefined();
  expect(translate([meshWide], 'team/client').cluster()).toBeUndefined();
  expect(translate([meshWide, own(80)], 'team/client').cluster()).toBeDefined();
  expect(translate([own(81)], 'team/client').cluster()).toBeUndefined();
  const front = [
    service('team/front', { clusterIP: '10.96.0.7', ports: [{ port: 80 }] }),
    virtualService('team/front', { hosts: ['front'], http: [{ route: [to(api)] }] }),
  ];
  expect(translate([meshWide, ...front], 'team/client').cluster()).toBeDefined();
});

test('TLS routes match by SNI, and TCP routes by port and subnet', () => {
  const { chains } = translate([
    ...apiService('db', '10.96.0.6', { name: 'tls', port: 443 }),
    virtualService('db', {
      hosts: ['db'],
      tls: [{ match: [{ sniHosts: ['a.test'] }], route: [to('api', 'sni')] }],
      tcp: [
        { match: [{ port: 1 }, { destinationSubnets: ['10.97.0.0/16'] }], route: [to('api', 'other')] },
        { match: [{ destinationSubnets: ['10.96.0.0/16'] }], route: [to('api', 'subnet')] },
      ],
    }),
  ]);
  expect(chains('10.96.0.6_443')).toMatchObject([
    { serverNames: ['a.test'], ...tcpTo(`outbound|80|sni|${api}`) },
    tcpTo(`outbound|80|subnet|${api}`),
  ]);
});
