import { describe, expect, test } from 'vitest';
import { type Disk, FullDiskError, interceptDisk } from '../../base/env/disk.ts';
import { withDiskFullFault } from '../../base/env/full-disk.ts';
import { randomInt, seededRandom } from '../../base/env/random.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { b64, startCluster } from './testing/cluster.ts';

async function start(count: number, seed = 1, snapshotBytes = 1 << 24) {
  const full = new Set<string>();
  const reports: (string | undefined)[] = [];
  const cluster = await startCluster({
    seed,
    count,
    config: { snapshotBytes, onDiskFull: (message) => reports.push(message) },
    wrap: (name, disk) => withDiskFullFault(disk, () => full.has(name)),
  });
  const { simulation, client, names } = cluster;
  return {
    ...cluster,
    full,
    reports,
    fill: (which = names) => {
      for (const name of which) full.add(name);
    },
    /** Resolves with 'ok' or the error. */
    put: (key: string, value = '') => simulation.finish(client.put(key, value).then(() => 'ok', messageOf)),
    keys: async () => (await simulation.finish(client.range({ key: 'a', rangeEnd: 'z' }))).kvs.map(({ key }) => key),
    async restart(which = names) {
      for (const name of which) cluster.kill(name);
      await simulation.finish(Promise.all(which.map((name) => cluster.start(name))));
    },
  };
}

const refusal = /^etcdserver: etcd-\d cannot write: no space left on device$/;

describe.each([1, 3, 5])('%i members whose disks are all full', (count) => {
  test('serve reads and watches, refuse writes, and recover', async () => {
    const { simulation, client, fill, full, put, keys, reports } = await start(count);
    const watched: string[] = [];
    const { revision } = await simulation.finish(client.put('a', ''));
    void (async () => {
      const request = { key: 'a', rangeEnd: 'z', startRevision: revision };
      for await (const { events } of client.watch(request, new AbortController().signal))
        watched.push(...events.map(({ kv }) => kv.key));
    })();
    await simulation.run(100);
    fill();
    const filledAt = simulation.now();
    expect(await put('b')).toMatch(/no space left on device; the request may still take effect when there is space$/);
    expect(simulation.now() - filledAt).toBeLessThan(500);
    await simulation.run(20_000);
    expect(await put('c')).toMatch(refusal);
    expect(await keys()).toEqual(['a']);
    full.clear();
    await simulation.run(2000);
    expect(await put('d')).toBe('ok');
    await simulation.run(100);
    expect(await keys()).toEqual(['a', 'b', 'd']);
    expect(watched).toEqual(['a', 'b', 'd']);
    expect(reports).toEqual([...Array(count).fill('no space left on device'), ...Array(count).fill(undefined)]);
  });

  test('start without a leader, and serve the last acknowledged write', async () => {
    const { simulation, fill, full, put, keys, restart } = await start(count);
    await put('a');
    await put('b');
    fill();
    await restart();
    const startedAt = simulation.now();
    expect(await keys()).toEqual(['a', 'b']);
    expect(simulation.now() - startedAt).toBeLessThan(3000);
    await simulation.run(10_000);
    expect(await put('c')).toMatch(refusal);
    expect(await keys()).toEqual(['a', 'b']);
    full.clear();
    await simulation.run(5000);
    expect(await put('d')).toBe('ok');
    await restart();
    expect(await keys()).toEqual(['a', 'b', 'd']);
  });
});

test.each(['leader', 'follower'])('a full %s leaves the work to the others, and catches up', async (role) => {
  const { simulation, names, leader, member, call, fill, full, put, keys } = await start(3);
  const name = names.find((each) => (each === leader()) === (role === 'leader')) as string;
  fill([name]);
  await put('a');
  await simulation.run(500);
  expect(leader()).not.toBe(name);
  for (const key of 'bcd') expect(await put(key)).toBe('ok');
  expect(await keys()).toEqual([...'abcd']);
  const stale = await call('/v3/kv/range', { key: b64('d') }, name);
  expect(stale.body.message).toMatch(refusal);
  full.clear();
  await simulation.run(3000);
  expect(member(name).inspect().keys).toBe(4);
});

test('a leader with space refuses writes if its followers have none', async () => {
  const { names, leader, fill, put, keys } = await start(3);
  await put('a');
  fill(names.filter((name) => name !== leader()));
  expect(await put('b')).toContain('may still take effect');
  expect(await put('c')).toMatch(refusal);
  expect(await keys()).toEqual(['a']);
});

test('a full member that is cut off serves no stale read', async () => {
  const { simulation, names, call, fill, put, restart } = await start(3);
  const [name = '', ...others] = names;
  await put('a');
  fill([name]);
  await put('b');
  for (const other of others) simulation.network.cut(name, other);
  await restart([name]);
  await simulation.run(5000);
  expect((await call('/v3/kv/range', { key: b64('b') }, name)).status).not.toBe(200);
});

test.each([1, 2, 3, 4])('reads never go back while disks fill and members restart, seed %i', async (seed) => {
  // Odd seeds snapshot frequently.
  const cluster = await start(3, seed, seed % 2 ? 1000 : 1 << 24);
  const { simulation, names, full, put, restart, call } = cluster;
  const random = seededRandom(seed);
  const some = () => names.filter(() => randomInt(random, 3) > 0);
  let known = 0;
  let readsWhileFull = 0;
  const read = async (name: string) => {
    const { status, body } = await call('/v3/kv/range', { key: b64('n') }, name);
    if (status !== 200) return false;
    const value = Number(atob((body.kvs as { value: string }[] | undefined)?.[0]?.value ?? ''));
    expect(value).toBeGreaterThanOrEqual(known);
    known = value;
    return true;
  };
  for (let step = 1; step <= 60; step++) {
    // A write with an unknown outcome may apply later, but not after a later one.
    if ((await put('n', String(step))) === 'ok') known = step;
    if (randomInt(random, 3) === 0) full.clear();
    else if (randomInt(random, 2) === 0) cluster.fill(some());
    if (randomInt(random, 4) === 0) await restart(some());
    await simulation.run(randomInt(random, 3000));
    for (const name of names) if ((await read(name)) && full.size > 1) readsWhileFull++;
  }
  expect(readsWhileFull).toBeGreaterThan(10);
  full.clear();
  await simulation.run(10_000);
  expect(await put('n', '100')).toBe('ok');
  known = 100;
  for (const name of names) expect(await read(name)).toBe(true);
});

test('a snapshot that does not fit stops no writes, and leaves nothing behind', async () => {
  let attempts = 0;
  let device!: Disk;
  const { simulation, client } = await startCluster({
    count: 1,
    config: { snapshotBytes: 20_000 },
    wrap(_, disk) {
      device = interceptDisk(disk, (operation) => operation());
      const isManifest = (name: string) => /^snapshot\/[^/]+$/.test(name);
      const refuse = () => Promise.reject(new FullDiskError()).finally(() => attempts++);
      // As when a file has been renamed, and its folder cannot be synced.
      return { ...device, put: (name, bytes) => device.put(name, bytes).then(isManifest(name) ? refuse : undefined) };
    },
  });
  for (let i = 0; i < 60; i++) await simulation.finish(client.put(`k${i}`, 'x'.repeat(1000)));
  await simulation.run(30_000);
  expect(attempts).toBe(1);
  expect((await simulation.finish(device.list())).filter((name) => name.startsWith('snapshot/'))).toEqual([]);
});
