import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { discard } from '../../../base/lib/http/body.ts';
import { jsonResponse, queryOf, textResponse } from '../../../base/lib/http/message.ts';
import { type HttpHandler, serveHttp } from '../../../base/lib/http/server.ts';
import { streamedResponse } from '../../../base/lib/http/testing/test-network.ts';
import { type Setup, service, source, TestMesh, type TestPod, workload } from './testing/test-mesh.ts';

let mesh: TestMesh;
let client: TestPod;
let server: TestPod;

const echo: HttpHandler = async (request) => {
  const { headers, info, signal, target } = request;
  const query = queryOf(request);
  if (query.has('delay')) await sleep(mesh.clock, Number(query.get('delay')), signal);
  return jsonResponse(Number(query.get('status') ?? 200), {
    ...Object.fromEntries(headers),
    target,
    from: info.source.ip,
  });
};

async function backend(handler = echo, type?: 'sidecar') {
  const pod = await mesh.pod(type);
  await serveHttp(pod.app, 80, handler);
  return pod;
}

const configure = (route: Setup['route'] = {}, cluster: Setup['cluster'] = {}, pod = client) =>
  pod.configure({ route, cluster: { endpoints: [server.endpoint], ...cluster } });
const last = () => client.records.at(-1)!;

async function statuses(count: number, target = '/') {
  const result: number[] = [];
  while (result.length < count) result.push((await client.fetch({ target })).status);
  return result;
}

beforeEach(async () => {
  mesh = new TestMesh();
  [client, server] = [await mesh.pod('sidecar'), await backend(echo, 'sidecar')];
  await configure();
});

afterEach(async () => {
  await mesh.simulation.run(400_000);
  expect(mesh.openConnections).toBe(0);
  expect(await client.admin('/stats?usedonly&filter=upstream.*active')).toBe('');
});

test("two sidecars share one mutual TLS connection and add Envoy's headers", async () => {
  await statuses(2);
  const { headers, body } = await client.fetch({ target: '/?delay=7' });
  expect(headers).toMatchObject({ server: 'envoy', 'x-envoy-upstream-service-time': '7' });
  expect(JSON.parse(body)).toMatchObject({ from: '127.0.0.6', 'x-envoy-attempt-count': '1' });
  expect(body).not.toMatch(/x-forwarded-for|hops/);
  expect(last().attempts).toMatchObject([{ tls: 'ISTIO_MUTUAL', peerIdentity: workload.name }]);
  expect(server.records[0]?.downstream.peerIdentity).toBe(workload.name);
  expect(await client.admin('/stats')).toContain('cluster.web;.upstream_cx_total: 1\n');
});

test("a sidecar removes a gateway's hop count, and keeps its forwarding headers", async () => {
  const gateway = await mesh.pod('router');
  await configure({ rewrite: { path: { type: 'full', value: '/new' } } }, {}, gateway);
  const { headers, body } = await client.fetch({}, gateway.endpoint);
  expect(headers.server).toBe('istio-envoy');
  expect(JSON.parse(body)).toMatchObject({
    target: '/new',
    'x-forwarded-for': client.ip,
    'x-envoy-original-path': '/',
  });
  expect(body).not.toContain('hops');
});

test('pooled connections follow a change of the TLS mode on either side', async () => {
  await client.fetch();
  await configure({}, { tls: { mode: 'DISABLE' } });
  await client.fetch();
  expect(server.records.map(({ downstream }) => downstream.peerIdentity)).toEqual([workload.name, undefined]);
  await server.configure({ mode: 'STRICT' });
  expect((await client.fetch()).body).toMatch(/reset reason: connection termination$/);
  expect(server.records.at(-1)).toMatchObject({ flags: ['NR'], decisions: [{ type: 'tls', rejected: true }] });
});

test('faults are neither timed out nor retried by their own route', async () => {
  const fault = { source, delay: { percent: 100, duration: 2000 }, abort: { percent: 100, status: 500 } };
  await configure({ fault, timeout: 100, retry: { retries: 2, on: ['5xx'] } });
  expect(await client.fetch()).toMatchObject({ status: 500, body: 'fault filter abort' });
  expect(last()).toMatchObject({ duration: 2000, flags: ['DI', 'FI'], cluster: 'web', attempts: [] });
});

test('a request header overrides the timeout', async () => {
  await client.fetch({ target: '/?delay=500', headers: { 'x-envoy-upstream-rq-timeout-ms': '20' } });
  expect(last()).toMatchObject({ status: 504, duration: 20, flags: ['UT'] });
});

test('a full pool queues requests, then overflows, and forgets a client that leaves', async () => {
  await configure({}, { pool: { source, maxConnections: 1, maxPendingRequests: 2, maxRequestsPerConnection: 1 } });
  for (const timeout of [5000, 500, 5000]) {
    client.start({ target: '/?delay=1000', ...timeoutSignal(mesh.clock, timeout) }).catch(() => {});
    await mesh.simulation.run(10);
  }
  expect(await client.fetch()).toMatchObject({
    body: expect.stringMatching(/overflow$/),
    headers: { 'x-envoy-overloaded': 'true' },
  });
  await mesh.simulation.run(3000);
  expect(client.records.map(({ status, duration }) => `${status} ${duration}`)).toEqual([
    '503 0',
    '0 500',
    '200 1000',
    '200 1980',
  ]);
  expect(await client.admin('/stats')).toMatch(/upstream_cx_total: 2\n.*pending_overflow: 1\n.*pending_total: 3\n/s);
});

describe('outlier detection', () => {
  const policy = {
    source,
    consecutive5xxErrors: 2,
    consecutiveGatewayErrors: 0,
    interval: 1000,
    baseEjectionTime: 30_000,
    maxEjectionPercent: 100,
    minHealthPercent: 0,
  };

  test('ejects a failing endpoint, for longer each time', async () => {
    const endpoints = [(await backend(() => textResponse(500))).endpoint, server.endpoint];
    for (const failures of [2, 2, 0, 2]) {
      await configure({}, { endpoints, outlierDetection: policy });
      expect((await statuses(8)).filter((status) => status === 500)).toHaveLength(failures);
      expect(await client.admin('/clusters')).toContain('/failed_outlier_check');
      await mesh.simulation.run(30_500);
    }
  });

  test.each([
    [{}, 503],
    [{ maxEjectionPercent: 10 }, 500],
    [{ minHealthPercent: 50 }, 500],
    [{ consecutive5xxErrors: 0, consecutiveGatewayErrors: 1 }, 500],
  ])('with %j, a single failing endpoint gives %i', async (overrides, status) => {
    await configure({}, { outlierDetection: { ...policy, ...overrides } });
    expect(await statuses(3, '/?status=500')).toEqual([500, 500, status]);
  });
});

test('consistent hashing moves only the keys of a removed endpoint', async () => {
  const endpoints = [await backend(), await backend(), await backend()].map(({ endpoint }) => endpoint);
  const assign = async (count: number) => {
    await configure({}, { endpoints: endpoints.slice(0, count), hash: { type: 'header', name: 'user' } });
    for (let user = 0; user < 30; user++) await client.start({ headers: { user: String(user) } });
    return client.records.splice(0).map(({ attempts }) => attempts[0]?.endpoint.ip);
  };
  const [before, after] = [await assign(3), await assign(2)];
  expect(new Set(before).size).toBe(3);
  expect(new Set(before.filter((ip, user) => ip !== after[user]))).toEqual(new Set([endpoints[2]?.ip]));

  await configure({}, { endpoints, hash: { type: 'cookie', name: 'session', ttl: 0 } });
  const cookie = `a=b; ${(await client.fetch()).headers['set-cookie']?.split(';')[0]}`;
  for (let count = 0; count < 5; count++) await client.fetch({ headers: { cookie } });
  expect(new Set(client.records.map(({ attempts }) => attempts[0]?.endpoint.ip)).size).toBe(1);
});

test('a rate limit survives an unrelated change, and refills', async () => {
  const rateLimit = {
    source,
    statPrefix: 'web',
    maxTokens: 2,
    tokensPerFill: 2,
    fillInterval: 60_000,
    enabledPercent: 100,
    enforcedPercent: 100,
    rateLimitHeaders: true,
  };
  await configure({ rateLimit });
  expect(await statuses(3)).toEqual([200, 200, 429]);
  await configure({ rateLimit }, { balancer: 'random' });
  expect(await client.fetch()).toMatchObject({ body: 'local_rate_limited', headers: { 'x-ratelimit-reset': '30' } });
  await mesh.simulation.run(30_000);
  expect(await statuses(2)).toEqual([200, 429]);
  await configure({ rateLimit: { ...rateLimit, enforcedPercent: 0 } });
  expect(await statuses(3)).toEqual([200, 200, 200]);
  expect(await client.admin('/stats/prometheus')).toContain('envoy_web_http_local_rate_limit_enforced{} 3\n');
});

test('runs rewritten probes under STRICT mutual TLS', async () => {
  const probers = {
    '/a': { httpGet: { port: 80, path: '/?status=302' } },
    '/b': { httpGet: { port: 80, path: '/?status=503' } },
    // Only the kubelet times a probe out.
    '/c': { httpGet: { port: 80, path: '/?delay=2000' }, timeoutSeconds: 1 },
    '/d': { tcpSocket: { port: 80 } },
    '/e': { tcpSocket: { port: 81 } },
  };
  const pod = await mesh.pod('sidecar', { ISTIO_KUBE_APP_PROBERS: JSON.stringify(probers) });
  await pod.configure({ mode: 'STRICT' });
  await serveHttp(pod.app, 80, echo);
  const probes = [...Object.keys(probers), '/f'].map((target) => client.start({ target }, { ip: pod.ip, port: 15020 }));
  expect((await mesh.simulation.finish(Promise.all(probes))).map(({ status }) => status)).toEqual([
    200, 503, 200, 200, 500, 400,
  ]);
});

test('on SIGTERM it fails readiness, and exits when its requests are complete', async () => {
  void client.start({ target: '/?delay=2000' });
  await mesh.simulation.run(10);
  const exited = server.terminate();
  expect(await server.admin('/ready')).toBe('DRAINING\n');
  await mesh.simulation.finish(exited, 2200);
  expect(last().status).toBe(200);
});

describe('bad input', () => {
  test('a loop between gateways ends, despite retries', async () => {
    const [a, b] = [await mesh.pod('router'), await mesh.pod('router')];
    for (const [from, { endpoint }] of [
      [client, a],
      [a, b],
      [b, a],
    ] as const)
      await configure({ retry: { retries: 5, on: ['5xx'] } }, { endpoints: [endpoint] }, from);
    expect((await client.fetch()).status).toBe(508);
    expect(a.records.length + b.records.length).toBe(17);
  });

  test('nested retries multiply, and stop when the client leaves', async () => {
    const middle: TestPod = await backend((request) => middle.http.request(service, request), 'sidecar');
    const setRetries = async (retries: number) => {
      await configure({ retry: { retries, on: ['5xx'] } }, {}, middle);
      await configure({ retry: { retries, on: ['5xx'] } }, { endpoints: [middle.endpoint] });
    };
    await setRetries(2);
    expect(await statuses(1, '/?status=500')).toEqual([500]);
    expect(server.records).toHaveLength(9);
    await setRetries(1e9);
    await expect(client.fetch({ target: '/?status=500', ...timeoutSignal(mesh.clock, 1000) })).rejects.toThrow();
    const sent = server.records.length;
    await mesh.simulation.run(60_000);
    expect(server.records).toHaveLength(sent);
  });

  test('maxRetries limits concurrent retries', async () => {
    await configure({ retry: { retries: 1, on: ['5xx'] } }, { pool: { source, maxRetries: 1 } });
    await mesh.simulation.finish(Promise.all([1, 2].map(() => client.start({ target: '/?status=500&delay=100' }))));
    expect(client.records.map(({ flags }) => flags.join())).toEqual(['UO', 'URX']);
  });

  test.each([{ headers: { big: 'x'.repeat(70_000) } }, { target: `/${'x'.repeat(70_000)}` }])(
    'a huge head gets 431 (%#)',
    async (request) => {
      expect((await client.fetch(request)).status).toBe(431);
      expect(last()).toMatchObject({ flags: ['DPE'], details: 'http1.headers_too_large' });
      expect(await statuses(1)).toEqual([200]);
    },
  );

  test('a request is refused before an expensive regex runs on it', async () => {
    await configure({ match: { withoutHeaders: [{ name: 'user', type: 'regex', value: '.*a.{900}' }] } });
    expect((await client.fetch({ headers: { user: 'a'.repeat(50_000) } })).status).toBe(431);
    expect((await client.fetch({ headers: { user: 'a' } })).status).toBe(200);
  });

  test('an endless response stalls while it is not read, and ends when the client leaves', async () => {
    const pull = vi.fn((controller: ReadableStreamDefaultController) => controller.enqueue(new Uint8Array(65_536)));
    const cancel = vi.fn();
    const endless = await backend(() => streamedResponse({ pull, cancel }), 'sidecar');
    await configure({}, { endpoints: [endless.endpoint, server.endpoint] });
    const response = await client.http.request(service, { target: '/' });
    await mesh.simulation.run(60_000);
    expect(pull.mock.calls.length).toBeLessThan(40);
    expect(await statuses(1)).toEqual([200]);
    discard(response);
    await mesh.simulation.run(10);
    expect(cancel).toHaveBeenCalledOnce();
  });

  test("the proxy's own ports neither loop nor expose the admin interface", async () => {
    for (const ip of ['127.0.0.1', client.ip, server.ip])
      for (const port of [15001, 15006]) await expect(client.fetch({}, { ip, port })).rejects.toThrow('closed');
    expect(client.records.length + server.records.length).toBe(8);
    expect((await client.fetch({ target: '/config_dump' }, { ip: server.ip, port: 15000 })).status).toBe(503);
  });
});
