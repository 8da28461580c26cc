import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type ClientOptions, WebSocket } from 'ws';
import { realClock, ScaledClock } from '../../../base/env/scaled-clock.ts';
import { HttpClientLink } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import { defaultClusterConfig, replicasOfEach } from '../../../cluster/config/config.ts';
import { startInProcessCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import { MemoryStore } from '../../../cluster/in-process/memory-store.ts';
import { nodeHost } from '../../../cluster/in-process/node-host.ts';
import { LinkedCluster } from '../../../cluster/link/linked-cluster.ts';
import { localExtenderHost } from '../../../kubernetes/scheduler/config/local-extender.ts';
import { Keys } from '../site/keys.ts';
import { openSite } from '../site/site.ts';
import { pingIntervalMs, UpEndpoint, type UpEndpointOptions } from './endpoint.ts';
import type { ProgramsCluster } from './thread-programs.ts';

const id = '0123456789ab';
const config = { ...defaultClusterConfig, controlPlane: replicasOfEach(1) };
const configMaps = '/api/v1/namespaces/default/configmaps';
const until = (check: () => unknown) => vi.waitUntil(check, { timeout: 100_000, interval: 20 });
vi.setConfig({ testTimeout: 120_000 });

async function setUp(migration?: UpEndpointOptions['migration']) {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-up-endpoint-'));
  const clock = new ScaledClock();
  const site = await openSite({
    directory: folder,
    host: '127.0.0.1',
    port: 0,
    routes: [(request) => endpoint.route(request)],
    upgrade: (...args) => endpoint.upgrade(...args),
  });
  const started = Promise.withResolvers<ProgramsCluster>();
  const endpoint: UpEndpoint = new UpEndpoint({
    id,
    keys: await Keys.open(join(folder, 'keys.json'), clock.now()),
    site: site.url,
    clock,
    entry: new URL('../../main.ts', import.meta.url),
    onInvitation() {},
    cluster: started.promise,
    ...(migration && { migration }),
  });
  onTestFinished(async () => {
    await Promise.all([endpoint.close(), site.close()]);
    clock.close();
    rmSync(folder, { recursive: true });
  });
  const origin = `http://127.0.0.1:${site.port}`;
  const body = endpoint.invitation().split('#bridge=')[1] as string;
  const ownKey = await (await fetch(`${origin}/bridge`, { method: 'POST', body })).text();

  /** Rejects with the close code if it is refused. */
  function connect(path = `/up/${id}`, key = ownKey, options: ClientOptions = {}): Promise<SocketLink> {
    const socket = new WebSocket(`${origin}/bridge${path}`, { origin, ...options });
    return new Promise((resolve, reject) => {
      socket.on('open', () => socket.send(key));
      socket.on('error', () => {});
      socket.on('close', reject);
      socket.once('message', () => resolve(new SocketLink(socket as unknown as Socket)));
    });
  }

  return {
    endpoint,
    clock,
    connect,
    info: async () => (await fetch(`${origin}/bridge/up`)).json(),
    view(options?: ClientOptions) {
      const open = () => connect(undefined, undefined, options);
      const viewer = new LinkedCluster({ config, connect: open, real: realClock, readOnly: false });
      onTestFinished(() => viewer.stop());
      return viewer;
    },
    async start() {
      const cluster = startInProcessCluster({ config, host: nodeHost(), store: new MemoryStore() });
      onTestFinished(() => cluster.stop());
      await until(() => cluster.processes().every(({ state }) => state === 'running'));
      started.resolve(cluster);
      return cluster;
    },
  };
}

test('refuses a wrong key, and the pages of another server without rejecting their keys', async () => {
  const { connect } = await setUp();
  const abnormalClosure = 1006;
  for (const path of ['', '/docker', '/up/ba9876543210'])
    await expect(connect(path, 'a key of another server')).rejects.toBe(abnormalClosure);
  await expect(connect(`/up/${id}`, 'a wrong key')).rejects.toBe(4403);
});

test('takes the objects from a browser until the cluster runs, while viewers wait', async () => {
  const receive = vi.fn(async (request: Request) => new Response(`got ${await request.text()}`));
  const { endpoint, connect, info, view, start } = await setUp({ sandbox: 'old', receive });
  const viewer = view();
  const link = new HttpClientLink(await connect());
  const upload = async () =>
    (await link.fetch('http://cluster/drydock/migrate', { method: 'POST', body: 'it' })).text();
  expect(await info()).toEqual({ id, awaitedSandbox: 'old' });
  expect(await upload()).toBe('got it');
  expect([viewer.isAttached, endpoint.viewers]).toEqual([false, 0]);

  await start();
  await until(() => viewer.isAttached);
  await upload();
  expect([await info(), receive.mock.calls.length, endpoint.viewers]).toEqual([{ id }, 1, 1]);

  endpoint.noteRequest(new Request('http://cluster', { headers: { 'user-agent': 'kubectl/v1.34.1 (linux/amd64)' } }));
  await until(() => viewer.visitors[0]?.program === 'kubectl v1.34.1');
});

test('resumes the cluster when the connection of its last viewer dies', async () => {
  const { clock, view, start } = await setUp();
  const { conductor } = await start();
  const viewer = view({ autoPong: false });
  await until(() => viewer.isAttached);
  viewer.conductor.pause();
  await until(() => conductor.state.paused);
  for (let pings = 0; pings < 2; pings++) {
    clock.set({ cluster: clock.now() + pingIntervalMs, real: realClock.now(), rate: 1 });
    await new Promise<void>((resolve) => clock.after(0, resolve));
  }
  await until(() => !conductor.state.paused);
});

const program = `import { controller, extender } from 'drydock';
controller({ name: 'mine', watches: 'ConfigMap', reconcile({ metadata }) { console.log('saw ' + metadata.name); } });
extender({ name: 'picky', filter: (pod, node) => node.metadata.name === 'a' });
`;

test("runs a user's program, which can be stepped and outlives its viewer", async () => {
  const { view, start } = await setUp();
  const cluster = await start();
  const [first, second] = [view(), view()];
  await until(() => first.isAttached && second.isAttached);
  first.programs?.run('mine.ts', program);
  await first.inspect('etcd-1');
  await first.stop();
  const status = () => second.programs?.all()[0];
  const hasSeen = (name: string) => status()?.lines.some((line) => line.includes(`saw ${name}`));
  await until(() => status()?.state === 'failed' || hasSeen('kube-root-ca.crt'));
  expect(status()).toMatchObject({ name: 'mine.ts', state: 'running' });

  second.conductor.select(({ component }) => component === 'mine.ts');
  second.conductor.pause();
  const headers = { 'content-type': 'application/json' };
  await second.fetch(configMaps, { method: 'POST', headers, body: JSON.stringify({ metadata: { name: 'new' } }) });
  await until(() => second.conductor.state.waiting.length > 0);
  expect(hasSeen('new')).toBe(false);
  await until(() => !second.conductor.step() && hasSeen('new'));
  second.conductor.resume();
  await until(() => second.trace.events({ component: 'mine.ts', subject: { name: 'new' } }).length > 0);

  const nodes = ['a', 'b'].map((name) => ({ metadata: { name } }));
  const body = JSON.stringify({ Pod: { metadata: { name: 'web' } }, Nodes: { items: nodes } });
  const filter = () => second.programs!.fetch(`http://${localExtenderHost('picky')}/filter`, { method: 'POST', body });
  expect((await (await filter()).json()).Nodes.items).toEqual(nodes.slice(0, 1));
  second.programs?.stop('mine.ts');
  await expect(filter()).rejects.toThrow('ECONNREFUSED');

  second.programs?.run('loop.ts', 'for (;;);');
  await until(() => second.programs?.all()[1]?.state === 'failed');
  expect((await cluster.fetch(configMaps)).ok).toBe(true);
});
