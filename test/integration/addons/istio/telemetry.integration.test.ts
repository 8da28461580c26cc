// Records, traces, explanations, metrics and access logs of real requests, on hollow nodes.

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { type ApiFetch, proxyAdmin } from '../../../../src/addons/istio/api/admin.ts';
import { proxyTypeOf } from '../../../../src/addons/istio/api/index.ts';
import { readRecords, watchRecords } from '../../../../src/addons/istio/api/records.ts';
import { listCalls, matchesQuery } from '../../../../src/explain/addons/istio/traffic/calls.ts';
import { nodeLabel, nodeResolver } from '../../../../src/explain/addons/istio/traffic/labels.ts';
import { explainRequest } from '../../../../src/explain/addons/istio/traffic/request.ts';
import { serviceGraph } from '../../../../src/explain/addons/istio/traffic/service-graph.ts';
import {
  describeSlowest,
  listTraces,
  traceNotes,
  waterfall,
} from '../../../../src/explain/addons/istio/traffic/traces.ts';
import type { Pod } from '../../../../src/kubernetes/api/generated/types.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { curlClient, curlFrom, deploy, fortio, httpbin, shop, tcpEcho } from './support.ts';

let c: AddonCluster;
let pods: Pod[];
const fetch: ApiFetch = (path, init) => c.cluster.fetch(path, init);
const podOf = (app: string) => pods.find(({ metadata }) => metadata.labels?.['app'] === app)!.metadata;

async function configure(group: string, kind: string, spec: object): Promise<void> {
  await c.apply({ apiVersion: `${group}.istio.io/v1`, kind, metadata: { name: 'test' }, spec });
  await c.sleep(2000);
}

const subset = (name: string) => ({ host: 'httpbin', subset: name });
const route = (rule: object) =>
  configure('networking', 'VirtualService', {
    hosts: ['httpbin'],
    http: [{ route: [{ destination: subset('v1') }], ...rule }],
  });

async function observe() {
  const reports = await c.run(
    Promise.all(pods.filter(proxyTypeOf).map(({ metadata }) => readRecords(fetch, metadata))),
  );
  const records = reports.flatMap((report) => report.records);
  const resolve = nodeResolver(pods);
  const edges = serviceGraph(
    reports.flatMap((report) => report.traffic),
    resolve,
    c.now(),
    10_000,
  );
  const calls = listCalls(records, resolve);
  return {
    records,
    edges: Object.fromEntries(
      edges.map((edge) => [`${nodeLabel(edge.source)} > ${nodeLabel(edge.destination)}`, edge]),
    ),
    explain: (query: string) =>
      explainRequest(calls.find(({ record }) => matchesQuery(query, record))!.record, records),
  };
}

beforeAll(async () => {
  c = await startAddonCluster({ addons: ['istio'] });
  await c.ok('kubectl label namespace default istio-injection=enabled');
  await deploy(
    c,
    curlClient(),
    curlClient({ name: 'legacy', labels: { 'sidecar.istio.io/inject': 'false' } }),
    fortio(),
    tcpEcho(),
    httpbin({ versions: ['v1', 'v2'] }),
    shop({ inventory: { env: { LATENCY: '300ms' } }, checkout: { env: { PROPAGATE_TRACE_HEADERS: 'false' } } }),
  );
  const subsets = ['v1', 'v2'].map((version) => ({ name: version, labels: { version } }));
  await configure('networking', 'DestinationRule', { host: 'httpbin', subsets });
  pods = (await c.get<{ items: Pod[] }>('pods')).items;
}, 600_000);
beforeEach(() => c.sleep(12_000));
afterAll(() => c?.stop());

test('a trace follows propagated headers and shows the slow service', async () => {
  await curlFrom(c, 'curl', 'frontend:8080');
  const { records } = await observe();
  const [trace, ...others] = listTraces(records);
  const rows = waterfall(trace!);
  expect(rows.map(({ depth, record }) => `${depth} ${record.reporter.app}`)).toEqual([
    '0 curl',
    '1 frontend',
    '2 frontend',
    '3 catalog',
    '4 catalog',
    '5 inventory',
  ]);
  expect(describeSlowest(rows)).toMatch(/\d{3} ms, in inventory v1/);
  expect([...others, ...traceNotes(trace!, records)]).toEqual([]);
  const spans = trace!.spans.filter(({ reporter }) => reporter.app !== 'catalog');
  expect(
    traceNotes({ ...trace!, spans }, spans)
      .map(({ text }) => text)
      .join(),
  ).toMatch(/parent of 1 span.*server span of 1 call/);
});

test('an application that drops the headers splits its trace, and both parts say so', async () => {
  await curlFrom(c, 'curl', '-X POST frontend:8080/checkout');
  const { records } = await observe();
  const [head, tail] = ['curl', 'checkout'].map(
    (app) => listTraces(records).find(({ root }) => root.reporter.app === app)!,
  );
  expect(head!.spans.map(({ reporter }) => reporter.app)).not.toContain('payments');
  expect(traceNotes(head!, records)).toMatchObject([{ text: expect.stringContaining('may be broken at checkout v1') }]);
  expect(traceNotes(tail!, records)).toMatchObject([{ traceId: head!.id }]);
});

test('the graph and the metrics count each request once, even after its record is evicted', async () => {
  await route({
    route: [
      { destination: subset('v1'), weight: 80 },
      { destination: subset('v2'), weight: 20 },
    ],
  });
  await c.ok('kubectl exec deploy/fortio -- fortio load -qps 0 -c 2 -n 220 http://httpbin:8000/get');
  const { edges, records } = await observe();
  const [v1, v2] = [edges['fortio v1 > httpbin v1']!, edges['fortio v1 > httpbin v2']!];
  expect(records.filter(({ reporter }) => reporter.app === 'fortio')).toHaveLength(200);
  expect(v1).toMatchObject({ count: 220 - v2.count, mtls: v1.count, errors: 0, share: v1.count / 220 });
  const metrics = await c.run(
    proxyAdmin(fetch, podOf('httpbin'), '/stats/prometheus').then((response) => response.text()),
  );
  const line = metrics.split('\n').find((each) => each.startsWith('istio_requests_total'));
  for (const part of ['source_workload="fortio"', 'destination_service_name="httpbin"', `"mutual_tls"} ${v1.count}`])
    expect(line).toContain(part);
});

test('an explanation has the rule, every attempt and the mirrored copy', async () => {
  await route({ retries: { attempts: 1, retryOn: '5xx' }, mirror: subset('v2') });
  await curlFrom(c, 'curl', 'httpbin:8000/status/503');
  const { explain, edges } = await observe();
  const { summary, hops } = explain('5xx');
  expect(summary).toBe('The application in httpbin v1 responded with 503, after 1 retry.');
  expect(hops.map(({ role }) => role).sort()).toEqual([
    'client sidecar',
    'mirrored copy',
    'server sidecar',
    'server sidecar',
  ]);
  expect(hops[0]?.steps[0]?.source).toMatchObject({ kind: 'VirtualService', fieldPath: 'spec.http[0]' });
  for (const version of ['v1', 'v2'])
    expect(edges[`curl v1 > httpbin ${version}`]).toMatchObject({ count: 1, errors: 1 });
});

test.each([
  [{ fault: { abort: { httpStatus: 418, percentage: { value: 100 } } } }, /curl v1 responded with 418.*injected/],
  [{ route: [{ destination: subset('v9') }] }, /curl v1 responded with 503.*subset/],
  [{ timeout: '0.5s' }, /curl v1 responded with 504.*timeout/],
])('a failure caused by %j is attributed to the client proxy', async (rule, summary) => {
  await route(rule);
  await curlFrom(c, 'curl', 'httpbin:8000/delay/1');
  expect((await observe()).explain('error').summary).toMatch(summary);
});

test('a TCP connection counts once, and its two ends are paired', async () => {
  await curlFrom(c, 'curl', '-m 1 tcp-echo:9000');
  await c.sleep(1000);
  const { explain, edges } = await observe();
  expect(edges['curl v1 > tcp-echo v1']).toMatchObject({ protocol: 'tcp', count: 1, mtls: 1, errors: 0 });
  expect(explain('tcp curl').hops.map(({ record }) => record.reporter.app)).toEqual(['curl', 'tcp-echo']);
});

test('a watch delivers only what is new', async () => {
  const watch = watchRecords(fetch, podOf('curl'), new AbortController().signal);
  await c.run(watch.next());
  await curlFrom(c, 'curl', 'httpbin:8000/headers');
  expect((await c.run(watch.next())).value).toMatchObject({
    records: [{ path: '/headers' }],
    traffic: [{ buckets: [{ count: 1 }] }],
  });
  await c.run(watch.return(undefined));
});

test('a Telemetry object filters the access log', async () => {
  await configure('telemetry', 'Telemetry', {
    accessLogging: [{ providers: [{ name: 'envoy' }], filter: { expression: 'response.code >= 400' } }],
  });
  for (const status of [201, 404]) await curlFrom(c, 'curl', `httpbin:8000/status/${status}`);
  await c.sleep(1000);
  const log = await c.ok('kubectl logs deploy/curl -c istio-proxy --since=10s');
  expect(log.match(/"GET .*via_upstream/g)).toEqual(['"GET /status/404 HTTP/1.1" 404 - via_upstream']);
});

test('under STRICT and deny-all, records are readable and name the policy', async () => {
  await configure('security', 'PeerAuthentication', { mtls: { mode: 'STRICT' } });
  await configure('security', 'AuthorizationPolicy', {});
  for (const client of ['curl', 'legacy']) await curlFrom(c, client, 'frontend:8080');
  const { explain, edges } = await observe();
  const culprit = (query: string) =>
    explain(query)
      .hops.at(-1)
      ?.steps.find(({ failed, source }) => failed && source)?.source?.kind;
  expect(explain('403').summary).toContain('The proxy of frontend v1 responded with 403');
  expect([culprit('403'), culprit('tcp')]).toEqual(['AuthorizationPolicy', 'PeerAuthentication']);
  expect(edges['legacy v1 > frontend v1']).toMatchObject({ source: { kind: 'no-proxy' }, errors: 1, mtls: 0 });

  await configure('networking', 'DestinationRule', { host: 'frontend', trafficPolicy: { tls: { mode: 'DISABLE' } } });
  await curlFrom(c, 'curl', 'frontend:8080');
  expect((await observe()).explain('503').summary).toMatch(/frontend v1 closed the connection.*STRICT/);
});
