import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { sleep, timeoutSignal } from '../../base/env/clock.ts';
import { streamOf, toBytes } from '../../base/lib/encoding/bytes.ts';
import { readText } from '../../base/lib/http/body.ts';
import { HttpClient } from '../../base/lib/http/client.ts';
import { jsonResponse, textResponse } from '../../base/lib/http/message.ts';
import { at, streamedResponse, TestNetwork, unreachablePort } from '../../base/lib/http/testing/test-network.ts';
import { connectTls } from '../../base/lib/tls/index.ts';
import { issueCertificate } from '../../base/lib/tls/testing/certificates.ts';
import { accessLogLine } from './access-log.ts';
import { ProxyEngine } from './engine.ts';
import { ListenerManager } from './listeners.ts';
import type { Route, UpstreamCluster } from './model.ts';
import { cluster, listener } from './testing/config.ts';

const [echo, slow, failing, closing, notHttp, refusing, custom] = [81, 82, 83, 84, 85, 86, 87];
let net: TestNetwork;
let engine: ProxyEngine;
let listeners: ListenerManager;

beforeEach(async () => {
  net = new TestNetwork();
  engine = new ProxyEngine(net.env, net.host);
  listeners = new ListenerManager(net.env, net.host, engine);
  await net.serve(echo, async (request) =>
    jsonResponse(200, {
      ...Object.fromEntries(request.headers),
      target: request.target,
      size: (await readText(request)).length,
    }),
  );
  await net.serve(slow, ({ signal }) => sleep(net.env.clock, 5000, signal).then(() => textResponse(200, 'slow')));
  await net.serve(failing, (request) => readText(request).then(() => textResponse(503, 'failing')));
  await net.script(closing);
  await net.script(notHttp, 'hello\r\n');
});

afterEach(async () => {
  await net.simulation.run(400_000);
  expect(net.openConnections).toBe(0);
  for (const upstream of engine.upstreams.values())
    for (const endpoint of upstream.config.endpoints) expect(upstream.activeRequests(endpoint)).toBe(0);
});

const configure = (route: Partial<Route>, ...clusters: UpstreamCluster[]) =>
  listeners.apply({ listeners: [listener(80, route)], clusters });
const lastRecord = () => engine.records.at(-1)!;
const upload = (size: number) => net.fetch(80, { method: 'POST', body: streamOf(new Uint8Array(size)) });

test('rewrites, changes headers and records the request', async () => {
  const add = [{ name: 'A', value: 'backend' }];
  const route: Partial<Route> = {
    rewrite: { host: 'inner', path: { type: 'full', value: '/new' } },
    requestHeaders: {
      set: [
        { name: 'a', value: 'route' },
        { name: 'Content-Length', value: '9' },
      ],
      remove: ['B'],
    },
    backends: [{ cluster: 'web', weight: 1, responseHeaders: { add }, requestHeaders: { set: add } }],
  };
  await configure(route, cluster('web', echo));
  const { headers, body } = await net.fetch(80, { target: '/old?q', headers: { a: '1', b: '2', 'user-agent': 'a"b' } });
  expect(JSON.parse(body)).toMatchObject({
    host: 'inner',
    target: '/new?q',
    a: 'backend',
    'x-request-id': lastRecord().requestId,
  });
  expect(JSON.parse(body)).not.toHaveProperty('b');
  expect(headers.a).toBe('backend');
  const line = accessLogLine({ record: lastRecord() });
  expect(line).toContain(`"GET /old?q HTTP/1.1" 200 - via_upstream - "-" 0 ${body.length} 0 0 "10.244.0.2" "a\\"b"`);
  expect(line).toContain('httproute/default/web/spec.rules[0]');
});

const invalidHeader = { set: [{ name: 'a', value: '\n' }] };

test.each<[Partial<Route>, number[], number, string, RegExp]>([
  [{ match: { method: 'PUT' } }, [], 404, 'NR', /^$/],
  [{ directResponse: { status: 418, body: 'tea' } }, [], 418, '', /tea/],
  [{ redirect: { status: 301 } }, [], 301, '', /^$/],
  [{ backends: [] }, [], 500, '', /^$/],
  [{ backends: [{ cluster: 'other', weight: 1 }] }, [], 503, 'NC', /^$/],
  [{ requestHeaders: invalidHeader }, [echo], 500, '', /invalid header "a"/],
  [{ responseHeaders: invalidHeader }, [echo], 500, '', /invalid header "a"/],
  [{}, [], 503, 'UH', /^no healthy upstream$/],
  [{}, [unreachablePort], 503, 'UF', /connection timeout$/],
  [{}, [closing], 503, 'UC', /connection termination$/],
  [{}, [notHttp], 502, 'UPE', /protocol error$/],
  [{ timeout: 100, retry: { retries: 1, on: ['5xx'] } }, [slow, echo], 504, 'UT', /^upstream request timeout$/],
  [{ idleTimeout: 100 }, [slow], 504, 'SI', /^stream timeout$/],
  [{ perTryTimeout: 100, retry: { retries: 1, on: ['5xx'] } }, [slow, echo], 200, '', /target/],
  [{ retry: { retries: 2, on: ['connect-failure'] } }, [refusing], 503, 'URX,UF', /retried.*connection failure$/],
  [{ retry: { retries: 2, on: ['connect-failure'] } }, [failing, echo], 503, '', /failing/],
  [{ retry: { retries: 2, on: [503] } }, [failing], 503, 'URX', /failing/],
])('%j to ports %j gives %i %s', async (route, ports, status, flags, body) => {
  await configure(route, cluster('web', ...ports));
  expect(await net.fetch(80)).toMatchObject({ status, body: expect.stringMatching(body) });
  expect(engine.records.map((record) => [record.status, record.flags.join()])).toEqual([[status, flags]]);
});

test('splits and mirrors by share, and bounds its records', async () => {
  const mirrored = vi.fn(() => textResponse(500));
  await net.serve(custom, mirrored);
  const backends = [{ cluster: 'other', weight: 0 }, { cluster: 'web', weight: 3 }, { weight: 1 }];
  await configure(
    { backends, mirrors: [{ cluster: 'copy', percent: 20 }] },
    cluster('web', echo),
    cluster('copy', custom),
  );
  for (let count = 0; count < 510; count++) await net.start(80);
  const share = (status: number) => engine.records.filter((record) => record.status === status).length / 500;
  expect(engine.records).toHaveLength(500);
  expect(share(200)).toBeCloseTo(0.75, 1);
  expect(share(200) + share(500)).toBe(1);
  expect(mirrored.mock.calls.length / 510).toBeCloseTo(0.15, 1);
});

test('resends a body only if it was buffered or is unread', async () => {
  const route = { retry: { retries: 1, on: ['5xx' as const] } };
  await configure(route, cluster('web', failing, echo));
  expect(JSON.parse((await upload(200_000)).body).size).toBe(200_000);
  expect(lastRecord().attempts.map(({ status }) => status)).toEqual([503, 200]);
  expect((await upload(1_200_000)).status).toBe(503);
  await configure(route, cluster('web', echo, refusing));
  expect(JSON.parse((await upload(1_200_000)).body).size).toBe(1_200_000);
  expect(lastRecord().attempts).toMatchObject([{ error: 'connection refused' }, { status: 200 }]);
});

test('limits requests in flight, and frees the slot of a client that leaves', async () => {
  await configure({}, { ...cluster('web', slow), maxRequests: 1 });
  const abandoned = net.start(80, timeoutSignal(net.env.clock, 100)).catch(() => {});
  expect(await net.fetch(80)).toMatchObject({ status: 503, headers: { 'x-envoy-overloaded': 'true' } });
  await net.simulation.finish(abandoned);
  expect(lastRecord()).toMatchObject({ status: 0, flags: ['DC'], duration: 100 });
  expect((await net.fetch(80)).status).toBe(200);
});

test('least-request avoids a busy endpoint', async () => {
  await configure({}, { ...cluster('web', slow, echo), balancer: 'least-request' });
  for (let count = 0; count < 20; count++) {
    void net.start(80);
    await net.simulation.run(10);
  }
  expect(engine.records).toHaveLength(19);
});

test('a timeout during the response body resets the client', async () => {
  await net.serve(custom, () => streamedResponse({}));
  await configure({ timeout: 100 }, cluster('web', custom));
  await expect(net.fetch(80)).rejects.toThrow('reset');
  expect(lastRecord()).toMatchObject({ status: 200, flags: ['UT'] });
});

test('a WebSocket outlives the request timeout', async () => {
  const headers = { upgrade: 'websocket' };
  await net.serve(custom, () => ({ ...textResponse(101, '', headers), tunnel: new TransformStream() }));
  await configure({ timeout: 100 }, cluster('web', custom));
  const { tunnel } = await net.client.request(at(80), { target: '/', headers });
  await net.simulation.run(1000);
  await streamOf(toBytes('ping')).pipeTo(tunnel!.writable);
  expect(await readText({ body: tunnel!.readable })).toBe('ping');
  expect(lastRecord()).toMatchObject({ status: 101, flags: [], bytesSent: 4 });
});

test('ends a routing loop, even with retries and mirrors', async () => {
  await configure({ retry: { retries: 3, on: ['5xx'] }, mirrors: [{ cluster: 'web' }] }, cluster('web', 80));
  expect((await net.fetch(80)).status).toBe(508);
  await net.simulation.run(20_000);
  expect(engine.records.length).toBeLessThan(150);
});

test('adds CORS headers for allowed origins', async () => {
  const origin = 'https://a.example';
  await configure(
    { cors: { allowOrigins: [{ type: 'exact', value: origin }], allowMethods: ['*'] } },
    cluster('web', echo),
  );
  const preflight = await net.fetch(80, {
    method: 'OPTIONS',
    headers: { origin, 'access-control-request-method': 'PUT' },
  });
  expect(preflight).toMatchObject({ body: '', headers: { 'access-control-allow-methods': 'PUT' } });
  const allowed = async (origin: string) =>
    (await net.fetch(80, { headers: { origin } })).headers['access-control-allow-origin'];
  expect([await allowed(origin), await allowed('https://b.example')]).toEqual([origin, undefined]);
});

test('completes a request whose listener and cluster were removed', async () => {
  await configure({}, cluster('web', slow));
  const response = net.start(80);
  await net.simulation.run(10);
  await listeners.apply({ listeners: [], clusters: [] });
  await expect(net.fetch(80)).rejects.toThrow('refused');
  expect((await net.simulation.finish(response)).body).toBe('slow');
});

test('selects certificates by SNI and rejects misdirected requests', async () => {
  const certificates = [await issueCertificate('a.example'), await issueCertificate('b.example')];
  const tls = certificates.map(({ name, cert, key }) => ({ domains: [name], certificate: cert, privateKey: key }));
  await configure({}, cluster('web', echo));
  await net.fetch(80);
  await listeners.apply({ listeners: [{ ...listener(80), tls }], clusters: [cluster('web', echo)] });
  expect((await net.fetch(80)).status).toBe(421);

  const https = (serverName: string, host = serverName) => {
    const options = { now: net.env.clock.now(), serverName, ca: certificates.map(({ cert }) => cert).join('\n') };
    const dial = async (ip: string, port: number) => connectTls(await net.host.dial(ip, port), options);
    return net.fetch(80, { headers: { host } }, new HttpClient({ ...net.host, dial }));
  };
  for (const { name } of certificates) expect((await https(name)).body).toContain('"x-forwarded-proto":"https"');
  expect((await https('a.example', 'b.example')).status).toBe(421);
  await expect(https('c.example')).rejects.toThrow();
  expect(net.logs).toEqual([expect.stringContaining('TLS handshake error')]);
});
