import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import type { Handler } from '../../../base/env/network.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { type StandaloneEtcd, startStandaloneEtcd } from '../../../kubernetes/etcd/standalone.ts';
import { socketTo } from '../../testing/local-server.ts';
import { type EtcdAccess, openTarget } from './migrate-etcd.ts';

const clock = new ScaledClock();
const server = { url: 'ws://127.0.0.1:4173/bridge', key: 'key', cluster: 'one' };
const endpoints = ['http://127.0.0.1:2379'];
const all = { key: '/registry/', rangeEnd: '/registry0' };
let target: StandaloneEtcd;
/** Intercepts each call to etcd, and may respond instead. */
let before: (body: string) => Response | undefined | Promise<Response | undefined>;

const respond: Handler = async (request) => {
  const body = await request.text();
  const { url, method } = request;
  // without its headers: a real etcd speaks the gateway's form only
  return (await before(body)) ?? target.handler(new Request(url, { method, ...(body && { body }) }));
};

/** A store with these pods. */
async function storeWith(...names: string[]): Promise<EtcdAccess & StandaloneEtcd> {
  const own = startStandaloneEtcd({ clock, random: systemRandom });
  for (const name of names) await own.client.put(`/registry/pods/${name}`, name);
  return { ...own, endpoints: ['http://etcd-1:2379'], fetch: (url, init) => own.handler(new Request(url, init)) };
}
const namesThere = async () => (await target.client.range(all)).kvs.map(({ value }) => value);

beforeEach(() => {
  vi.stubGlobal('WebSocket', socketTo(respond));
  target = startStandaloneEtcd({ clock, random: systemRandom });
  before = () => undefined;
});
afterAll(() => {
  vi.unstubAllGlobals();
  clock.close();
});

test('an interrupted migration is not treated as complete, and is redone', async () => {
  const source = await storeWith('a', 'b', 'c');
  const key = btoa('/registry/pods/b');
  before = (body) => (body.includes(key) ? new Response('does not answer', { status: 503 }) : undefined);
  const first = await openTarget(server, endpoints, 'mine');
  await expect(first.fill(source)).rejects.toThrow('does not answer');
  expect(await namesThere()).toEqual(['a']);
  expect((await target.client.range({ key: 'drydock_holder' })).kvs[0]?.value).not.toBe('mine');

  before = () => undefined;
  await expect(openTarget(server, endpoints, 'of another')).rejects.toThrow('holds the data of another cluster');
  await (await openTarget(server, endpoints, 'mine')).fill(source);
  expect(await namesThere()).toEqual(['a', 'b', 'c']);
  expect((await target.client.range({ key: 'drydock_holder' })).kvs[0]?.value).toBe('mine');
});

test('when two sandboxes migrate to the same empty etcd, the one that finished keeps its data', async () => {
  const [first, second] = [await openTarget(server, endpoints, 'one'), await openTarget(server, endpoints, 'two')];
  await first.fill(await storeWith('a'));
  await expect(second.fill(await storeWith('b'))).rejects.toThrow('another sandbox was moved to that etcd meanwhile');
  expect(await namesThere()).toEqual(['a']);
});

test('skips keys whose lease expires during the migration', async () => {
  const source = await storeWith('a');
  const { id } = await source.client.leaseGrant(600);
  for (const name of ['one', 'two']) await source.client.put(`/registry/events/${name}`, name, { lease: id });
  const key = btoa('/registry/events/two');
  before = async (body) => {
    if (body.includes(key)) for (const lease of target.state.lessor.list()) await target.client.leaseRevoke(lease.id);
    return undefined;
  };
  await (await openTarget(server, endpoints, 'mine')).fill(source);
  expect(await namesThere()).toEqual(['a']);
});

test('looks up a lease at any responding member', async () => {
  const source = await storeWith('a');
  const { id } = await source.client.leaseGrant(600);
  await source.client.put('/registry/events/one', 'one', { lease: id });
  const { fetch } = source;
  source.endpoints = ['http://gone:2379', 'http://etcd-1:2379'];
  source.fetch = async (url, init) =>
    url.startsWith('http://gone') ? new Response('is gone', { status: 503 }) : fetch(url, init);
  await (await openTarget(server, endpoints, 'mine')).fill(source);
  expect(await namesThere()).toEqual(['one', 'a']);
});

test('accepts common address forms, and rejects others with an example', async () => {
  expect((await openTarget(server, ['http://127.0.0.1:2379/', 'http://127.0.0.1:2379'], 'mine')).endpoints).toEqual(
    endpoints,
  );
  for (const text of ['127.0.0.1:2379', 'localhost:2379', 'ftp://a'])
    await expect(openTarget(server, [text], 'mine')).rejects.toThrow(
      `${JSON.stringify(text)} is not an etcd URL, such as http://127.0.0.1:2379`,
    );
});
