import { EventEmitter } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { WebSocket } from 'ws';
import type { Handler } from '../../../../base/env/network.ts';
import { ScaledClock } from '../../../../base/env/scaled-clock.ts';
import { HttpClientLink } from '../../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../../base/lib/http/socket-link.ts';
import { expectPrivateFile } from '../../../../base/lib/testing/posix.ts';
import { openAuthority } from '../../../../kubernetes/controllers/certificates/authority.ts';
import type { RunningAgent } from './agent.ts';

/** Each opened node's handler for API requests from pods. */
const forPods = vi.hoisted((): Handler[] => []);
vi.mock('../../gateway/https-gateway.ts', () => ({
  async openHttpsGateway({ handler }: { handler: Handler }) {
    forPods.push(handler);
    return { port: 0, close: async () => {} };
  },
}));

// other files have loaded these modules with the real gateway, and will again
vi.resetModules();
const { serveDockerHost } = await import('../docker-hosts.ts');
const { openAgentServer } = await import('./agent.ts');
const { agentAddress, connectToAgent, pairedAgents, pairWithAgent } = await import('./agents.ts');
afterAll(() => void vi.resetModules());

const folder = mkdtempSync(join(tmpdir(), 'drydock-agent-'));
const file = (name: string) => join(folder, `${name}.json`);
const clock = new ScaledClock();
const given: string[] = [];
let agent: RunningAgent;
let address = '';

const start = () =>
  openAgentServer({
    socketPath: join(folder, 'engine.sock'),
    host: '127.0.0.1',
    port: 0,
    keysFile: file('agent'),
    log: () => (command) => void given.push(command),
    clock,
    print: () => {},
  });
const pair = (who: string, code: string) => pairWithAgent(file(who), address, code, clock);
const line = (who: string) => connectToAgent(file(who), address, async () => new Response('the page'), clock);

/** Sends a request with this client certificate, if any. */
async function requestAs(identity: { cert?: string; key?: string }, headers = {}): Promise<number | undefined> {
  const url = `${address.replace('tls:', 'https:')}/host`;
  return new Promise((resolve, reject) => {
    const outgoing = request(url, { ...identity, headers, rejectUnauthorized: false, agent: false });
    outgoing.once('response', ({ statusCode }) => resolve(statusCode)).once('upgrade', () => resolve(101));
    outgoing.once('error', reject).end();
  });
}

beforeAll(async () => {
  agent = await start();
  address = agentAddress(`127.0.0.1:${agent.port}`);
});
afterAll(async () => {
  await agent.close();
  clock.close();
  rmSync(folder, { recursive: true, force: true });
});

it('accepts its pairing code once, and then authenticates by certificate', async () => {
  await expect(line('mine')).rejects.toThrow(`drydock pair 127.0.0.1:${agent.port}`);
  await expect(pair('mine', 'aaaa-bbbb-cccc-dddd')).rejects.toThrow('the code is invalid or already used');
  await pair('mine', ` ${agent.code.toUpperCase().replaceAll('-', ' ')} `);
  expect([pairedAgents(file('mine')), pairedAgents(file('another'))]).toEqual([[address], []]);
  expectPrivateFile(file('mine'));
  expectPrivateFile(file('agent'));
  await expect(pair('another', agent.code)).rejects.toThrow('the code is invalid or already used');

  const { link, close } = await line('mine');
  const response = await link.fetch('http://docker/open', {
    method: 'POST',
    body: JSON.stringify({ engine: '/of/another.sock', nodeName: 'node-3' }),
  });
  expect(await response.text()).toContain('the server was not started with --docker=unix:///of/another.sock');
  close();
});

it('routes pods to their page after another connection from its server closes', async () => {
  const first = await line('mine');
  const body = JSON.stringify({ engine: '', nodeName: 'node-3' });
  await first.link.fetch('http://docker/open', { method: 'POST', body });
  const send = async () => (await forPods[0]?.(new Request('https://172.18.0.1:6443/version')))?.text();
  expect(await send()).toBe('the page');
  const second = await line('mine');
  second.close();
  await second.closed;
  await expect.poll(() => send().catch(String)).toBe('the page');
  first.close();
  await first.closed;
  await expect.poll(() => send().catch(String)).toContain('the page is closed');
});

it('uses its only engine if the request names none', async () => {
  const { link, close } = await line('mine');
  const body = JSON.stringify({ nodeName: 'node-3' });
  const response = await link.fetch('http://docker/open', { method: 'POST', body });
  // Nothing listens there, so the error names the socket.
  expect(await response.text()).toContain(join(folder, 'engine.sock'));
  close();
});

it('starts nothing for a page that has disconnected', async () => {
  const toPage: { onmessage?: (event: { data: unknown }) => void } = {};
  const page = Object.assign(new EventEmitter(), {
    OPEN: 1,
    readyState: 1,
    send: (data: Uint8Array) => toPage.onmessage?.({ data: data.buffer }),
    onmessage: (_: { data: unknown }) => {},
  });
  serveDockerHost(page as unknown as WebSocket, {
    sockets: [address],
    agents: file('mine'),
    log: () => () => {},
    cluster: 'test',
    clock,
    apiServer: async () => new Response('the page'),
  });
  const send = (data: Uint8Array) => page.onmessage({ data: data.buffer });
  const link = new HttpClientLink(new SocketLink(Object.assign(toPage, { send }) as unknown as Socket));
  const opening = link.fetch('http://docker/open', {
    method: 'POST',
    body: JSON.stringify({ engine: address, nodeName: 'node-3' }),
  });
  page.readyState = 3;
  page.emit('close');
  expect(await (await opening).text()).toBe('the page disconnected');
  expect(given).toEqual([]);
});

it('rejects connections without a paired certificate', async () => {
  const upgrade = {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': Buffer.from('0123456789abcdef').toString('base64'),
  };
  const { certificate: cert, key } = await openAuthority(clock.now());
  expect(await requestAs({}, upgrade)).toBe(403);
  expect(await requestAs({ cert, key }, upgrade)).toBe(403);
  expect(await requestAs({ cert, key })).toBe(404);
  expect(given).toEqual([]);
});

it('stays paired after a restart, and cannot be impersonated', async () => {
  await agent.close();
  const { port } = agent;
  const { certificate: cert, key } = await openAuthority(clock.now());
  const other = createServer({ cert, key }, (_, out) => out.end('yes')).listen(port, '127.0.0.1');
  await new Promise((resolve) => other.once('listening', resolve));
  expect((other.address() as AddressInfo).port).toBe(port);
  await expect(line('mine')).rejects.toThrow('its certificate differs from that of the paired agent');
  await expect(pair('third', agent.code)).rejects.toThrow(`the server at ${address} does not know the code`);
  other.closeAllConnections();
  await new Promise((resolve) => other.close(resolve));
  await expect(line('mine')).rejects.toThrow('ECONNREFUSED');

  agent = await start();
  address = agentAddress(`127.0.0.1:${agent.port}`);
  await expect(line('mine')).rejects.toThrow('is not paired');
  await pair('mine', agent.code);
  (await line('mine')).close();
});

it('reports a lost pairing only if the agent refuses the certificate', async () => {
  const mine = JSON.parse(readFileSync(file('mine'), 'utf8'));
  const { certificate, key } = await openAuthority(clock.now());
  writeFileSync(file('forgotten'), JSON.stringify({ ...mine, certificate, key }));
  await expect(line('forgotten')).rejects.toThrow('it is no longer paired with this machine');
});

it('normalizes agent addresses', () => {
  expect(agentAddress('192.168.1.7')).toBe('tls://192.168.1.7:4174');
  expect(agentAddress('tls://host.lan:5000')).toBe('tls://host.lan:5000');
  for (const text of ['not an address', 'http://192.168.1.7', '192.168.1.7/pair'])
    expect(() => agentAddress(text)).toThrow(`"${text}" is not a valid agent address`);
});
