import { Duplex as NodeDuplex } from 'node:stream';
import { connect } from 'node:tls';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { streamOf, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { readText } from '../../../base/lib/http/body.ts';
import { resetDuplex } from '../../../base/lib/http/connection.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import { acceptTls, type ConnectOptions, connectTls } from '../../../base/lib/tls/index.ts';
import { issueCertificate } from '../../../base/lib/tls/testing/certificates.ts';
import type { UpstreamTls } from '../../routing/model.ts';
import { inspectHttp, inspectTls } from './inspectors.ts';
import { needMore } from './socket.ts';
import { ca, type Setup, service, source, TestMesh, type TestPod, to, workload } from './testing/test-mesh.ts';

const site = await issueCertificate('db.example', { issuer: ca });
const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
let mesh: TestMesh;
let client: TestPod;
let server: TestPod;

/** Speaks first, and echoes after the client's half-close. */
async function greet({ readable, writable }: Duplex) {
  const writer = writable.getWriter();
  await writer.write(toBytes('hello '));
  await writer.write(toBytes(await readText({ body: readable })));
  await writer.close();
}

const dial = ({ ip, port } = service) => client.app.dial(ip, port);
const dialTls = async (options: Partial<ConnectOptions> = {}, address = service) =>
  connectTls(await dial(address), { now: mesh.clock.now(), ca: ca.cert, serverName: site.name, ...options });
const configure = ({ cluster, ...setup }: Setup = {}, pod = client) =>
  pod.configure({ chains: [{ protocol: 'tcp' }], ...setup, cluster: { endpoints: [server.endpoint], ...cluster } });

async function talk(connection = dial(), text = 'there') {
  const { readable, writable } = await connection;
  streamOf(toBytes(text))
    .pipeTo(writable)
    .catch(() => {});
  return mesh.simulation.finish(readText({ body: readable }));
}

beforeEach(async () => {
  mesh = new TestMesh();
  [client, server] = [await mesh.pod('sidecar'), await mesh.pod('sidecar')];
  await server.app.accept(80, (connection) => greet(connection).catch(() => {}));
  await server.app.accept(443, (connection) =>
    acceptTls(connection, { now: mesh.clock.now(), keyPair: site })
      .then(greet)
      .catch(() => {}),
  );
  await configure();
});

afterEach(async () => {
  await mesh.simulation.run(2000);
  expect(mesh.openConnections).toBe(0);
});

test('a server speaks first inside mutual TLS, until a policy closes the connection', async () => {
  const reader = (await dial()).readable.getReader();
  expect((await mesh.simulation.finish(reader.read())).value).toEqual(toBytes('hello '));
  await server.configure({ denyTcp: true });
  await expect(reader.read()).rejects.toThrow('reset');
});

test('records why a server-first protocol hangs under protocol detection', async () => {
  await configure({ chains: [{ protocol: 'auto' }] });
  const connection = await dial();
  await mesh.simulation.run(5000);
  resetDuplex(connection);
  await mesh.simulation.run(10);
  expect(client.records[0]?.decisions[0]?.message).toContain('server-first');
});

test.each([
  ['auto', 'GET key\r\n'],
  ['auto', 'GE'],
  ['auto', '\x00\x01'],
  ['http', preface],
] as const)('an %s port carries %j as TCP, subject to authorization', async (protocol, text) => {
  await configure({ chains: [{ protocol }] });
  expect(await talk(dial(), text)).toBe(`hello ${text}`);
  expect(client.records).toMatchObject([{ protocol: 'TCP', bytesReceived: text.length, bytesSent: text.length + 6 }]);
  await server.configure({ denyTcp: true });
  expect(await talk(dial(), text).catch(() => '')).toBe('');
});

test('a gateway forwards HTTP/2 only if no route condition would be skipped', async () => {
  const gateway = await mesh.pod('router');
  const chains = [{ protocol: 'http', tcp: undefined } as const];
  await configure({ chains }, gateway);
  expect(await talk(dial(gateway.endpoint), preface)).toBe(`hello ${preface}`);
  await configure({ chains, route: { match: { path: { type: 'prefix', value: '/public' } } } }, gateway);
  expect(await talk(dial(gateway.endpoint), preface)).toContain('505');
});

test.each<[Setup, string]>([
  [{ cluster: { endpoints: [] } }, 'UH'],
  [{ cluster: { endpoints: [{ ip: '10.244.0.99', port: 80 }] } }, 'UF,URX'],
  [{ chains: [{ tcp: to('missing') }] }, 'NC'],
])('%j resets with %s', async (setup, flags) => {
  await configure(setup);
  await expect(talk()).rejects.toThrow('reset');
  expect(client.records[0]?.flags.join()).toBe(flags);
});

test('an idle timeout frees a connection of a full pool', async () => {
  await configure({ cluster: { pool: { source, maxConnections: 1, tcpIdleTimeout: 5000 } } });
  await dial();
  await expect(talk()).rejects.toThrow('reset');
  await mesh.simulation.run(6000);
  expect(await talk()).toBe('hello there');
});

test('a TCP routing loop ends', async () => {
  const gateway = await mesh.pod('router');
  await configure({ cluster: { endpoints: [gateway.endpoint] } }, gateway);
  await expect(talk(dial(gateway.endpoint))).rejects.toThrow('reset');
  expect(gateway.records).toHaveLength(33);
  expect(await talk()).toBe('hello there');
});

test("routes an application's own TLS by SNI, and passes other names through", async () => {
  await configure({ chains: [{ serverNames: ['*.example'] }], cluster: { endpoints: [{ ip: server.ip, port: 443 }] } });
  expect(await talk(dialTls())).toBe('hello there');
  await expect(dialTls({ serverName: 'other.test' })).rejects.toThrow();
  await mesh.simulation.run(10);
  expect(client.records.map(({ cluster }) => cluster)).toEqual(['web', 'passthrough']);
});

test('a MUTUAL gateway checks SNI and the client certificate, and hides its key', async () => {
  const gateway = await mesh.pod('router');
  const tls = {
    source,
    mode: 'MUTUAL' as const,
    certificate: site.cert,
    privateKey: site.key,
    caCertificates: ca.cert,
    subjectAltNames: [workload.name],
  };
  await configure({ chains: [{ serverNames: [site.name], tls }] }, gateway);
  expect(await talk(dialTls({ keyPair: workload }, gateway.endpoint))).toBe('hello there');
  for (const options of [{}, { keyPair: site }, { keyPair: workload, serverName: 'other.test' }])
    await expect(talk(dialTls(options, gateway.endpoint))).rejects.toThrow();
  expect(server.records).toHaveLength(1);
  expect(await gateway.admin('/config_dump')).not.toContain('PRIVATE KEY');
  gateway.http.close();
});

test('a gateway that requires TLS 1.3 refuses TLS 1.2', async () => {
  const gateway = await mesh.pod('router');
  const tls = { source, mode: 'SIMPLE' as const, certificate: site.cert, privateKey: site.key, requireTls13: true };
  await configure({ chains: [{ tls }] }, gateway);
  const socket = NodeDuplex.fromWeb((await dial(gateway.endpoint)) as Parameters<typeof NodeDuplex.fromWeb>[0]);
  connect({ socket, ca: ca.cert, servername: site.name, maxVersion: 'TLSv1.2' }).on('error', () => {});
  await expect.poll(() => gateway.records[0]?.decisions[0]?.message, { timeout: 30_000 }).toContain('requires TLS 1.3');
  expect(await talk(dialTls({}, gateway.endpoint))).toBe('hello there');
});

test.each<[Partial<UpstreamTls>, RegExp]>([
  [{ caCertificates: ca.cert, subjectAltNames: [site.name] }, /hello/],
  [{ insecureSkipVerify: true }, /hello/],
  [{ caCertificates: ca.cert }, /hostname mismatch/],
  [{ caCertificates: ca.cert, subjectAltNames: ['other'] }, /none of the subject alternative names/],
  [{}, /no CA certificate/],
])('originates TLS (%#)', async (tls, outcome) => {
  const endpoints = [{ ip: server.ip, port: 443 }];
  await configure({ cluster: { endpoints, service: { ...source, host: 'web' }, tls: { mode: 'SIMPLE', ...tls } } });
  expect(await talk().catch(() => client.records[0]?.transportFailure)).toMatch(outcome);
});

test('the inspectors wait for the rest of a split message', async () => {
  const hello = await new Promise<Uint8Array>((write) => {
    const transport = { readable: new ReadableStream(), writable: new WritableStream({ write }) };
    void connectTls(transport, { now: 0, verify: 'none', serverName: 'A.example', alpn: ['h2', 'istio'] });
  });
  for (let length = 1; length < hello.length; length++) expect(inspectTls(hello.subarray(0, length))).toBe(needMore);
  expect(inspectTls(hello)).toEqual({ serverName: 'a.example', alpn: ['h2', 'istio'] });
  expect(inspectTls(hello.fill(255, 43))).toBeUndefined();
  const line = toBytes('POST /a HTTP/1.1\r\n');
  for (let length = 1; length < line.length; length++) expect(inspectHttp(line.subarray(0, length))).toBe(needMore);
  expect(inspectHttp(line)).toBe('http');
});
