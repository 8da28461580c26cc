import { createPrivateKey, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import * as net from 'node:net';
import { Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import * as tls from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { collect, streamOf, toBytes } from '../encoding/bytes.ts';
import { type AcceptOptions, acceptTls, type ConnectOptions, connectTls, keyPairError } from './index.ts';
import { mbedtls } from './mbedtls/module.ts';
import type { Transport } from './stream.ts';
import { issueCertificate } from './testing/certificates.ts';

const now = Date.UTC(2030);
const issuer = await issueCertificate('root');
const ca = issuer.cert;
const identity = 'spiffe://cluster.local/ns/shop/sa/cart';
const ec = await issueCertificate('ec.test', { issuer });
const rsa = await issueCertificate('rsa.test', { issuer, rsa: true });
const workload = await issueCertificate(identity, { issuer });
const otherCa = await issueCertificate('root');
const untrusted = await issueCertificate(identity, { issuer: otherCa });
const bySni = (name?: string) => [ec, rsa].find((each) => each.name === name);
const payload = randomBytes(100_000);

const transportOf = (socket: net.Socket) =>
  ({ readable: Readable.toWeb(socket), writable: Writable.toWeb(socket) }) as Transport;

async function listen(server: net.Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { host: '127.0.0.1', port: (server.address() as net.AddressInfo).port, allowHalfOpen: true };
}

/** Two connected transports, which deliver at most `size` bytes at a time. */
function pipe(size = 65536): [Transport, Transport] {
  const oneWay = () =>
    new TransformStream<Uint8Array, Uint8Array>({
      transform(chunk, controller) {
        for (let at = 0; at < chunk.length; at += size) controller.enqueue(chunk.subarray(at, at + size));
      },
    });
  const [up, down] = [oneWay(), oneWay()];
  return [
    { readable: down.readable, writable: up.writable },
    { readable: up.readable, writable: down.writable },
  ];
}

const mutualTls = ([client, server] = pipe()) =>
  Promise.all([
    connectTls(client, { now, ca, keyPair: workload, verify: 'chain', serverName: 'any.test' }),
    acceptTls(server, { now, ca, keyPair: workload }),
  ]);

describe.each(['TLSv1.2', 'TLSv1.3'] as const)('with OpenSSL, %s', (version) => {
  async function accept(ours: Partial<AcceptOptions>, theirs: tls.ConnectionOptions) {
    const server = net.createServer({ allowHalfOpen: true });
    const client = tls.connect({ ...(await listen(server)), ca, servername: ec.name, maxVersion: version, ...theirs });
    client.on('error', () => {});
    const [socket] = await once(server, 'connection');
    return { client, connection: await acceptTls(transportOf(socket), { now, keyPair: bySni, ...ours }) };
  }

  async function connect(ours: Partial<ConnectOptions>, theirs: tls.TlsOptions = {}) {
    const server = tls.createServer({ ...ec, maxVersion: version, allowHalfOpen: true, ...theirs }, (socket) =>
      socket.on('error', () => {}).pipe(socket),
    );
    return connectTls(transportOf(net.connect(await listen(server))), { now, ca, serverName: ec.name, ...ours });
  }

  it.each([ec.name, rsa.name])('serves the certificate of %s and echoes data', async (servername) => {
    const { client, connection } = await accept(
      { alpn: ['http/1.1'] },
      { servername, ALPNProtocols: ['h2', 'http/1.1'] },
    );
    expect(connection).toMatchObject({ serverName: servername, alpn: 'http/1.1', version, peer: undefined });
    const [echo] = await Promise.all([buffer(client.end(payload)), connection.readable.pipeTo(connection.writable)]);
    expect(echo.equals(payload)).toBe(true);
  });

  it('negotiates another group than the client prefers', async () => {
    expect((await accept({}, { ecdhCurve: 'X448:P-256' })).connection.version).toBe(version);
  });

  it('rejects an unknown server name', async () => {
    await expect(accept({}, { servername: 'other.test' })).rejects.toThrow('no certificate for server name');
  });

  it('verifies client certificates', async () => {
    expect((await accept({ ca }, workload)).connection.peer).toMatchObject({ verified: true, uris: [identity] });
    await expect(accept({ ca }, {})).rejects.toThrow('No client certification');
    await expect(accept({ ca }, untrusted)).rejects.toMatchObject({ reason: 'untrusted' });
    await expect(accept({ ca: '' }, workload)).rejects.toMatchObject({ reason: 'invalid-ca' });
    await expect(accept({ ca, now: Date.UTC(2101) }, workload)).rejects.toMatchObject({ reason: 'expired' });
  });

  it('connects with a client certificate', async () => {
    const connection = await connect({ keyPair: rsa }, { ca, requestCert: true });
    expect(connection.peer).toMatchObject({ verified: true, subject: 'CN=ec.test', dnsNames: ['ec.test'] });
    const [echo] = await Promise.all([collect(connection.readable), streamOf(payload).pipeTo(connection.writable)]);
    expect(payload.equals(echo)).toBe(true);
    const anonymous = connect({}, { ca, requestCert: true }).then(({ readable }) => collect(readable));
    await expect(anonymous).rejects.toThrow(/alert (certificate required|handshake failure)/);
  });

  it.each([
    ['untrusted', { ca: otherCa.cert }],
    ['untrusted', { ca: undefined }],
    ['untrusted', { ca: otherCa.cert, verify: 'chain' }],
    ['name-mismatch', { serverName: 'other.test' }],
    ['name-mismatch', { serverName: '127.0.0.1' }],
    ['expired', { now: Date.UTC(1999) }],
    ['expired', { now: Date.UTC(2101) }],
  ] as const)('rejects a server certificate: %s (%#)', async (reason, options) => {
    await expect(connect(options)).rejects.toMatchObject({ reason });
    expect((await connect({ ...options, verify: 'none' })).peer?.verified).toBe(false);
  });

  it('accepts a certificate that is valid by the real date only', async () => {
    const lagging = { now: Date.UTC(1999), realDate: Date.UTC(2001) };
    expect((await connect(lagging)).peer?.verified).toBe(true);
    await expect(connect({ ...lagging, ca: otherCa.cert })).rejects.toMatchObject({ reason: 'untrusted' });
    await expect(connect({ ...lagging, realDate: Date.UTC(1999, 6) })).rejects.toThrow('not yet valid');
  });

  it('accepts an intermediate certificate only if it is a CA', async () => {
    const through = async (isCa: boolean) => {
      const intermediate = await issueCertificate('intermediate', { issuer, isCa });
      const { cert, key } = await issueCertificate('127.0.0.1', { issuer: intermediate });
      return connect({ serverName: '127.0.0.1' }, { cert: cert + intermediate.cert, key });
    };
    expect(await through(true)).toMatchObject({ serverName: undefined, peer: { verified: true } });
    await expect(through(false)).rejects.toMatchObject({ reason: 'untrusted' });
  });
});

it('reassembles fragmented records, and passes on half-close', async () => {
  const [client, server] = await mutualTls(pipe(3));
  expect([client.peer?.uris, server.peer?.uris, server.serverName]).toEqual([[identity], [identity], 'any.test']);
  void streamOf(toBytes('request')).pipeTo(client.writable);
  void streamOf(await collect(server.readable)).pipeTo(server.writable);
  expect(await collect(client.readable)).toEqual(toBytes('request'));
});

it('passes on resets, and frees each session', async () => {
  const before = mbedtls.memory.buffer.byteLength;
  for (let i = 0; i < 15; i++) {
    const [client, server] = await mutualTls();
    await client.writable.abort(new Error('reset'));
    await expect(collect(server.readable)).rejects.toThrow('reset');
  }
  expect(mbedtls.memory.buffer.byteLength - before).toBeLessThan(200_000);
});

it.each([
  ['not-tls', 'GET / HTTP/1.1\r\n\r\n'],
  ['closed', ''],
  ['protocol', '\x16\x03\x01\x00\x05\x01\x00\x00\x01x'],
])('closes the connection after bad input: %s', async (reason, input) => {
  const [client, server] = pipe();
  void streamOf(toBytes(input))
    .pipeTo(client.writable)
    .catch(() => {});
  await expect(acceptTls(server, { now, keyPair: ec })).rejects.toMatchObject({ reason });
  await collect(client.readable);
});

it('aborts a handshake with a silent peer', async () => {
  const abort = new AbortController();
  const handshake = connectTls(pipe()[0], { now, verify: 'none', signal: abort.signal });
  abort.abort(new Error('timeout'));
  await expect(handshake).rejects.toThrow('timeout');
});

it('validates key pairs', () => {
  const convert = (key: string, type: 'pkcs1' | 'sec1') => `${createPrivateKey(key).export({ type, format: 'pem' })}`;
  for (const pair of [ec, rsa, { ...ec, key: convert(ec.key, 'sec1') }, { ...rsa, key: convert(rsa.key, 'pkcs1') }])
    expect(keyPairError(pair)).toBeUndefined();
  for (const { key } of [rsa, workload]) expect(keyPairError({ ...ec, key })).toContain('does not match');
  expect(keyPairError({ ...ec, cert: 'Hello' })).toBe('failed to find any PEM data in certificate input');
  expect(keyPairError({ ...ec, key: ec.cert })).toContain('failed to parse key');
  expect(keyPairError({ ...ec, cert: ec.cert.replace(/\n.*/, '') })).toContain('failed to parse certificate');
});
