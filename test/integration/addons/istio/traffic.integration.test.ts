// Traffic rules from the API server through istiod to a pair of sidecars, on hollow nodes in virtual time.

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type HttpRoute, type SyncStatus, syncStatusPath } from '../../../../src/addons/istio/api/index.ts';
import {
  destinationRule,
  pod,
  service,
  serviceEntry,
  subsets,
  to,
  virtualService,
} from '../../../../src/addons/istio/model/testing/objects.ts';
import { readText } from '../../../../src/base/lib/http/body.ts';
import { HttpClient } from '../../../../src/base/lib/http/client.ts';
import { narrate } from '../../../../src/explain/narrate/narrate.ts';
import { serverPod, testServers } from '../../hollow-nodes/programs.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

const { hosts, programs } = testServers();
let c: AddonCluster;
let client: HttpClient;

const echo = (version: string) =>
  pod(
    `api-${version}`,
    {
      containers: [
        { name: 'app', image: 'registry.k8s.io/gateway-api/echo-basic', env: [{ name: 'POD_NAME', value: version }] },
      ],
    },
    { labels: { app: 'api', version } },
  );
const expose = (name: string, portName: string, more: object = {}) =>
  service(name, { selector: { app: 'api' }, ports: [{ name: portName, port: 3000 }], ...more });

beforeAll(async () => {
  c = await startAddonCluster({ addons: ['istio'], programs });
  await c.ok('kubectl label namespace default istio-injection=enabled');
  await c.apply([expose('api', 'http'), echo('v1'), echo('v2'), serverPod('client', c.workers[0]!.name)]);
  await c.ok('kubectl wait --for=condition=Ready pod --all --timeout=2m');
  await configure(destinationRule('api', { host: 'api', subsets }));
  client = new HttpClient(hosts.get('client')!);
}, 300_000);
afterAll(() => c?.stop());

async function configure(...objects: object[]): Promise<void> {
  await c.apply(objects);
  await c.sleep(1000);
}
const setRoutes = (...http: HttpRoute[]) => configure(virtualService('api', { hosts: ['api'], http }));
const [v1, v2] = [[to('api', 'v1')], [to('api', 'v2')]];

async function send(target = '/', headers: Record<string, string> = {}, method = 'GET', name = 'api') {
  const [ip] = await hosts.get('client')!.resolve(name);
  const response = await client.request(
    { ip: ip!, port: 3000 },
    { method, target, headers: { host: `${name}:3000`, ...headers } },
  );
  const body = await readText(response);
  return {
    status: response.status,
    headers: Object.fromEntries(response.headers),
    body,
    echo: body.startsWith('{') ? JSON.parse(body) : undefined,
  };
}
const call: typeof send = (...request) => c.run(send(...request));
/** The version that responded, or else the status. */
const outcome = (...request: Parameters<typeof send>) =>
  call(...request).then(({ echo, status }) => echo?.pod ?? status);
const warnings = () => c.ok('kubectl get events -A --field-selector type=Warning');

test('matches requests', async () => {
  await setRoutes(
    {
      match: [
        { uri: { prefix: '/new' }, ignoreUriCase: true },
        { queryParams: { id: { regex: '\\d+' } } },
        { headers: { beta: {} }, method: { exact: 'PUT' } },
      ],
      route: v2,
    },
    { match: [{ uri: { exact: '/typo' } }], route: [to('api', 'v3')] },
    {
      match: [{ withoutHeaders: { user: { exact: 'bot' } }, authority: { prefix: 'api' }, scheme: { exact: 'http' } }],
      route: v1,
    },
  );
  expect([await outcome('/NEWS'), await outcome('/?id=1'), await outcome('/', { beta: '1' }, 'PUT')]).toEqual([
    'v2',
    'v2',
    'v2',
  ]);
  expect([
    await outcome('/?id=1x', { beta: '1' }),
    await outcome('/typo'),
    await outcome('/', { user: 'bot' }),
  ]).toEqual(['v1', 503, 404]);
});

test.each<[HttpRoute, object]>([
  [
    { route: v1, match: [{ uri: { prefix: '/a' } }], rewrite: { uri: '/c', authority: 'x.test' } },
    { echo: { path: '/c/b?delay=1s', host: 'x.test' } },
  ],
  [
    { route: v1, rewrite: { uriRegexRewrite: { match: '^/(.)/(.)$', rewrite: '/\\2/\\1' } } },
    { echo: { path: '/b/a?delay=1s' } },
  ],
  [
    { route: v1, headers: { request: { set: { a: '1', host: 'x.test' } }, response: { add: { b: '2' } } } },
    { echo: { host: 'x.test', headers: { A: ['1'] } }, headers: { b: '2' } },
  ],
  [{ redirect: { uri: '/c' } }, { status: 301, headers: { location: 'http://api:3000/c?delay=1s' } }],
  [
    { redirect: { authority: 'x.test', scheme: 'https', port: 444 } },
    { headers: { location: 'https://x.test:444/a/b?delay=1s' } },
  ],
  [{ directResponse: { status: 410, body: { bytes: btoa('gone') } } }, { status: 410, body: 'gone' }],
  [
    { route: v1, corsPolicy: { allowOrigins: [{ exact: '*' }] } },
    { headers: { 'access-control-allow-origin': 'http://x.test' } },
  ],
  [
    { route: v1, timeout: '0.5s' },
    { status: 504, body: 'upstream request timeout' },
  ],
  [
    { route: v1, fault: { abort: { httpStatus: 418, percentage: { value: 100 } } } },
    { status: 418, body: 'fault filter abort' },
  ],
])('applies %j', async (route, expected) => {
  await setRoutes(route);
  expect(await call('/a/b?delay=1s', { origin: 'http://x.test' })).toMatchObject(expected);
});

test('a 90/10 split of 1,000 requests is within three standard deviations', async () => {
  await setRoutes({ route: [to('api', 'v1', 90), to('api', 'v2', 10)] });
  const counts = { v1: 0, v2: 0 };
  async function sendAll() {
    for (let sent = 0; sent < 1000; sent++) counts[(await send()).echo.pod as 'v1' | 'v2']++;
  }
  await c.run(sendAll());
  expect(counts.v1 + counts.v2).toBe(1000);
  expect(Math.abs(counts.v2 - 100)).toBeLessThan(3 * Math.sqrt(1000 * 0.9 * 0.1));
}, 300_000);

test('a consistent hash keeps each user on one pod, on a port whose protocol is detected', async () => {
  await configure(
    expose('sticky', 'web'),
    destinationRule('sticky', {
      host: 'sticky',
      trafficPolicy: { loadBalancer: { consistentHash: { httpHeaderName: 'user' } } },
    }),
  );
  const versions = [];
  for (let sent = 0; sent < 24; sent++) versions.push(await outcome('/', { user: `u${sent % 12}` }, 'GET', 'sticky'));
  expect(versions.slice(12)).toEqual(versions.slice(0, 12));
  expect(new Set(versions)).toEqual(new Set(['v1', 'v2']));
});

test('a headless Service is reached with mutual TLS', async () => {
  await configure(expose('headless', 'http', { clusterIP: 'None' }));
  expect((await call('/', {}, 'GET', 'headless')).body).toContain('URI=spiffe://cluster.local/ns/default/sa/default');
});

test('a push can be stepped, and is narrated', async () => {
  await setRoutes({ route: v1 });
  const { conductor } = c.cluster;
  conductor.select((event) => event.pod?.startsWith('istio-system/istiod') === true);
  // Lets the test's own requests continue while istiod waits.
  const clocks = vi.spyOn(conductor, 'onPause').mockImplementation(() => {});
  conductor.pause(['reconcile']);
  try {
    await setRoutes({ route: v2 });
    expect(conductor.state.waiting.map(({ event }) => narrate(event))).toEqual([
      'VirtualService api changed, so the istiod discovery server plans to push routes to 3 proxies.',
    ]);
    expect(await outcome()).toBe('v1');
    conductor.step(conductor.state.waiting[0]!.id);
    await c.eventually(async () => (await outcome()) === 'v2');
  } finally {
    conductor.resume();
    clocks.mockRestore();
  }
});

test('follows the MeshConfig, and keeps it after an invalid edit', async () => {
  const setMesh = (mesh: string) =>
    c.ok(`kubectl -n istio-system patch cm istio -p '${JSON.stringify({ data: { mesh } })}'`);
  const unknownHost = () => outcome('/', { host: 'legacy.test' });
  expect(await unknownHost()).toMatch(/^v/);
  await setMesh('outboundTrafficPolicy: {mode: REGISTRY_ONLY}');
  await c.eventually(async () => (await unknownHost()) === 502);
  await setMesh('enableAutoMtls: maybe');
  await c.eventually(async () => expect(await warnings()).toContain('enableAutoMtls: expected boolean, got string'));
  expect(await unknownHost()).toBe(502);
  await configure(
    serviceEntry('legacy', {
      hosts: ['legacy.test'],
      ports: [{ number: 3000, name: 'http', protocol: 'HTTP' }],
      resolution: 'STATIC',
      location: 'MESH_INTERNAL',
      workloadSelector: { labels: { version: 'v2' } },
    }),
  );
  expect(await unknownHost()).toBe('v2');
});

test('proxies keep their configuration without istiod, and catch up with any replica', async () => {
  await setRoutes({ route: v2 });
  await c.ok('kubectl -n istio-system scale deploy istiod --replicas=0');
  await c.sleep(5000);
  await c.ok('kubectl delete validatingwebhookconfiguration --all');
  await configure(
    virtualService('broken', { hosts: ['sticky'], http: [{ match: [{ uri: { regex: '(' } }], route: v1 }] }),
  );
  await setRoutes({ route: v1 });
  expect(await outcome()).toBe('v2');

  await c.ok('kubectl -n istio-system scale deploy istiod --replicas=2');
  await c.eventually(async () => {
    const names = await c.ok('kubectl -n istio-system get pod -l app=istiod -o jsonpath={.items[*].metadata.name}');
    const statuses: SyncStatus[] = [];
    for (const name of names.split(' '))
      statuses.push(
        ...(await c.get<SyncStatus[]>(`/api/v1/namespaces/istio-system/pods/${name}:15014/proxy${syncStatusPath}`)),
      );
    expect(statuses.filter(({ type }) => type === 'sidecar')).toMatchObject(Array(3).fill({ status: 'SYNCED' }));
  });
  expect(await outcome()).toBe('v1');
  expect(await outcome('/', {}, 'GET', 'sticky')).toMatch(/^v/);
  expect(await warnings()).toMatch(/virtualservice\/broken +ignored: /);
});
