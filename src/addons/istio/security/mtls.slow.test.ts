import { X509Certificate } from 'node:crypto';
import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { expect, test } from 'vitest';
import { sleep } from '../../../base/env/clock.ts';
import { TestNetwork } from '../../../base/lib/http/testing/test-network.ts';
import { socketPair } from '../../../base/lib/memory-socket.ts';
import { issueCertificate } from '../../../base/lib/tls/testing/certificates.ts';
import { defaultMeshConfig } from '../api/index.ts';
import { securityConfigFor } from '../api/security/select.ts';
import type { ProxyContext } from '../proxy/hooks.ts';
import { type Authority, issueWorkloadCertificate } from './ca.ts';
import { createCsr, createRoot, inspectCertificate, signCsr } from './pki.ts';
import { createProxySecurity } from './proxy.ts';

const minute = 60_000;
const hour = 60 * minute;
const id = (account: string, domain = 'cluster.local') => `spiffe://${domain}/ns/shop/sa/${account}`;
const config = securityConfigFor(
  {
    mesh: defaultMeshConfig,
    peerAuthentications: [],
    requestAuthentications: [],
    authorizationPolicies: [],
    sidecars: [],
    envoyFilters: [],
    wasmPlugins: [],
    trafficExtensions: [],
  },
  { namespace: 'shop', labels: {} },
);

async function newAuthority(now: number): Promise<Authority> {
  const keyPair = await createRoot('cluster.local', now);
  return { ...keyPair, ...inspectCertificate(keyPair.cert), root: keyPair.cert, intermediates: '' };
}

async function setUp() {
  const network = new TestNetwork();
  const { env, simulation } = network;
  const istiod = { authority: await newAuthority(env.clock.now()), up: true, issued: 0 };
  async function start(account: string, trustDomain = 'cluster.local') {
    const callIstiod = async (_: string, body: object) => {
      if (!istiod.up) throw new Error('connection refused');
      istiod.issued++;
      const username = `system:serviceaccount:shop:${account}`;
      return issueWorkloadCertificate(istiod.authority, body, { username, trustDomain, now: env.clock.now() });
    };
    const proxy = createProxySecurity({
      env,
      host: network.container({ env: { SECRET_TTL: '24m' } }),
      callIstiod,
    } as ProxyContext);
    proxy.configure({ ...config, trustDomains: [trustDomain, 'cluster.local'] });
    await simulation.finish(proxy.ready);
    return proxy;
  }
  const server = await start('api');
  /** What the client and then the server learn: the peer's identity, or an error. */
  async function handshake(client: typeof server, subjectAltNames = [id('api')]) {
    const [near, far] = socketPair();
    const sides = [client.connectMtls(near, { alpn: [], subjectAltNames }), server.acceptMtls(far, { alpn: [] })];
    return simulation.finish(Promise.all(sides.map((side) => side.then(({ peer }) => peer?.uris[0], String))));
  }
  const wait = (duration: number) => simulation.finish(sleep(env.clock, duration), duration + hour);
  return { env, simulation, istiod, server, start, handshake, wait, logs: network.logs };
}

test('certificates that expired during a sleep are replaced at once', async () => {
  const { simulation, start, handshake, wait } = await setUp();
  const web = await start('web');
  simulation.stepDate(8 * hour);
  await wait(1000);
  expect(await handshake(web)).toEqual([id('api'), id('web')]);
});

test('each side learns the identity of the other, and the client checks it', async () => {
  const { start, handshake } = await setUp();
  const web = await start('web');
  expect(await handshake(web)).toEqual([id('api'), id('web')]);
  expect((await handshake(web, [id('db')]))[0]).toContain(`"${id('api')}" is not ${id('db')}`);
});

test('another trust domain is accepted only as an alias', async () => {
  const { server, start, handshake } = await setUp();
  const web = await start('web', 'old.test');
  expect((await handshake(web))[1]).toContain('is not in the trust domain cluster.local');
  server.configure({ ...config, trustDomains: ['cluster.local', 'old.test'] });
  expect(await handshake(web)).toEqual([id('api'), id('web', 'old.test')]);
});

test('accepts an OpenSSL client with TLS 1.2, unless the mesh requires 1.3', async () => {
  const { env, istiod, server } = await setUp();
  const { csr, key } = await createCsr();
  const cert = await signCsr(istiod.authority, csr, [id('web')], env.clock.now(), hour);
  const accept = () => {
    const [near, far] = socketPair();
    const socket = Duplex.fromWeb(near as Parameters<typeof Duplex.fromWeb>[0]).on('error', () => {});
    connect({ socket, cert, key, maxVersion: 'TLSv1.2', rejectUnauthorized: false }).on('error', () => {});
    return server.acceptMtls(far, { alpn: [] });
  };
  expect((await accept()).peer?.uris).toEqual([id('web')]);
  server.configure({ ...config, requireTls13: true });
  await expect(accept()).rejects.toThrow('requires TLS 1.3');
});

test('certificates rotate at half of their lifetime, expire while istiod is down, and recover', async () => {
  const { istiod, start, handshake, wait, logs } = await setUp();
  const web = await start('web');
  await wait(49 * minute);
  expect(istiod.issued).toBe(2 * 5);
  istiod.up = false;
  await wait(22 * minute);
  expect(await handshake(web)).toEqual([id('api'), id('web')]);
  await wait(1.1 * minute);
  expect((await handshake(web))[0]).toContain('certificate has expired');
  expect(logs.filter((line) => line.includes('connection refused'))).toHaveLength(2);
  istiod.up = true;
  await wait(60_000);
  expect(await handshake(web)).toEqual([id('api'), id('web')]);
});

test('proxies follow a change of root, here to an RSA intermediate', async () => {
  const { istiod, server, start, handshake, wait } = await setUp();
  const root = await issueCertificate('root');
  const { cert, key } = await issueCertificate('intermediate', { issuer: root, isCa: true, rsa: true });
  istiod.authority = { ...inspectCertificate(cert), cert, key, root: root.cert, intermediates: cert };
  const web = await start('web');
  expect((await handshake(web))[0]).toContain('unable to get local issuer certificate');
  server.configure({ ...config, rootCertificate: root.cert });
  await wait(1000);
  expect(await handshake(web)).toEqual([id('api'), id('web')]);
});

test('the CA issues certificates that OpenSSL accepts, and rejects bad requests', async () => {
  const now = Date.UTC(2030);
  const authority = await newAuthority(now);
  const { csr } = await createCsr();
  const issue = (request: object, username = 'system:serviceaccount:shop:web') =>
    issueWorkloadCertificate(authority, request, { username, trustDomain: 'cluster.local', now });
  const leaf = new X509Certificate((await issue({ csr })).chain);
  const root = new X509Certificate(authority.root);
  expect(Date.parse(leaf.validTo) - now).toBe(24 * hour);
  expect([leaf.subjectAltName, leaf.ca, leaf.checkIssued(root), leaf.verify(root.publicKey)]).toEqual([
    `URI:${id('web')}`,
    false,
    true,
    true,
  ]);
  await expect(issue({ csr }, 'kubernetes-admin')).rejects.toMatchObject({ status: 403 });
  await expect(issue({ csr: 'text' })).rejects.toMatchObject({ status: 400 });
  await expect(issue({ csr, lifetime: 1e12 })).rejects.toMatchObject({ status: 400 });
});
