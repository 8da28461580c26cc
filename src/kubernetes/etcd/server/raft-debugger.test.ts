import { expect, test } from 'vitest';
import { seededRandom } from '../../../base/env/random.ts';
import { b64, startCluster } from '../testing/cluster.ts';
import type { RaftRequest, RaftStatus } from './raft-debugger.ts';

async function start(options: Parameters<typeof startCluster>[0] = {}) {
  const cluster = await startCluster(options);
  await cluster.simulation.run(500);
  const debuggers = await cluster.simulation.finish(
    Promise.all(cluster.names.map((name) => cluster.member(name).raftDebugger())),
  );
  const debug = (name: string, request: RaftRequest = {}) =>
    debuggers[cluster.names.indexOf(name)]?.handle(request) as RaftStatus;
  const logOf = (name: string) =>
    debug(name, { summarize: Array.from({ length: debug(name).lastIndex }, (_, i) => i + 1) }).summaries;
  return { cluster, debug, logOf };
}

test('entries name the object that they write or delete', async () => {
  const { cluster, logOf } = await start({ count: 1 });
  const key = b64('/registry/pods/shop/web');
  const value = b64('{"apiVersion":"v1","kind":"Pod","metadata":{"name":"web","namespace":"shop"}}');
  await cluster.call('/v3/kv/txn', { success: [{ request_put: { key, value } }] });
  await cluster.call('/v3/kv/txn', {
    compare: [{ key, target: 'MOD', mod_revision: 2 }],
    success: [{ request_delete_range: { key } }],
  });
  await cluster.call('/v3/kv/put', { key, value: b64('\xff{') });
  await cluster.call('/v3/lease/grant', { TTL: 60 });
  const pod = { apiVersion: 'v1', kind: 'Pod', namespace: 'shop', name: 'web' };
  expect(logOf('etcd-1').map(({ operation, object }) => [operation, object])).toEqual([
    ['no-op', undefined],
    ['put', pod],
    ['delete', pod],
    ['put', undefined],
    ['lease grant', undefined],
  ]);
});

test('timers cannot be advanced under lease reads', async () => {
  const { debug } = await start({ config: { readMode: 'lease' } });
  expect(() => debug('etcd-1', { action: { type: 'timeout' } })).toThrow('lease reads');
});

test('reading the status does not change a simulation', async () => {
  const run = async (observed: boolean) => {
    const { cluster, logOf } = await start({ config: { heartbeatTicks: 3 } });
    cluster.member(cluster.leader()).faults.pause();
    for (let i = 0; i < 30; i++) {
      await cluster.simulation.run(130);
      if (observed) cluster.names.forEach(logOf);
    }
    return cluster.trace;
  };
  expect(await run(true)).toEqual(await run(false));
});

test.each([3, 5])(
  'random stepping of %i members keeps one leader per term and all acknowledged writes',
  async (count) => {
    const { cluster, debug, logOf } = await start({ count });
    const random = seededRandom(count);
    const pick = <T>(items: readonly T[]) => items[Math.floor(random.next() * items.length)] as T;
    const leaders = new Map<number, string>();
    const acknowledged = new Set<string>();
    for (let step = 0; step < 4000; step++) {
      const name = pick(cluster.names);
      const { held, role, term, responses } = debug(name, { hold: true });
      if (role === 'leader') {
        expect(leaders.get(term) ?? name).toBe(name);
        leaders.set(term, name);
      }
      for (const { value, error } of responses) if (!error) acknowledged.add(value);
      const dice = random.next();
      if (dice < 0.04) debug(name, { action: { type: 'timeout' } });
      else if (dice < 0.2) debug(name, { action: { type: 'expire leader' } });
      else if (dice < 0.23) debug(name, { action: { type: 'put', key: 'x', value: String(step) } });
      else if (held.length > 0) debug(name, { action: { type: dice < 0.3 ? 'drop' : 'deliver', id: pick(held).id } });
      await cluster.simulation.run(1);
    }
    for (const name of cluster.names) expect(debug(name, { hold: false }).held).toEqual([]);
    await cluster.simulation.run(10_000);
    const log = logOf(cluster.leader());
    for (const name of cluster.names) expect(logOf(name)).toEqual(log);
    expect(log.map(({ value }) => value)).toEqual(expect.arrayContaining([...acknowledged]));
    expect(leaders.size).toBeGreaterThan(2);
    expect(acknowledged.size).toBeGreaterThan(2);
  },
);
