import { afterAll, afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { HttpServerLink } from '../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../base/lib/http/socket-link.ts';
import type { Cluster } from '../cluster.ts';
import { contextMoved } from '../config/bridge-protocol.ts';
import { defaultClusterConfig, withDockerHosts } from '../config/config.ts';
import { currentSandbox } from '../storage/sandboxes/list.ts';
import { storedKey } from '../storage/site/server-keys.ts';
import { PageBridge } from './page-bridge.ts';

/** Whether the local server supports Docker hosts. */
let docker = true;
/** The server's error for the requested host. */
let refusal = '';
const sockets: PageSocket[] = [];

/** The page's end of a connection to a local server that accepts everything else. */
class PageSocket extends EventTarget {
  onopen = () => {};
  onmessage = (_: { data: unknown }) => {};
  onclose = () => {};
  send: (data: unknown) => void = () => {};
  close = (code?: number) => this.dispatchEvent(Object.assign(new Event('close'), { code }));
  readonly url: string;

  constructor(url: string) {
    super();
    this.url = url;
    sockets.push(this);
    queueMicrotask(() => {
      this.onopen();
      const refuses = !docker && url.endsWith('/docker');
      const server = {
        onmessage: (_: { data: unknown }) => {},
        send: (data: Uint8Array) => this.onmessage({ data: data.buffer }),
        close: () => {},
      };
      new HttpServerLink(new SocketLink(server as unknown as Socket), async () =>
        refusal ? new Response(refusal, { status: 500 }) : new Response('yes'),
      );
      this.send = (data) => (refuses ? this.#end() : server.onmessage({ data: (data as Uint8Array).buffer }));
      this.onmessage({ data: '{"docker":["/a.sock","/b.sock"]}' });
    });
  }

  #end(): void {
    this.onclose();
    this.dispatchEvent(Object.assign(new Event('close'), { reason: 'it was started without --docker' }));
  }
}

const clock = new ScaledClock();
let cluster: { config: typeof defaultClusterConfig };
/** Operations on the node's process. */
let done: string[];
let bridge: PageBridge;

beforeEach(async () => {
  vi.stubGlobal('WebSocket', PageSocket);
  vi.stubGlobal('addEventListener', () => {});
  vi.stubGlobal('location', { href: 'http://127.0.0.1:4173/' });
  await storedKey('bridge').write('key');
  done = [];
  sockets.length = 0;
  const fakeCluster = {
    config: withDockerHosts(defaultClusterConfig, ['/a.sock']),
    faults: { kill: () => done.push('kill'), start: () => done.push('start') },
    processes: () => [],
    fetch: async () => new Response('{}'),
  };
  cluster = fakeCluster;
  bridge = new PageBridge(fakeCluster as unknown as Cluster, clock, {
    frontKey: 'key',
    used: () => {},
    retry: () => {},
    addNode: () => {},
    removeNode() {
      fakeCluster.config = { ...fakeCluster.config, nodes: fakeCluster.config.nodes.slice(0, -1) };
    },
  });
  await expect.poll(() => bridge.engines).toEqual(['/b.sock']);
  expect(bridge.removable).toBe('node-3');
});
afterEach(() => {
  bridge.end();
  docker = true;
  refusal = '';
  vi.unstubAllGlobals();
});

afterAll(() => clock.close());

test('a sandbox claims the context only at the request of the user, or if it is their own and the context is free', async () => {
  const claims = () => sockets.map(({ url }) => new URL(url).searchParams.get('claim'));
  const reconnected = () => expect.poll(() => bridge.open).toBe(true);
  currentSandbox.foreign = true;
  onTestFinished(() => void delete currentSandbox.foreign);
  sockets.at(-1)?.close(contextMoved);
  await reconnected();
  bridge.takeContext();
  await reconnected();
  sockets.at(-1)?.close(contextMoved);
  await reconnected();
  expect(claims()).toEqual(['if-free', 'never', 'now', 'never']);
});

test('repeated requests remove a Docker host once, and none is added meanwhile', async () => {
  const removed = [bridge.removeEngine(), bridge.removeEngine()];
  expect([bridge.removable, bridge.engines]).toEqual([undefined, []]);
  await Promise.all(removed);
  expect(cluster.config).toEqual(defaultClusterConfig);
  expect(bridge.engines).toEqual(['/a.sock', '/b.sock']);
});

test('an unreachable Docker host stays a node, with the reason, unless removal is forced', async () => {
  docker = false;
  await expect(bridge.removeEngine()).rejects.toThrow(
    'the local server of this page ended the connection to Docker: it was started without --docker',
  );
  docker = true;
  refusal = 'the engine keeps node node-3 of another cluster';
  await expect(bridge.removeEngine()).rejects.toThrow(refusal);
  expect(bridge.removable).toBe('node-3');
  expect(done).toEqual(['kill', 'start', 'kill', 'start']);
  await bridge.removeEngine(true);
  expect(done.at(-1)).toBe('kill');
  expect(cluster.config).toEqual(defaultClusterConfig);
});
