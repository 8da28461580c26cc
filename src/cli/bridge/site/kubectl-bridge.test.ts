import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { parse } from 'yaml';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { ResponseLostError } from '../../../base/lib/http/fetch-errors.ts';
import { HttpClientLink, HttpServerLink } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import { expectPrivateFile, needsPosix } from '../../../base/lib/testing/posix.ts';
import { type BridgeWelcome, contextMoved } from '../../../cluster/config/bridge-protocol.ts';
import { openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { openKubectlBridge, type PageEndpoint } from './kubectl-bridge.ts';
import { openSite, type Site } from './site.ts';

const folder = mkdtempSync(join(tmpdir(), 'drydock-tab-'));
const kubeconfig = join(folder, 'config');
const keysFile = join(folder, 'state', 'keys.json');
const clock = new ScaledClock();
const logged: string[] = [];
let site: Site;
let bridge: PageEndpoint;

const open = (docker?: { sockets: string[]; log: () => () => void }) =>
  openKubectlBridge({
    keysFile,
    kubeconfig,
    context: 'tab',
    site: site.url,
    clock,
    print: (text) => logged.push(text),
    docker,
  });

beforeAll(async () => {
  writeFileSync(join(folder, 'index.html'), 'page');
  site = await openSite({
    directory: folder,
    port: 0,
    routes: [(request) => bridge.route(request)],
    upgrade: (...connection) => bridge.upgrade(...connection),
  });
  bridge = await open();
});
afterAll(async () => {
  await bridge.close();
  await site.close();
  clock.close();
  rmSync(folder, { recursive: true, force: true });
});

const invite = (invitation: string) => fetch(`${site.url}bridge`, { method: 'POST', body: invitation });
const invitationNow = () => bridge.invitation().split('#bridge=')[1] as string;
const keyFor = async () => (await invite(invitationNow())).text();

const call = (way: string, origin = site.url.slice(0, -1)) =>
  new WebSocket(site.url.replace('http', 'ws') + way, { origin });

/** Connects a mock page that echoes the caller's identity. `ended` is the close reason if it is rejected. */
function connect(
  key: string,
  { origin = site.url.slice(0, -1), sandbox = 'firefox/home', title = 'Home', claim = 'if-free' } = {},
): Promise<{ socket: WebSocket; ended?: string; context?: BridgeWelcome['context'] }> {
  const socket = call(`bridge/${sandbox}?${new URLSearchParams({ title, claim })}`, origin);
  return new Promise((resolve) => {
    socket.on('open', () => socket.send(key));
    socket.on('error', (error) => resolve({ socket, ended: error.message }));
    socket.on('close', (code) => resolve({ socket, ended: String(code) }));
    socket.once('message', (welcome) => {
      new HttpServerLink(new SocketLink(socket as unknown as Socket), async (request) => {
        const path = new URL(request.url).pathname;
        if (path === '/lost') throw new ResponseLostError();
        return Response.json({ user: request.headers.get('authorization') ?? 'the owner', path, sandbox });
      });
      resolve({ socket, context: JSON.parse(String(welcome)).context });
    });
  });
}

/** Sends a request with the kubeconfig's settings, as kubectl would. */
function send(path: string, authorization?: string): Promise<{ status: number; body: Record<string, unknown> }> {
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const headers = { authorization: authorization ?? `Bearer ${users[0].user.token}` };
  const ca = Buffer.from(clusters[0].cluster['certificate-authority-data'], 'base64');
  return new Promise((resolve, reject) => {
    get(
      `${clusters[0].cluster.server}${path}`,
      { ca, headers: authorization === '' ? {} : headers },
      async (response) => {
        const parts: Buffer[] = [];
        for await (const part of response) parts.push(part as Buffer);
        resolve({ status: response.statusCode ?? 0, body: JSON.parse(Buffer.concat(parts).toString()) });
      },
    ).on('error', reject);
  });
}

const written = () => expect.poll(() => logged.at(-1)).toContain('kubectl --context=tab get nodes');

it('requires an invitation, which is valid once', async () => {
  expect((await invite('guess')).status).toBe(403);
  expect((await connect('guess')).ended).toBe('4403');
  const invitation = invitationNow();
  expect((await invite(invitation)).status).toBe(200);
  expect((await invite(invitation)).status).toBe(403);
  expect((await fetch(`${site.url}bridge`)).status).toBe(405);
  expect(logged).toEqual([]);
  expect(() => statSync(kubeconfig)).toThrow('ENOENT');
});

it('rejects cross-origin connections, even with a key', async () => {
  const key = await keyFor();
  for (const origin of ['http://elsewhere.example', 'null', ''])
    expect((await connect(key, { origin })).ended).toContain('403');
});

it("forwards kubectl's requests to the page with their identity", async () => {
  const { socket } = await connect(await keyFor());
  await written();
  expectPrivateFile(keysFile);
  expect((await send('/api/v1/pods')).body).toMatchObject({ user: 'the owner', path: '/api/v1/pods' });
  expect((await send('/version', 'Bearer of-a-service-account')).body['user']).toBe('Bearer of-a-service-account');
  expect((await send('/version', '')).body['user']).toBe('');
  socket.close();
  await expect.poll(async () => (await send('/version')).status).toBe(503);
  expect((await send('/version')).body['message']).toBe(
    `the sandbox "Home", which this context uses, is not open. Open ${site.url}?cluster=home or, in another sandbox, choose "Use my kubectl here". If you chose "Disconnect", first open the new URL that drydock printed`,
  );
});

it("drops kubectl's connection if the page loses the response", async () => {
  await connect(await keyFor());
  await written();
  await expect(send('/lost')).rejects.toThrow('socket hang up');
});

it('keeps its authorized browsers and kubeconfig across restarts', async () => {
  const key = await keyFor();
  await connect(key);
  await written();
  const before = readFileSync(kubeconfig, 'utf8');
  await restart();
  expect((await connect(key)).ended).toBeUndefined();
  await written();
  expect(readFileSync(kubeconfig, 'utf8')).toBe(before);
  expect((await send('/version')).status).toBe(200);
});

const servedBy = async () => {
  const { body } = await send('/version');
  return body['sandbox'] ?? body['message'];
};

async function restart() {
  await bridge.close();
  logged.length = 0;
  bridge = await open();
}

it('keeps the context with its sandbox while others open, while it is closed, and across restarts', async () => {
  const key = await keyFor();
  const home = await connect(key);
  for (const claim of ['if-free', 'never'])
    expect((await connect(key, { sandbox: 'firefox/other', claim })).context).toEqual({ title: 'Home', isHere: false });
  expect(await servedBy()).toBe('firefox/home');
  home.socket.close();
  await expect.poll(servedBy).toContain('the sandbox "Home"');

  await restart();
  await connect(await keyFor(), { sandbox: 'firefox/other' });
  await written();
  expect(await servedBy()).toContain('the sandbox "Home"');
  await connect(key);
  expect(await servedBy()).toBe('firefox/home');
});

it('moves the context on request, and prints no control characters of a title', async () => {
  const key = await keyFor();
  const home = await connect(key);
  const ended = new Promise((resolve) => home.socket.on('close', resolve));
  const link = await connect(key, { sandbox: 'firefox/link', title: 'A\x1b[2J', claim: 'now' });
  expect([link.context?.isHere, await ended]).toEqual([true, contextMoved]);
  await connect(key);
  expect(await servedBy()).toBe('firefox/link');
  link.socket.close();
  await expect.poll(servedBy).toContain('the sandbox "A [2J"');
});

it("lets another browser take the context only with a new invitation, and never for others' content", async () => {
  const firefox = await keyFor();
  await connect(firefox, { claim: 'now' });
  const chrome = await keyFor();
  await connect(chrome, { sandbox: 'chrome/link', claim: 'never' });
  expect(await servedBy()).toBe('firefox/home');
  await connect(chrome, { sandbox: 'chrome/home' });
  await connect(firefox);
  expect(await servedBy()).toBe('chrome/home');
});

it('revokes a key on request', async () => {
  const second = await keyFor();
  const { socket } = await connect(second);
  socket.close(4410);
  await expect.poll(() => logged.at(-1)).toContain(`open ${site.url}#bridge=`);
  expect((await connect(second)).ended).toBe('4403');
});

needsPosix('Unix sockets').test('gives only invited pages access to the named Docker engines', async () => {
  const docker = (key: string) => {
    const socket = call('bridge/firefox/home/docker');
    socket.on('open', () => socket.send(key));
    const ended = new Promise<string>((resolve) => socket.on('close', (code, why) => resolve(`${code} ${why}`)));
    const welcome = new Promise((resolve) => socket.once('message', resolve));
    return { socket, ended, welcome };
  };
  const key = await keyFor();
  expect(await docker(key).ended).toBe('1008 the server was started without --docker, and no agent was paired');
  expect(await docker('guess').ended).toContain('4403');

  await bridge.close();
  const engine = join(folder, 'mine.sock');
  const given: string[] = [];
  bridge = await open({ sockets: [engine], log: () => (command?: string) => void given.push(command ?? '') });
  const { socket, welcome } = docker(key);
  await welcome;
  const link = new HttpClientLink(new SocketLink(socket as unknown as Socket));
  const post = async (path: string, body = '') => {
    const response = await link.fetch(`http://docker${path}`, { method: 'POST', body });
    return `${response.status} ${await response.text()}`;
  };
  expect(await post('/runtime/version', '[]')).toBe('400 POST /open must be the first request');
  const other = JSON.stringify({ engine: join(folder, 'other.sock'), nodeName: 'node-3' });
  expect(await post('/open', other)).toBe(
    `403 the server was not started with --docker=unix://${join(folder, 'other.sock')}`,
  );
  expect(await post('/runtime/version', '[]')).toBe('400 POST /open must be the first request');
  const { certificate, key: privateKey } = await (await openAuthority(clock.now())).issueServer(['a'], []);
  const mine = JSON.stringify({ engine, nodeName: 'node-3', certificate, key: privateKey });
  expect(await post('/open', mine)).toContain('mine.sock: there is no such socket: is the engine running?');
  expect(given).toEqual([]);
  socket.close();
});
