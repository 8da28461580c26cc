// Client certificates on their way from the user's kubectl, through both ends of the bridge, to the API server.

import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { type RequestOptions, request } from 'node:https';
import { connect } from 'node:tls';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { openInvitedPage } from '../../cli/bridge/testing/invited-page.ts';
import { certificateHeader } from '../../kubernetes/api/endpoints/client-certificate.ts';
import { type KeyPairPem, openAuthority } from '../../kubernetes/controllers/certificates/authority.ts';
import { defaultClusterConfig as config } from '../config/config.ts';
import { makePki } from '../config/pki.ts';
import { startInProcessCluster } from '../in-process/in-process-cluster.ts';
import { nodeHost } from '../in-process/node-host.ts';
import { storedKey } from '../storage/site/server-keys.ts';
import { PageBridge } from './page-bridge.ts';

const clock = new ScaledClock();
const pki = await makePki(config, clock.now());
const authority = await openAuthority(clock.now(), pki.authority);
const jane = await authority.issueClient('jane', ['developers']);
const frontKey = 'front-key';
const disks = createMemoryDisks();
const cluster = startInProcessCluster({ config, host: nodeHost({ openDisk: disks.open }), plan: { pki, frontKey } });
const page = await openInvitedPage(clock, {});
const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
let bridge: PageBridge;
let endpoint: { host: string; port: number; ca: Buffer };
let admin: { authorization: string };

beforeAll(async () => {
  vi.stubGlobal('addEventListener', () => {});
  vi.stubGlobal('location', { href: new URL('/', page.server.url.replace('ws', 'http')).href });
  await storedKey('bridge').write(page.server.key);
  bridge = new PageBridge(cluster, clock, { frontKey, used() {}, retry() {}, addNode() {}, removeNode() {} });
  await vi.waitUntil(() => existsSync(page.kubeconfig), 30_000);
  const { clusters, users } = parse(readFileSync(page.kubeconfig, 'utf8'));
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  endpoint = { host: '127.0.0.1', port: Number(new URL(server).port), ca: Buffer.from(ca, 'base64') };
  admin = { authorization: `Bearer ${users[0].user.token}` };
  await vi.waitUntil(async () => (await whoami({ headers: admin })).includes('kubernetes-admin'), 50_000);
}, 90_000);
afterAll(async () => {
  bridge.end();
  await page.close();
  await cluster.stop();
  clock.close();
  vi.unstubAllGlobals();
});

const holding = ({ certificate, key }: KeyPairPem) => ({ cert: certificate, key });

/** The user and groups, or the error's message. */
async function whoami(options: RequestOptions): Promise<string> {
  const sent = request({ ...endpoint, ...options, path, method: 'POST' }).setHeader('content-type', 'application/json');
  const [response] = await once(sent.end('{}'), 'response');
  const { message, status } = JSON.parse((await response.toArray()).join(''));
  return message ?? `${status.userInfo.username} ${status.userInfo.groups}`;
}

test("a certificate from the cluster's CA authenticates its subject, and takes precedence over a token", async () => {
  expect(await whoami(holding(jane))).toBe('jane developers,system:authenticated');
  expect(await whoami({ ...holding(jane), headers: admin })).toBe('jane developers,system:authenticated');
});

test('a certificate that is foreign, expired or for a server is rejected, unless a token comes with it', async () => {
  const lastYears = await openAuthority(clock.now() - 400 * 86_400_000, pki.authority);
  const foreign = await openAuthority(clock.now());
  for (const pair of [await foreign.issueClient('jane', []), await lastYears.issueClient('jane', []), pki.apiServer]) {
    expect(await whoami(holding(pair))).toBe('Unauthorized');
    expect(await whoami({ ...holding(pair), headers: admin })).toContain('kubernetes-admin');
  }
});

test('a certificate in a header, without its key, authenticates nobody', async () => {
  const der = jane.certificate.replace(/-----[^-]+-----|\s/g, '');
  for (const value of [der, `x509.${der}`, `${frontKey} x509.${der}`])
    expect(await whoami({ headers: { [certificateHeader]: value } })).toContain('User "system:anonymous" cannot');
  expect(await whoami({ headers: { authorization: `Bearer x509.${der}` } })).toBe('Unauthorized');
  // Pods reach the API server without the bridge.
  const headers = { authorization: '', [certificateHeader]: `guess x509.${der}` };
  expect(await (await cluster.fetch('/api', { headers })).text()).toContain('system:anonymous');
});

test('a client cannot renegotiate, which could replace its certificate', async () => {
  const socket = connect({ ...endpoint, ...holding(jane), maxVersion: 'TLSv1.2' });
  await once(socket, 'secureConnect');
  const outcome = new Promise((resolve) => socket.on('error', resolve).resume().renegotiate({}, resolve));
  expect(await outcome).toMatchObject({ code: 'ERR_SSL_NO_RENEGOTIATION' });
  socket.destroy();
});
