// A mock credential plugin, and a server on loopback that responds with the credentials that it receives.

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { realClock } from '../../../base/env/scaled-clock.ts';
import { channelStreamType } from '../../../base/lib/http/channel-stream.ts';
import { openTerminal } from '../../../tools/helm/testing/terminal.ts';
import { readAccess } from './kubeconfig.ts';
import { openRequests } from './requests.ts';

vi.setConfig({ testTimeout: 60_000 });

async function selfSigned(name: string) {
  const output = await openTerminal({
    'Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.0',
    'templates/a.yaml': `{{ genCA "${name}" 1 | toJson }}`,
  }).ok('helm template .');
  const pair = JSON.parse(output.slice(output.indexOf('{'))) as { Cert: string; Key: string };
  return { clientCertificateData: pair.Cert, clientKeyData: pair.Key };
}

const [jane, john] = await Promise.all([selfSigned('jane'), selfSigned('john')]);
const root = mkdtempSync(join(tmpdir(), 'drydock-exec-'));
const tls = { cert: jane.clientCertificateData, key: jane.clientKeyData, requestCert: true, rejectUnauthorized: false };
const server = createServer(tls, ({ headers: { authorization }, socket }, response) => {
  response.statusCode = authorization === 'Bearer revoked' ? 401 : 200;
  response.end(`${(socket as TLSSocket).getPeerCertificate().subject?.CN ?? ''}${authorization ?? ''}`);
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const cluster = {
  server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
  'insecure-skip-tls-verify': true,
};
afterAll(() => {
  server.close().closeAllConnections();
  rmSync(root, { recursive: true });
});

const apiVersion = 'client.authentication.k8s.io/v1';
const expired = { expirationTimestamp: '2000-01-01T00:00:00Z' };
const stream = { 'content-type': channelStreamType };
const script = `const { LOG, KUBERNETES_EXEC_INFO } = process.env;
const runs = JSON.parse(fs.readFileSync(LOG));
fs.writeFileSync(LOG, JSON.stringify([...runs, JSON.parse(KUBERNETES_EXEC_INFO)]));
console.log(JSON.stringify({ status: JSON.parse(process.argv[1])[runs.length] }));`;

/** Each run of the plugin prints the next of `statuses`. */
function connect(statuses: object[], overrides = {}, user = {}) {
  const file = join(mkdtempSync(join(root, 'case-')), 'config');
  const log = `${file}.log`;
  const args = ['-e', script, JSON.stringify(statuses)];
  const exec = { apiVersion, command: process.execPath, args, env: [{ name: 'LOG', value: log }], ...overrides };
  const config = {
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    clusters: [{ name: 'a', cluster }],
    users: [{ name: 'a', user: { exec, ...user } }],
  };
  writeFileSync(file, JSON.stringify(config));
  writeFileSync(log, '[]');
  const { handle, close } = openRequests(readAccess(file, 'a'), realClock);
  onTestFinished(close);
  return {
    get: async (headers = {}) => (await handle(new Request('http://cluster/', { headers }))).text(),
    runs: (): unknown[] => JSON.parse(readFileSync(log, 'utf8')),
  };
}

test('requests and streams share one run, which receives KUBERNETES_EXEC_INFO', async () => {
  const { get, runs } = connect([{ token: 'a' }], { provideClusterInfo: true, interactiveMode: 'Never' });
  expect([...(await Promise.all([get(), get(stream)])), await get()]).toEqual(Array(3).fill('Bearer a'));
  expect(runs()).toEqual([{ kind: 'ExecCredential', apiVersion, spec: { interactive: false, cluster } }]);
});

test('a token is refreshed after it expires or is rejected', async () => {
  const { get } = connect([{ token: 'a', ...expired }, { token: 'revoked' }, { token: 'b' }]);
  for (const token of ['a', 'revoked', 'b', 'b']) expect(await get()).toBe(`Bearer ${token}`);
});

test("certificates rotate, and are not sent with a request's own token", async () => {
  const { get } = connect([{ ...jane, ...expired }, john]);
  expect([await get(), await get(), await get(stream)]).toEqual(['jane', 'john', 'john']);
  expect(await get({ authorization: 'Bearer revoked' })).toBe('Bearer revoked');
  expect(await get()).toBe('john');
});

test('static credentials take precedence', async () => {
  expect(await connect([], {}, { token: 'static' }).get()).toBe('Bearer static');
  const certificate = { 'client-certificate-data': btoa(tls.cert), 'client-key-data': btoa(tls.key) };
  expect(await connect([], {}, certificate).get()).toBe('jane');
});

test.each<[RegExp, object[], object]>([
  [/case-.*missing not found.*Install it/, [], { command: './missing', installHint: 'Install it' }],
  [/failed with exit code 3/, [], { args: ['-e', 'process.exit(3)'] }],
  [/did not print an ExecCredential/, [], { args: ['-p', '"secret"'] }],
  [/didn't return a token/, [{}], {}],
  [/not both/, [{ clientKeyData: 'secret' }], {}],
  [/cannot be used/, [{ ...jane, clientKeyData: 'secret' }], {}],
])('a failure is reported without the output, and not retried at once: %s', async (message, statuses, overrides) => {
  const { get, runs } = connect(statuses, overrides);
  expect(await get()).toMatch(message);
  expect(await get()).not.toContain('secret');
  expect(runs()).toHaveLength(statuses.length);
});
