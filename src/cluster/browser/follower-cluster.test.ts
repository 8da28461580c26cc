import { afterEach, expect, test, vi } from 'vitest';
import { realNow, ScaledClock } from '../../base/env/scaled-clock.ts';
import { FakeCluster } from '../../ui/testing/fake-cluster.ts';
import { defaultClusterConfig } from '../config/config.ts';
import { paths } from '../link/protocol.ts';
import { FollowerCluster } from './follower-cluster.ts';
import { shareCluster } from './share-cluster.ts';

const endings: (() => void)[] = [];
afterEach(() => {
  for (const end of endings.splice(0)) end();
});

/** Links between tabs take their time on a busy machine. */
const patiently = { timeout: 20_000 };
let next = 0;

/** Each test uses a unique name, because broadcast channels are shared within a process. */
function tabs() {
  const config = { ...defaultClusterConfig, name: `followed-${next++}` };
  const follower = () => {
    const real = realNow();
    // An accelerated wall clock.
    const cluster = new FollowerCluster(config, new ScaledClock({ cluster: real, real, rate: 20 }));
    endings.push(() => void cluster.stop());
    return cluster;
  };
  const share = () => {
    const cluster = Object.assign(new FakeCluster(5), { config });
    const watched = vi.fn<(tabs: number) => void>();
    const handOver = vi.fn<() => void>();
    const end = shareCluster(cluster, { watched, handOver });
    endings.push(end);
    return { cluster, watched, handOver, end };
  };
  return { follower, share };
}

test('a follower opened early sees the cluster once it starts, read-only', async () => {
  const { follower, share } = tabs();
  const seen = follower();
  const early = seen.fetch('/api/v1/namespaces');
  await new Promise((resolve) => setTimeout(resolve, 300));
  const { cluster } = share();
  expect(((await (await early).json()) as { items: unknown[] }).items.length).toBe(4);
  await expect.poll(() => seen.processes(), patiently).toEqual(cluster.processes());
  expect((await seen.fetch('/api/v1/namespaces/default', { method: 'DELETE' })).status).toBe(403);
  expect(() => seen.faults.kill('etcd-1')).toThrow('is read-only');
});

test('the leader tab refuses changes, whatever a follower sends', async () => {
  const { follower, share } = tabs();
  const { cluster } = share();
  const debugRaft = vi.fn(async () => undefined);
  Object.assign(cluster, { debugRaft });
  const seen = follower();
  const post = (path: string, body = {}) => seen.fetch(path, { method: 'POST', body: JSON.stringify(body) });
  for (const name of ['kill', 'pause', 'setRate', 'runProgram'])
    expect(await (await post(paths.call, { name, args: ['etcd-1'] })).json()).toEqual({
      error: `this viewer cannot call ${name}`,
    });
  for (const path of [paths.etcd, paths.node, paths.program]) expect((await post(path)).status).toBe(403);
  await seen.debugRaft('etcd-1', { hold: true, summarize: [1] });
  expect(debugRaft.mock.calls).toEqual([['etcd-1', { summarize: [1] }]]);
});

test('the leader tab counts visible followers and shares its clock', async () => {
  const { follower, share } = tabs();
  const { cluster, watched } = share();
  const [one, two] = [follower(), follower()];
  one.setWatching(true);
  two.setWatching(true);
  await expect.poll(() => watched.mock.lastCall, patiently).toEqual([2]);
  one.setWatching(false);
  await expect.poll(() => watched.mock.lastCall, patiently).toEqual([1]);
  await two.stop();
  await expect.poll(() => watched.mock.lastCall, patiently).toEqual([0]);

  cluster.behind = 5000;
  cluster.clock.setRate(2);
  await expect.poll(() => [one.clock.rate, one.clock.behind], patiently).toEqual([2, 5000]);
});

test('a follower reconnects to the next leader tab', async () => {
  const { follower, share } = tabs();
  const before = share();
  const seen = follower();
  seen.setWatching(true);
  await expect.poll(() => before.watched.mock.lastCall, patiently).toEqual([1]);
  await seen.takeOver();
  expect(before.handOver).toHaveBeenCalledOnce();
  before.end();
  const after = share();
  after.cluster.fail('etcd-3', 'it broke');
  await expect.poll(() => after.watched.mock.lastCall, patiently).toEqual([1]);
  await expect.poll(() => seen.processes(), patiently).toEqual(after.cluster.processes());
});

test('handover fails with a reason if there is no leader tab', async () => {
  const { follower } = tabs();
  await expect(follower().takeOver()).rejects.toThrow('the other tab is not responding');
});
