import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { parse, stringify } from 'yaml';
import { plainCluster } from '../../../../test/conformance/support/plain-cluster.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { channelStreamType } from '../../../base/lib/http/channel-stream.ts';
import { HttpClientLink } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import { type Headless, startHeadless } from '../headless/headless.ts';
import type { PageEndpoint } from '../site/kubectl-bridge.ts';
import { openSite, type Site } from '../site/site.ts';
import { readAccess } from './kubeconfig.ts';
import { isReadOnly, openRemoteProxy } from './proxy.ts';

const folder = mkdtempSync(join(tmpdir(), 'drydock-window-'));
const clock = new ScaledClock();
const sites: { site: Site; end: PageEndpoint }[] = [];
let cluster: Headless;

// biome-ignore lint/suspicious/noExplicitAny: kubeconfigs are changed in all their parts
type Any = any;
let count = 0;
/** The cluster's kubeconfig, changed. */
function kubeconfig(change: (config: Any) => void = () => {}): string {
  const config = parse(cluster.kubeconfig);
  change(config);
  const file = join(folder, `config-${count++}`);
  writeFileSync(file, stringify(config));
  return file;
}

beforeAll(async () => {
  writeFileSync(join(folder, 'index.html'), 'page');
  cluster = await startHeadless({ ...plainCluster, hollowNodes: 0, controllers: false });
});
afterAll(async () => {
  for (const { site, end } of sites) {
    await end.close();
    await site.close();
  }
  await cluster.stop();
  clock.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Opens an authorized page. */
async function openPage(file: string, write = false) {
  let end!: PageEndpoint;
  const site = await openSite({
    directory: folder,
    port: 0,
    routes: [(request) => end.route(request)],
    upgrade: (...connection) => end.upgrade(...connection),
  });
  end = openRemoteProxy({ access: readAccess(file), write, site: site.url, clock, print: () => {} });
  sites.push({ site, end });
  const invitation = end.invitation().split('#bridge=')[1] as string;
  const key = await (await fetch(`${site.url}bridge`, { method: 'POST', body: invitation })).text();
  const { socket, first } = await connect(site, key);
  const link = new HttpClientLink(new SocketLink(socket as unknown as Socket));
  const send = (path: string, init?: RequestInit) => link.fetch(`http://cluster${path}`, init);
  return { site, invitation, key, request: send, welcome: JSON.parse(first) };
}

/** Resolves with the server's first message or its close reason. */
function connect(site: Site, key: string, origin = site.url.slice(0, -1)) {
  const socket = new WebSocket(`${site.url.replace('http', 'ws')}bridge`, { origin });
  return new Promise<{ socket: WebSocket; first: string }>((resolve) => {
    const settle = (first: string) => resolve({ socket, first });
    socket.on('open', () => socket.send(key));
    socket.on('error', ({ message }) => settle(message));
    socket.on('close', (code) => settle(String(code)));
    socket.once('message', (data) => settle(String(data)));
  });
}

const whoami = async (send: (path: string, init?: RequestInit) => Promise<Response>, headers = {}) => {
  const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
  const body = JSON.stringify({ apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' });
  const init = { method: 'POST', body, headers: { 'content-type': 'application/json', ...headers } };
  return ((await (await send(path, init)).json()) as Any).status?.userInfo?.username;
};

describe('the page', () => {
  it('reads and watches the cluster, and receives no credentials', async () => {
    const { request, welcome } = await openPage(kubeconfig());
    expect(welcome).toEqual({
      context: 'drydock',
      cluster: 'drydock',
      user: 'kubernetes-admin',
      server: `${cluster.url}/`,
      write: false,
    });
    const namespaces = (await (await request('/api/v1/namespaces')).json()) as Any;
    expect(namespaces.items.map(({ metadata }: Any) => metadata.name)).toContain('default');
    const stop = new AbortController();
    const watch = await request('/api/v1/namespaces?watch=1', { signal: stop.signal });
    const { value } = (await watch.body?.getReader().read()) ?? {};
    expect(JSON.parse(new TextDecoder().decode(value).split('\n')[0] as string).type).toBe('ADDED');
    stop.abort();
  });

  it('is read-only without --write', async () => {
    const path = '/api/v1/namespaces/default/configmaps';
    const init = {
      method: 'POST',
      body: JSON.stringify({ metadata: { name: 'made' } }),
      headers: { 'content-type': 'application/json' },
    };
    const reader = await openPage(kubeconfig());
    const refusal = await reader.request(path, init);
    expect([refusal.status, ((await refusal.json()) as Any).message]).toEqual([
      403,
      expect.stringContaining('--write'),
    ]);
    expect((await reader.request(`${path}/made`)).status).toBe(404);
    const writer = await openPage(kubeconfig(), true);
    expect((await writer.request(path, init)).status).toBe(201);
  });

  it('needs a one-time invitation and the same origin, and is redirected to the remote cluster', async () => {
    const { site, invitation, key } = await openPage(kubeconfig());
    expect((await fetch(`${site.url}bridge`, { method: 'POST', body: invitation })).status).toBe(403);
    expect((await connect(site, 'guess')).first).toBe('4404');
    expect((await connect(site, key, 'http://elsewhere.example')).first).toContain('403');
    const typed = await fetch(`${site.url}?show=picture`, { redirect: 'manual' });
    expect([typed.status, typed.headers.get('location')]).toEqual([302, '/?show=picture&window=']);
    expect(await (await fetch(`${site.url}?window`)).text()).toBe('page');
  });
});

describe('a kubeconfig', () => {
  it.each<[string, (config: Any) => void, string]>([
    ['certificate', (config) => delete config.users[0].user.token, 'kubernetes-admin'],
    [
      'token',
      ({ users: [{ user }] }) => ['certificate', 'key'].map((name) => delete user[`client-${name}-data`]),
      'kubernetes-admin',
    ],
    [
      'impersonated user',
      ({ users: [{ user }] }) => Object.assign(user, { as: 'jane', 'as-groups': ['a', 'b'] }),
      'jane',
    ],
  ])('authenticates with its %s', async (_, change, user) => {
    const { request } = await openPage(kubeconfig(change));
    expect(await whoami(request)).toBe(user);
    // The request's own token overrides the kubeconfig's user.
    expect(await whoami(request, { authorization: 'Bearer none' })).toBeUndefined();
  });

  it('decides which server is trusted', async () => {
    const version = async (change: (cluster: Any) => void) => {
      const { request } = await openPage(kubeconfig((config) => change(config.clusters[0].cluster)));
      const responseBody = (await (await request('/version')).json()) as Any;
      return responseBody.gitVersion ?? responseBody.message;
    };
    const removeAuthority = (cluster: Any) => delete cluster['certificate-authority-data'];
    expect(await version(removeAuthority)).toContain('certificate signed by unknown authority');
    expect(
      await version(
        (cluster) => removeAuthority(cluster) && Object.assign(cluster, { 'insecure-skip-tls-verify': true }),
      ),
    ).toMatch(/^v1/);
    expect(await version((cluster) => Object.assign(cluster, { 'tls-server-name': 'kubernetes' }))).toMatch(/^v1/);
    expect(await version((cluster) => Object.assign(cluster, { 'tls-server-name': 'other' }))).toContain('not other');
  });

  it.each<[string, (config: Any) => void, string]>([
    [
      'exec',
      ({ users: [entry] }) => Object.assign(entry, { user: { exec: { command: 'aws' } } }),
      'exec plugin: invalid apiVersion',
    ],
    ['proxy', ({ clusters: [{ cluster }] }) => Object.assign(cluster, { 'proxy-url': 'http://p' }), 'behind a proxy'],
    ['no current context', (config) => delete config['current-context'], 'choose one with --context from: "drydock"'],
    [
      'a missing user',
      (config) => Object.assign(config, { users: null }),
      'names the user "kubernetes-admin", which is not in it',
    ],
    [
      'a broken certificate',
      ({ users: [{ user }] }) => Object.assign(user, { 'client-key-data': 'AAAA' }),
      'cannot be used',
    ],
    [
      'no address',
      ({ clusters: [{ cluster }] }) => Object.assign(cluster, { server: 'ftp://a' }),
      'is not a valid URL',
    ],
  ])('is rejected with a reason: %s', (_, change, why) => {
    expect(() => readAccess(kubeconfig(change))).toThrow(why);
  });

  it("may use relative paths and PowerShell's encoding", () => {
    writeFileSync(join(folder, 'token'), 'from-a-file\n');
    const file = kubeconfig(({ users: [entry] }) => {
      entry.user = { tokenFile: 'token' };
    });
    const text = readFileSync(file, 'utf8');
    expect(readAccess(file).credentials()).toEqual({ authorization: 'Bearer from-a-file' });
    writeFileSync(file, `\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
    expect(readAccess(file, 'drydock').credentials()).toEqual({ authorization: 'Bearer from-a-file' });
  });

  it('is reported if missing or invalid', () => {
    expect(() => readAccess(join(folder, 'none'))).toThrow('there is no such file');
    expect(() => readAccess(folder)).toThrow('it is a directory');
    expect(() => readAccess(join(folder, 'index.html'))).toThrow('it is not a kubeconfig');
  });
});

const stream = { 'content-type': channelStreamType };
it.each<[string, string, boolean, HeadersInit?]>([
  ['GET', '/api/v1/pods', true],
  ['GET', '/api/v1/namespaces/a/pods/b/log', true],
  ['GET', '/api/v1/nodes/a/proxy/exec/a/b/c', false, stream],
  ['POST', '/api/v1/namespaces/a/pods/b/exec', false, stream],
  ['POST', '/api/v1/namespaces/a/pods/b/exec', false],
  ['POST', '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', true],
  ['POST', '/apis/authorization.k8s.io/v1/namespaces/a/localsubjectaccessreviews', true],
  ['POST', '/apis/example.com/v1/reviews', false],
  ['POST', '/apis/authorization.k8s.io/v1/namespaces/a%2F../reviews', false],
  ['DELETE', '/api/v1/namespaces/a', false],
])('%s %s only reads: %s', (method, path, reads, headers = {}) => {
  expect(isReadOnly(new Request(`http://cluster${path}`, { method, headers }))).toBe(reads);
});
