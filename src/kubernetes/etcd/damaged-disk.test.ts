import { expect, test } from 'vitest';
import type { Disk } from '../../base/env/disk.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import type { Damage } from './server/damage.ts';
import { planRecovery } from './server/recovery.ts';
import { Storage } from './server/storage.ts';
import { startCluster } from './testing/cluster.ts';

/** A stopped cluster that holds one key. */
async function stoppedCluster(count: number) {
  const c = await startCluster({ count });
  await c.simulation.finish(c.client.put('key', 'value'));
  await c.simulation.run(500);
  const states: Record<string, Damage['state']> = {};
  const stop = () => {
    for (const name of c.names) c.kill(name);
  };
  stop();
  return {
    c,
    states,
    stop,
    damage: (name: string) => c.disk(name).put('member', toBytes('{"id')),
    read: async () => (await c.simulation.finish(c.client.range({ key: 'key' }))).kvs[0]?.value,
    async start(names = c.names, milliseconds = 40_000) {
      for (const name of names) {
        delete states[name];
        await c.start(name, { onDamage: ({ state }) => Object.assign(states, { [name]: state }) });
      }
      await c.simulation.run(milliseconds);
    },
  };
}

test('a damaged member does not vote, and keeps its data until a quorum is back', async () => {
  const { c, states, damage, start, read } = await stoppedCluster(3);
  const { id } = c.member('etcd-1').inspect();
  await damage('etcd-1');
  await start(['etcd-1', 'etcd-2']);
  expect(states).toEqual({ 'etcd-1': 'waiting' });
  expect(c.leader).toThrow('nobody leads');
  await start(['etcd-3']);
  expect(states).toEqual({ 'etcd-1': 'rejoined' });
  expect(c.member('etcd-1').inspect()).toMatchObject({ keys: 1, learners: [] });
  expect(c.member('etcd-1').inspect().id).not.toBe(id);
  expect(await c.disk('etcd-1.damaged-1').get('member')).toEqual(toBytes('{"id'));
  expect(await read()).toBe('value');
});

test.each([
  [2, 'rejoined'],
  [3, 'no quorum'],
])('%i damaged members of 5: %s', async (count, state) => {
  const { c, states, damage, start } = await stoppedCluster(5);
  for (const name of c.names.slice(0, count)) await damage(name);
  await start();
  expect(Object.values(states)).toEqual(Array(count).fill(state));
});

test.each([true, false])('two empty members do not bootstrap if a third has data (damaged: %s)', async (damaged) => {
  const { c, states, damage, start } = await stoppedCluster(3);
  if (damaged) await damage('etcd-1');
  c.wipe('etcd-2');
  c.wipe('etcd-3');
  await start();
  expect(states).toMatchObject({ 'etcd-2': 'no quorum', 'etcd-3': 'no quorum' });
  expect(c.leader).toThrow('nobody leads');
});

test.each([1, 3])('a recovery of %i that is interrupted at any step loses nothing', async (count) => {
  for (let steps = 0, done = false; !done; steps++) {
    const { c, states, damage, start, stop, read } = await stoppedCluster(count);
    for (const name of c.names.slice(0, 2)) await damage(name);
    let left = Infinity;
    const crashing = (disk: Disk) =>
      new Proxy(disk, {
        get: (target, method) =>
          !(method in target) || left-- > 0
            ? Reflect.get(target, method)?.bind(target)
            : () => Promise.reject(new Error('crash')),
      });
    const plan = () => planRecovery(new Map(c.names.map((name) => [name, crashing(c.disk(name))])));
    const { apply } = await plan();
    left = steps;
    done = await apply().then(
      () => true,
      () => false,
    );
    left = Infinity;
    await start(c.names, 8000);
    if (Object.values(states).includes('no quorum')) {
      expect(done).toBe(false);
      stop();
      await (await plan()).apply();
      await start(c.names, 2000);
    }
    expect(await read(), `after ${steps} steps`).toBe('value');
  }
});

test.each([1, 3])('an identity without a checksum is checked by its IDs, and gets one (%i members)', async (count) => {
  const { c, start, read, stop } = await stoppedCluster(count);
  const stored = async () => JSON.parse(new TextDecoder().decode(await c.disk('etcd-1').get('member')));
  const { checksum, ...old } = await stored();
  for (const field of ['id', 'clusterId']) {
    await c.disk('etcd-1').put('member', toBytes(JSON.stringify({ ...old, [field]: '7' })));
    await expect(new Storage(c.disk('etcd-1')).readIdentity('etcd-1')).rejects.toThrow('IDs do not match');
  }
  await c.disk('etcd-1').put('member', toBytes(JSON.stringify(old)));
  await start(c.names, 2000);
  expect(await read()).toBe('value');
  stop();
  expect(await stored()).toEqual({ ...old, checksum });
});
