import { expect, test } from 'vitest';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { portabilityReason } from '../../kubernetes/api/portability.ts';
import { keyOf } from '../cluster-reader.ts';
import { explain } from '../diagnose/diagnose.ts';
import { diagnose, event, type Fixture, fakeCluster, object, pod, service, tcp } from '../testing/fake-cluster.ts';
import { failedNames } from './dns.ts';

const searches = ['shop.svc.cluster.local', 'svc.cluster.local', 'cluster.local'];

/** The queries of a resolver that goes through the search path until it gets to `existing`. */
function search(name: string, existing = '', time = 0) {
  const names = [...searches.map((domain) => `${name}.${domain}`), name];
  return names
    .slice(0, names.indexOf(existing) + 1 || undefined)
    .map((each) => ({ from: '10.244.1.2', name: each, code: each === existing ? 'NOERROR' : 'NXDOMAIN', time }));
}

test.each([
  ['a short name', search('api'), ['api']],
  ['a name with a namespace', search('api.prod'), ['api.prod']],
  ['a full name', search('api.shop.svc.cluster.local'), ['api.shop.svc.cluster.local']],
  ['misses on the way to an answer', search('api.prod', 'api.prod.svc.cluster.local'), []],
  ['a full name that resolves last', search('api.shop.svc.cluster.local', 'api.shop.svc.cluster.local'), []],
  ['misses after an answer', [...search('api', 'api.shop.svc.cluster.local'), ...search('api').slice(1)], []],
  ['a Service created since', [...search('api').slice(1), ...search('api', 'api.shop.svc.cluster.local', 9000)], []],
  [
    'a bare name after the full name',
    [...search('api', 'api.shop.svc.cluster.local'), ...search('api', '', 50).slice(3)],
    ['api'],
  ],
  ['a failure beside a success', [...search('api'), ...search('api.prod', 'api.prod.svc.cluster.local')], ['api']],
])('failed lookups: %s', (_, lookups, names) => {
  expect(failedNames(lookups, searches).map(({ name }) => name)).toEqual(names);
});

const at = (second: number) => new Date(second * 1000).toISOString();
const logging = (...lines: string[]) => [pod('api', { log: lines.join('\n') })];
const api = pod('api', { listeners: [tcp(80)] });
const policy = (ingress?: object[]) => object('NetworkPolicy', 'fence', { spec: { podSelector: {}, ingress } });
const probed = pod('api', { container: { readinessProbe: { httpGet: { port: 80, path: '/up' } } } });
const unhealthy = (output: string, fields = {}): Fixture => ({
  ...event('api', 'Unhealthy', `Readiness probe failed: ${output}`),
  ...fields,
});
const unportable = (message: string) => event('api', portabilityReason, message);
const claim = object('PersistentVolumeClaim', 'data', { spec: { volumeName: 'pv' }, status: { phase: 'Bound' } });
const mounting = pod('api', {
  container: { volumeMounts: [{ name: 'd', mountPath: '/data' }] },
  spec: { volumes: [{ name: 'd', persistentVolumeClaim: { claimName: 'data' } }] },
});
const db = [...service('db'), pod('db', { listeners: [tcp(80)] })];
const unresolved = (host: string, served: string) => [
  ...logging(
    `${at(1)} [error] *3 ${host} could not be resolved (3: Host not found), request: "GET /a HTTP/1.1"`,
    `${at(2)} "GET ${served} HTTP/1.1" 200 5`,
  ),
  ...db,
];
const status500 = 'HTTP probe failed with statuscode: 500';
const exposed = service('api', { ports: [{ port: 8080, targetPort: 80, nodePort: 30080 }] });
const allowing = (...ports: number[]) => policy([{ ports: ports.map((port) => ({ port })) }]);
const forwarded = (...ports: number[]) =>
  pod('api', { listeners: [tcp(80)], dials: ports.map((port) => ({ port, time: 100_000, failed: port !== 80 })) });
const settings = (second: number) => object('ConfigMap', 'settings', {}, { managedFields: [{ time: at(second) }] });
const configured = (mount = {}) =>
  pod('api', {
    container: { volumeMounts: [{ name: 'c', mountPath: '/etc/app', ...mount }] },
    spec: { volumes: [{ name: 'c', configMap: { name: 'settings', items: [{ key: 'a', path: 'a' }] } }] },
  });
const limited = (throttled: number) =>
  pod('api', {
    container: { resources: { limits: { cpu: '10m' } } },
    listeners: [],
    containers: [{ name: 'main', argv: [], imageArgv: [], uid: 0, cpuPeriods: { total: throttled + 1, throttled } }],
  });

test.each<[string, Fixture[], RegExp]>([
  ['a policy for the nodePort', [allowing(30080), api, ...exposed], /^warning: .*only on TCP 30080.*on TCP 80/],
  [
    "a policy for the Service's port",
    [api, allowing(8080), ...exposed],
    /^warning: .*only on TCP 8080.*the pod's port, not the Service's/,
  ],
  ['a policy for both ports', [allowing(8080, 80), api, ...exposed], /^ok:/],
  ['a failed port-forward', [forwarded(30080), ...exposed], /^warning: .*failed.*not on TCP 30080/],
  ['a failed port-forward behind a Service', [...exposed, forwarded(81)], /^warning: .*connection to port 81/],
  ['a corrected port-forward', [forwarded(30080, 80)], /^ok:/],
  ['a changed mounted file', [configured(), settings(60)], /^ok: .*`settings` changed after.*only at startup/],
  ['a changed subPath file', [configured({ subPath: 'a' }), settings(60)], /^warning: .*subPath is never updated/],
  ['an unchanged file', [configured({ subPath: 'a' }), settings(0)], /^ok: (?!.*changed)/],
  ['a throttled start', [...service('api'), limited(399)], /throttled at its CPU limit of 10m.*raise or remove/],
  ['brief throttling', [...service('api'), limited(9)], /Check that the container starts a server/],
  ['a new error', logging(`${at(60)} ERROR pool is empty`, `${at(61)} tick`), /^warning: .*`ERROR pool is empty`/],
  ['an error during start-up', logging(`${at(1)} ERROR no leader yet`, `${at(2)} ready`), /^ok:/],
  ['a 5xx response', logging(`${at(60)} "GET / HTTP/1.1" 500 12`), /^warning: .* 500 12/],
  ['a recovery', logging(`${at(60)} "GET / HTTP/1.1" 500 12`, `${at(70)} "GET / HTTP/1.1" 200 5`), /^ok:/],
  ['a name that resolves by now', [...logging("ERROR wget: bad address 'db'"), ...service('db')], /^ok:/],
  ["a short name in nginx's resolver", unresolved('db', '/b'), /^warning: .*search domains.*db\.shop\.svc\.cluster/],
  ['that error before the same request succeeds', unresolved('db', '/a'), /^ok:/],
  ['that error for a full name that exists by now', unresolved('db.shop.svc.cluster.local', '/b'), /^ok:/],
  ['a deny-all policy', [...service('api'), api, policy()], /^warning: .*`fence` allows no ingress/],
  ['a policy for another port', [...service('api'), api, policy([{ ports: [{ port: 81 }] }])], /^warning: .*TCP 81/],
  [
    'a policy for some clients',
    [...service('api'), api, policy([{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }])],
    /^ok: .*`fence` allows ingress to its pods only from/,
  ],
  ['one failed probe', [probed, unhealthy(status500, { lastTimestamp: at(100) })], /^ok:/],
  [
    'a flapping probe',
    [probed, unhealthy(status500, { lastTimestamp: at(100), count: 5 })],
    /^warning: .*intermittently: .*status 500.* \(5 times, last 20 s ago\)/,
  ],
  [
    'a redirected probe',
    [
      {
        ...probed,
        status: { phase: 'Running', containerStatuses: [{ name: 'main', state: { running: {} } }] },
      } as Fixture,
      unhealthy('Get "https://10.244.1.2:443/up": dial tcp 10.244.1.2:443: connect: connection refused'),
    ],
    /^stuck: .*on port 80 is redirected to https:\/\/10\.244\.1\.2:443\/up/,
  ],
  [
    'portability warning',
    [api, event('api', portabilityReason, 'A real node would lose this data')],
    /^warning: .*lose this data/,
  ],
  [
    'portability warning of a claim',
    [claim, mounting, unportable('Volume "d" is lost')],
    /^warning: .*Pod shop\/api: Volume "d"/,
  ],
  ["portability warning of a pod's other volume", [claim, mounting, unportable('Volume "e" is lost')], /^ok:/],
  [
    'portability warning of a caller',
    [...db, api, unportable('HTTP/1.0 to 10.96.0.7:80')],
    /^warning: .*Pod shop\/api: HTTP/,
  ],
  ['portability warning of a caller that is gone', [...db, unportable('HTTP/1.0 to 10.96.0.7:80')], /^ok:/],
  ["portability warning of another Service's caller", [...db, api, unportable('HTTP/1.0 to 10.96.0.70:80')], /^ok:/],
  ['a malformed record', [pod('api', { connections: {} as never })], /^ok: .*records could not be read/],
  [
    'a Helm release',
    [
      object(
        'Service',
        'api',
        { spec: { selector: { a: 'b' } } },
        { annotations: { 'meta.helm.sh/release-name': 'x' } },
      ),
    ],
    /belongs to the Helm release `x`/,
  ],
])('%s', async (_, fixtures, expected) => {
  expect(await diagnose(fixtures)).toMatch(expected);
});

test.each([
  ['a node port', '172.18.0.3', 30080],
  ['an external IP address', '172.18.255.1', 80],
])('a connection through %s that a policy drops', async (_, address, port) => {
  const source = '10.244.1.9';
  const client = pod('client');
  Object.assign((client as Pod).status!, { podIP: source });
  const node = object('Node', 'node-2', { status: { addresses: [{ address: '172.18.0.3' }] } });
  const [front, slice] = service('api', { externalIPs: ['172.18.255.1'], ports: [{ port: 80, nodePort: 30080 }] });
  const fence = object('NetworkPolicy', 'fence', { spec: { podSelector: { matchLabels: { app: 'api' } } } });
  const reader = fakeCluster([fence, front!, slice!, api, client, node]);
  reader.nodeConnections = async () => [{ source, address, port, protocol: 'TCP', ageMs: 2000 }];
  for (const subject of [fence, front!, api])
    expect((await explain(reader, keyOf(subject)))?.failures?.[0]?.text).toMatch(/client dialled .*the Service `api`/);
});

test('a cause that both DNS and the log show is stated once, with the evidence of both', async () => {
  const container = { env: [{ name: 'DB_HOST', value: 'store' }] };
  const client = pod('api', {
    container,
    log: 'Error: getaddrinfo ENOTFOUND store',
    metadata: { creationTimestamp: at(0) },
  });
  (client as Pod).status!.podIP = '10.244.1.2';
  const server = pod('coredns', { metadata: { namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } } });
  const cluster = fakeCluster([client, server]);
  const lookups = JSON.stringify(search('store', '', 100_000));
  const readProxied = async (path: string, from: Pod) =>
    path.includes('portforward') ? lookups : cluster.readProxied(path, from);
  const why = await explain({ ...cluster, readProxied }, keyOf(client));
  expect(why?.sentence).toMatch(/no Service `store`.*DB_HOST/);
  expect(why?.failures).toMatchObject([
    { source: 'log' },
    { source: 'dns', text: expect.not.stringContaining('no Service') },
  ]);
  expect(why?.cause?.evidence.map(({ type }) => type)).toEqual(expect.arrayContaining(['log', 'field']));
});
