// Several viewers of one cluster. assembly/faults.slow.test.ts runs its faults, pause and step through one.

import { expect, test, vi } from 'vitest';
import type { Clock } from '../../base/env/clock.ts';
import { ProcessTrace } from '../../base/env/process-trace.ts';
import { realClock } from '../../base/env/scaled-clock.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import { connectionError } from '../../base/lib/http/fetch-errors.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import { FakeCluster } from '../../ui/testing/fake-cluster.ts';
import type { Cluster } from '../cluster.ts';
import { serveViewers } from '../testing/viewers.ts';

const until = (check: () => unknown) => vi.waitUntil(check, { timeout: 20_000, interval: 5 });

function setUp() {
  const timeouts = new Set<() => void>();
  const clock: Clock = {
    now: () => 0,
    after(_, callback) {
      timeouts.add(callback);
      return () => timeouts.delete(callback);
    },
  };
  const cluster = new FakeCluster(5);
  const gates = new ProcessTrace('test', realClock, systemRandom, {
    append: (record) => cluster.trace.append([record]),
    arrived: (id, record) => cluster.conductor.arrived('test', id, record),
  });
  cluster.conductor.attach('test', gates);
  const record = (name: string) => ({ gate: 'dequeue' as const, subject: { apiVersion: 'v1', kind: 'Pod', name } });
  return {
    cluster,
    timeouts,
    ...serveViewers(cluster, clock),
    record: (name: string) => gates.record(record(name) as never),
    /** Resolves when the gate is released. */
    pass: async (name: string) => gates.gate(record(name) as never),
  };
}

const nameOf = ({ subject }: UnplacedEvent) => subject?.name;
const named = (name: string) => (event: UnplacedEvent) => nameOf(event) === name;
const recorded = ({ trace }: Cluster) => trace.events({ component: 'test' }).map(nameOf);
const waiting = ({ conductor }: Cluster) => conductor.state.waiting.map(({ event }) => nameOf(event));
/** Resolves when the cluster has handled the viewer's earlier calls. */
const roundTrip = (viewer: Cluster) => viewer.inspect('etcd-1');

test('a viewer gets the whole trace once, across a lost connection and a restart', async () => {
  const { attach, record, replace } = setUp();
  const earlier = Array.from({ length: 3000 }, (_, i) => `earlier-${i}`);
  earlier.forEach(record);
  const { cluster: viewer, drop } = await attach();
  expect(recorded(viewer)).toEqual(earlier);

  drop();
  await until(() => !viewer.isAttached);
  record('meanwhile');
  await until(() => viewer.isAttached);
  const next = setUp();
  next.record('restarted');
  replace(next.cluster);
  await until(() => recorded(viewer).includes('restarted'));
  expect(recorded(viewer)).toEqual([...earlier, 'meanwhile', 'restarted']);
});

test("viewers see each other's pause, and the last one to leave resumes the cluster at the usual rate", async () => {
  const { cluster, attach, pass } = setUp();
  const [{ cluster: one }, { cluster: two }] = await Promise.all([attach(), attach()]);
  one.clock.setRate(0.5);
  one.conductor.pause();
  expect(one.conductor.state.paused).toBe(true);
  await until(() => two.conductor.state.paused);
  const passed = [pass('a'), pass('b')];
  await until(() => waiting(two).length === 2);
  expect(two.conductor.step()?.event.subject?.name).toBe('a');
  expect(waiting(two)).toEqual(['b']);
  await passed[0];

  await one.stop();
  await roundTrip(two);
  expect([waiting(cluster), cluster.clock.rate]).toEqual([['b'], 0.5]);
  await two.stop();
  await passed[1];
  expect([cluster.conductor.state.paused, cluster.clock.rate]).toEqual([false, 1]);
});

test('a breakpoint outlasts a reconnection, and ends when its viewer leaves', async () => {
  const { cluster, attach, pass } = setUp();
  const [{ cluster: one, drop }, { cluster: two }] = await Promise.all([attach(), attach()]);
  one.conductor.stopAt(named('a'));
  two.conductor.stopAt(named('b'));
  drop();
  await until(() => !one.isAttached);
  await until(() => one.isAttached);
  await roundTrip(one);
  await pass('c');
  for (const name of ['a', 'b']) {
    const passed = pass(name);
    await until(() => waiting(two).includes(name));
    two.conductor.resume();
    await passed;
  }
  await one.stop();
  await pass('a');
  expect(cluster.conductor.state.paused).toBe(false);
});

test('a pause holds the gates that any viewer selects', async () => {
  const { cluster, attach, pass } = setUp();
  const [{ cluster: one }, { cluster: two }] = await Promise.all([attach(), attach()]);
  one.conductor.pause();
  await roundTrip(one);
  const unselected = pass('c');
  void pass('a');
  one.conductor.select(named('a'));
  await unselected;
  two.conductor.select(named('b'));
  await roundTrip(two);
  const selectedByTwo = pass('b');
  await pass('c');
  expect(waiting(cluster)).toEqual(['a', 'b']);
  await two.stop();
  await selectedByTwo;
  expect(waiting(cluster)).toEqual(['a']);
});

test('a suspended viewer holds up one gate, gets a bounded amount of data, and catches up', async () => {
  const { cluster, attach, pass, record, timeouts } = setUp();
  const { cluster: viewer, suspend, unreadBytes, wake } = await attach();
  const { cluster: other } = await attach();
  viewer.conductor.stopAt(named('stop'));
  await roundTrip(viewer);
  suspend();
  const first = pass('first');
  for (const timeout of timeouts) timeout();
  await first;
  await pass('stop');
  expect(timeouts.size).toBe(0);

  // Each name is 10 kB.
  for (let i = 0; i < 20; i++) {
    for (let j = 0; j < 50; j++) record(`${i}-${j}`.padEnd(10_000));
    cluster.clock.setRate(i + 1);
    await until(() => other.clock.rate === i + 1);
  }
  expect(unreadBytes()).toBeLessThan(2e6);

  wake();
  await until(() => recorded(viewer).length === recorded(cluster).length);
  expect(viewer.clock.rate).toBe(20);
  void pass('stop');
  await until(() => waiting(viewer).includes('stop'));
});

test("a viewer's own gates and held Raft messages are released when it leaves", async () => {
  const { cluster, attach, record } = setUp();
  const debugRaft = vi.fn(async () => undefined);
  Object.assign(cluster, { debugRaft });
  const [{ cluster: one }, { cluster: two }] = await Promise.all([attach(), attach()]);
  const release = vi.fn();
  record('message');
  const event = cluster.trace.events().at(-1)!;
  one.conductor.attach('raft', { hold() {}, release });
  one.conductor.pause();
  for (const serial of [1, 2, 3]) one.conductor.arrived('raft', serial, event);
  one.conductor.withdraw('raft', (serial) => serial === 1);
  await one.debugRaft('etcd-2', { hold: true });
  await until(() => waiting(two).length === 2);
  two.conductor.step();
  await until(() => release.mock.calls.length > 0);
  expect(release.mock.calls).toEqual([[2]]);

  await one.stop();
  await until(() => waiting(two).length === 0);
  expect(debugRaft).toHaveBeenLastCalledWith('etcd-2', { hold: false });
});

test('a breakpoint does not pause the cluster after its viewer has left', async () => {
  const { cluster, attach, pass, timeouts } = setUp();
  const [{ cluster: one }, { cluster: two, suspend }] = await Promise.all([attach(), attach()]);
  one.conductor.stopAt(named('a'));
  two.conductor.stopAt(named('b'));
  await Promise.all([roundTrip(one), roundTrip(two)]);
  suspend();
  let hasPassed = false;
  void pass('a').then(() => (hasPassed = true));
  // Only the suspended viewer has yet to answer.
  await until(() => timeouts.size === 1);
  await one.stop();
  await two.stop();
  await until(() => hasPassed || cluster.conductor.state.paused);
  expect(cluster.conductor.state.paused).toBe(false);
});

test("a suspended viewer's held Raft messages are released when another resumes", async () => {
  const { cluster, attach } = setUp();
  const debugRaft = vi.fn(async () => undefined);
  Object.assign(cluster, { debugRaft });
  const [{ cluster: one, suspend }, { cluster: two }] = await Promise.all([attach(), attach()]);
  two.conductor.pause();
  await one.debugRaft('etcd-2', { hold: true });
  suspend();
  two.conductor.resume();
  await roundTrip(two);
  expect(debugRaft).toHaveBeenLastCalledWith('etcd-2', { hold: false });
});

test('sync waits until earlier calls show, or the connection is lost', async () => {
  const { attach } = setUp();
  const { cluster: viewer, suspend, drop } = await attach();
  const stateOf = (process: string) => viewer.processes().find(({ name }) => name === process)?.state;
  viewer.faults.kill('etcd-1');
  viewer.clock.setRate(2);
  expect(stateOf('etcd-1')).toBe('running');
  await viewer.sync?.();
  expect([stateOf('etcd-1'), viewer.clock.rate]).toEqual(['killed', 2]);

  suspend();
  const synced = viewer.sync?.();
  drop();
  await synced;
  expect(viewer.isAttached).toBe(false);
});

test('bad input and failed requests give the errors of a local cluster', async () => {
  const { cluster, attach } = setUp();
  const { cluster: viewer } = await attach();
  expect(() => viewer.faults.kill('etcd-9')).toThrow('unknown process "etcd-9": choose from etcd-1');
  expect(() => viewer.faults.setTrouble('etcd-1', { loss: 2 })).toThrow('loss: must be a number from 0 to 1');
  expect(() => viewer.faults.setRouter({ mtu: 1400 })).toThrow('no racks');
  expect(() => viewer.clock.setRate(0)).toThrow(RangeError);
  expect(() => viewer.conductor.stopAt('Pod' as never)).toThrow('takes a function');
  cluster.faults.setRequests = () => Promise.reject(new Error('invalid fault'));
  await expect(viewer.faults.setRequests('alice', [])).rejects.toThrow('invalid fault');
  const refused = connectionError('http://kube-apiserver:6443');
  cluster.fetch = () => Promise.reject(refused);
  await expect(viewer.fetch('/version')).rejects.toEqual(refused);
});

test('a request to a node streams both ways', async () => {
  const { cluster, attach } = setUp();
  const fetchNode = vi.fn(async (_: string, __: string, init?: RequestInit) => new Response(init?.body));
  Object.assign(cluster, { fetchNode });
  const { cluster: viewer } = await attach();
  const { readable, writable } = new TransformStream<Uint8Array>();
  const { body } = await viewer.fetchNode!('node-1', '/dial?port=80', { method: 'POST', body: readable });
  void writable.getWriter().write(Uint8Array.of(1, 2));
  expect((await body!.getReader().read()).value).toEqual(Uint8Array.of(1, 2));
  expect(fetchNode.mock.lastCall?.slice(0, 2)).toEqual(['node-1', '/dial?port=80']);
});
