import { describe, expect, test, vi } from 'vitest';
import { streamOf } from '../../../base/lib/encoding/bytes.ts';
import { attachValues } from '../../../base/lib/http/json-lines.ts';
import type { Pod } from '../../api/generated/types.ts';
import { nodes, pods } from '../resources.ts';
import { readWatchEvents } from '../rest/watch-stream.ts';
import { TestCluster, type TestProcess } from '../testing/test-cluster.ts';
import { InformerFactory } from './informer-factory.ts';

const pod = (name: string, labels: Record<string, string> = {}) => ({
  metadata: { name, namespace: 'default', labels },
  spec: { containers: [{ name: 'main', image: 'busybox' }] },
});

function watchPods({ informers }: TestProcess, signal: AbortSignal) {
  const informer = informers.of(pods);
  const seen: string[] = [];
  informer.addHandler({
    onAdd: (object) => seen.push(`add ${object.metadata.name}`),
    onUpdate: (_, object) => seen.push(`update ${object.metadata.name}`),
    onDelete: (object) => seen.push(`delete ${object.metadata.name}`),
  });
  informers.start(signal);
  return { informer, seen };
}

async function setup() {
  const cluster = new TestCluster();
  const user = cluster.process('user');
  const controller = cluster.process('controller');
  const stop = new AbortController();
  await cluster.simulation.finish(user.client.create(pods, pod('a')));
  const watching = watchPods(controller, stop.signal);
  await cluster.simulation.finish(controller.informers.waitForCacheSync(stop.signal));
  return { cluster, simulation: cluster.simulation, user, controller, stop, ...watching };
}

describe('a shared informer', () => {
  test('lists, then follows additions, changes and deletions', async () => {
    const { simulation, user, informer, seen } = await setup();
    expect(informer.hasSynced()).toBe(true);
    const b = await simulation.finish(user.client.create(pods, pod('b')));
    await simulation.finish(user.client.update(pods, { ...b, metadata: { ...b.metadata, labels: { x: '1' } } }));
    await simulation.finish(user.client.delete(pods, { namespace: 'default', name: 'a' }));
    await simulation.run(1000);
    expect(seen).toEqual(['add a', 'add b', 'update b', 'delete a']);
    expect(informer.lister.list().map((p) => p.metadata.name)).toEqual(['b']);
    expect(informer.lister.get('default', 'b')?.kind).toBe('Pod');
  });

  test.each([
    [false, '0'],
    [true, ''],
  ])('with startsConsistent %s, its first list has the resourceVersion %j', async (startsConsistent, expected) => {
    const cluster = new TestCluster();
    const { env, client } = cluster.process('controller');
    const list = vi.spyOn(client, 'list');
    const informers = new InformerFactory(env, client, { startsConsistent });
    const { signal } = new AbortController();
    informers.of(pods);
    informers.start(signal);
    informers.follow(nodes, {}, true, signal);
    await cluster.simulation.run(100);
    expect(list.mock.calls.map(([, , options]) => options?.resourceVersion)).toEqual([expected, expected]);
  });

  test('relists after a 410 without missing or repeating an event', async () => {
    const { cluster, simulation, user, seen } = await setup();
    simulation.kill('kube-apiserver');
    await simulation.run(5000);
    const revived = simulation.env('kube-apiserver');
    revived.network.serve('kube-apiserver:6443', cluster.api.handle);
    await simulation.finish(user.client.create(pods, pod('c')));
    await simulation.finish(user.client.delete(pods, { namespace: 'default', name: 'a' }));
    cluster.api.compact();
    await simulation.run(120_000);
    expect(seen).toEqual(['add a', 'add c', 'delete a']);
  });

  test('resumes a broken watch from the last revision', async () => {
    const { cluster, simulation, user, seen } = await setup();
    let lists = 0;
    cluster.api.intercept = (request) => {
      if (request.method === 'GET' && !request.url.includes('watch=true')) lists++;
      return undefined;
    };
    simulation.kill('kube-apiserver');
    await simulation.run(3000);
    simulation.env('kube-apiserver').network.serve('kube-apiserver:6443', cluster.api.handle);
    await simulation.finish(user.client.create(pods, pod('late')));
    await simulation.run(60_000);
    expect(seen).toEqual(['add a', 'add late']);
    expect(lists).toBe(0);
  });

  test('moves to another server at once, even after a long outage', async () => {
    const { cluster, simulation, user, seen } = await setup();
    const serve = (name: string) => simulation.env(name).network.serve('kube-apiserver:6443', cluster.api.handle);
    simulation.kill('kube-apiserver');
    await simulation.run(120_000);
    serve('first');
    await simulation.run(62_000);
    serve('second');
    simulation.kill('first');
    await simulation.finish(user.client.create(pods, pod('b')));
    await simulation.run(500);
    expect(seen).toEqual(['add a', 'add b']);
  });

  test('reports a delete and an add for an object recreated between watches', async () => {
    const { cluster, simulation, user, seen } = await setup();
    simulation.kill('kube-apiserver');
    await simulation.run(1000);
    simulation.env('kube-apiserver').network.serve('kube-apiserver:6443', cluster.api.handle);
    await simulation.finish(user.client.delete(pods, { namespace: 'default', name: 'a' }));
    await simulation.finish(user.client.create(pods, pod('a')));
    cluster.api.compact();
    await simulation.run(120_000);
    expect(seen).toEqual(['add a', 'delete a', 'add a']);
  });

  test('delivers cached objects to a late handler, and does not repeat them', async () => {
    const { simulation, informer } = await setup();
    const seen: string[] = [];
    informer.addHandler({ onAnyEvent: (object) => seen.push(`add ${object.metadata.name}`) });
    expect(seen).toEqual(['add a']);
    await simulation.run(60_000);
    expect(seen).toEqual(['add a']);
  });

  test('there is one informer per resource', async () => {
    const { controller } = await setup();
    expect(controller.informers.of(pods)).toBe(controller.informers.of(pods));
    expect(controller.informers.of(pods, { namespace: 'x' })).not.toBe(controller.informers.of(pods));
  });

  test('cached objects cannot be changed by accident', async () => {
    const { informer } = await setup();
    const cached = informer.lister.get('default', 'a') as Pod;
    expect(() => {
      cached.spec.nodeName = 'node-1';
    }).toThrow(TypeError);
  });

  test('indices follow every change', async () => {
    const { simulation, user, informer } = await setup();
    informer.addIndex('app', (object) => [object.metadata.labels?.['app'] ?? 'none']);
    expect(informer.lister.byIndex('app', 'none')).toHaveLength(1);
    const web = await simulation.finish(user.client.create(pods, pod('w', { app: 'web' })));
    await simulation.run(100);
    expect(informer.lister.byIndex('app', 'web').map((p) => p.metadata.name)).toEqual(['w']);
    web.metadata.labels = { app: 'db' };
    await simulation.finish(user.client.update(pods, web));
    await simulation.run(100);
    expect(informer.lister.byIndex('app', 'web')).toEqual([]);
    expect(informer.lister.byIndex('app', 'db')).toHaveLength(1);
    expect(() => informer.lister.byIndex('nope', '')).toThrow(RangeError);
  });
});

test("watchers in the server's thread share its objects; a copied chunk is parsed", async () => {
  const event = { type: 'ADDED', object: { metadata: { name: 'web' } } };
  const piece = new TextEncoder().encode(`${JSON.stringify(event)}\n`);
  attachValues(piece, () => [event]);
  const read = async (bytes: Uint8Array) => (await readWatchEvents(new Response(streamOf(bytes))).next()).value;
  expect(await read(piece)).toBe(event);
  expect(await read(piece.slice())).toEqual(event);
});
