// The proxy's policies, from Istio's resources to what a client sees. The release tier runs it on a Linux node.

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { tierNodes } from '../../support/tier.ts';
import { curlClient, curlFrom, deploy, fortio, httpbin, shopService } from './support.ts';

let cluster: AddonCluster;

beforeAll(async () => {
  cluster = await startAddonCluster({ addons: ['coredns', 'istio'], workers: 1, nodes: tierNodes });
  await cluster.ok('kubectl label namespace default istio-injection=enabled');
  await deploy(cluster, httpbin(), httpbin({ name: 'shadow' }), curlClient(), fortio());
  await expectStatus('/get', 200);
}, 600_000);
afterEach(() => cluster.ok('kubectl delete virtualservices,destinationrules,envoyfilters --all'));
afterAll(() => cluster?.stop());

const rule = (kind: string, spec: object) =>
  cluster.apply({ apiVersion: 'networking.istio.io/v1alpha3', kind, metadata: { name: 'httpbin' }, spec });

const expectStatus = (path: string, status: number) =>
  cluster.eventually(async () => {
    const response = await curlFrom(cluster, 'curl', `httpbin:8000${path}`);
    expect(response.status).toBe(status);
    return response;
  });

const expectOutput = (command: string, pattern: RegExp) =>
  cluster.eventually(async () => expect(await cluster.ok(command)).toMatch(pattern));
const expectLog = (name: string, pattern: RegExp) =>
  expectOutput(`kubectl logs deploy/${name} -c istio-proxy`, pattern);

test('both sidecars log a request', async () => {
  await expectStatus('/status/418', 418);
  await expectLog('curl', /418 - via_upstream .* outbound\|8000\|\|httpbin\.default\.svc\.cluster\.local .* default$/m);
  await expectLog('httpbin', /418 - via_upstream .* inbound\|8080\|\| .* outbound_\.8000_\._\.httpbin/);
});

test('mirrors requests', async () => {
  const route = [{ destination: { host: 'httpbin' } }];
  await rule('VirtualService', {
    hosts: ['httpbin'],
    http: [
      { route, mirror: { host: 'shadow' }, rewrite: { uriRegexRewrite: { match: '^/copy', rewrite: '/status' } } },
    ],
  });
  await expectStatus('/copy/202', 202);
  for (const name of ['httpbin', 'shadow']) await expectLog(name, /\/202 HTTP\/1.1" 202/);
});

test('a circuit breaker rejects concurrent requests, and ejects a failing endpoint', async () => {
  await rule('DestinationRule', {
    host: 'httpbin',
    trafficPolicy: {
      connectionPool: { tcp: { maxConnections: 1 }, http: { http1MaxPendingRequests: 1 } },
      outlierDetection: { consecutive5xxErrors: 2, maxEjectionPercent: 100 },
    },
  });
  await expectOutput(
    'kubectl exec deploy/fortio -- fortio load -c 4 -n 8 -qps 0 http://httpbin:8000/delay/0.2 2>&1',
    /Code 200 .*\nCode 503 /,
  );
  await expectOutput(
    'kubectl exec deploy/fortio -c istio-proxy -- pilot-agent request GET stats',
    /httpbin.*pending_overflow: [1-9]/,
  );
  expect((await expectStatus('/status/500', 503)).body).toBe('no healthy upstream');
});

test('retries hide a failing pod, and outlier detection ejects it for a while', async () => {
  await deploy(
    cluster,
    shopService('inventory', { versions: ['v1'] }),
    shopService('inventory', { versions: ['v2'], env: { ERROR_RATE: '1' } }),
  );
  const load = 'kubectl exec deploy/fortio -- fortio load -c 1 -n 12 -qps 0 http://inventory:8080/stock 2>&1';
  const [someFail, allSucceed] = [/Code 200 .*\nCode 5/, /Code 200 : 12 /];
  await expectOutput(load, someFail);
  const route = [{ destination: { host: 'inventory' } }];
  await rule('VirtualService', { hosts: ['inventory'], http: [{ route, retries: { attempts: 3, retryOn: '5xx' } }] });
  await expectOutput(load, allSucceed);
  await cluster.ok('kubectl delete virtualservices --all');
  await expectOutput(load, someFail);
  const outlierDetection = { consecutive5xxErrors: 1, interval: '1s', baseEjectionTime: '10s', maxEjectionPercent: 50 };
  await rule('DestinationRule', { host: 'inventory', trafficPolicy: { outlierDetection } });
  await expectOutput(load, allSucceed);
  await cluster.sleep(12_000);
  await expectOutput(load, someFail);
});

test('an EnvoyFilter limits the rate of inbound requests', async () => {
  const always = { default_value: { numerator: 100 } };
  const value = {
    name: 'envoy.filters.http.local_ratelimit',
    typed_config: {
      '@type': 'type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit',
      stat_prefix: 'hourly',
      token_bucket: { max_tokens: 3, fill_interval: '3600s' },
      filter_enabled: always,
      filter_enforced: always,
    },
  };
  await rule('EnvoyFilter', {
    workloadSelector: { labels: { app: 'httpbin' } },
    configPatches: [
      { applyTo: 'HTTP_FILTER', match: { context: 'SIDECAR_INBOUND' }, patch: { operation: 'INSERT_BEFORE', value } },
    ],
  });
  await expectStatus('/get', 429);
  await expectLog('httpbin', /429 RL local_rate_limited/);
  await expectOutput(
    'kubectl exec deploy/httpbin -c istio-proxy -- pilot-agent request GET stats',
    /hourly.http_local_rate_limit.ok: 3\n/,
  );
});

test.each([
  ['httpbin', 'SERVER'],
  ['curl', 'CLIENT'],
])('an authentication plugin on %s fails closed in mode %s', async (app, mode) => {
  const spec = { selector: { matchLabels: { app } }, url: 'file:///login.wasm', phase: 'AUTHN', match: [{ mode }] };
  await cluster.apply({
    apiVersion: 'extensions.istio.io/v1alpha1',
    kind: 'WasmPlugin',
    metadata: { name: 'login' },
    spec,
  });
  await expectStatus('/get', 403);
  await expectLog(app, /403 - rbac_access_denied.*policy\[login\]/);
  await cluster.ok('kubectl delete wasmplugin login');
  await expectStatus('/get', 200);
});

test('keeps its configuration while istiod is down', async () => {
  await rule('VirtualService', { hosts: ['httpbin'], http: [{ directResponse: { status: 410 } }] });
  await expectStatus('/get', 410);
  await cluster.ok('kubectl scale -n istio-system deploy/istiod --replicas=0');
  await expectLog('curl', /keeping the last one/);
  await cluster.ok('kubectl delete virtualservice httpbin');
  await expectStatus('/get', 410);
  expect((await curlFrom(cluster, 'curl', 'shadow:8000/get')).status).toBe(200);
  await cluster.ok('kubectl scale -n istio-system deploy/istiod --replicas=1');
  await expectStatus('/get', 200);
});
