// The same faults, and pause and step, on each host that runs in this thread, with each store, and through a viewer.

import { hash } from 'node:crypto';
import { describe, expect, onTestFinished, test } from 'vitest';
import { sleep } from '../../base/env/clock.ts';
import { realClock } from '../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { linesOf } from '../../base/lib/async/lines.ts';
import { poll } from '../../base/lib/testing/poll.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { defaultClusterConfig, replicasOfEach } from '../config/config.ts';
import { startInProcessCluster, startSimulatedCluster } from '../in-process/in-process-cluster.ts';
import { MemoryStore } from '../in-process/memory-store.ts';
import { nodeHost } from '../in-process/node-host.ts';
import { controllerManagerProcess } from '../processes/kube-controller-manager.ts';
import { schedulerProcess } from '../processes/kube-scheduler.ts';
import { serveViewers } from '../testing/viewers.ts';

const pods = '/api/v1/namespaces/default/pods';
const configMaps = '/api/v1/namespaces/default/configmaps';
const admin = 'kubernetes-admin';
const scheduler = 'system:kube-scheduler';
/** Far longer than a request takes without faults, in ms. */
const aWhile = 300;

interface Setup {
  host: 'Node' | 'simulated links' | 'simulated calls';
  store: 'Raft' | 'memory';
  /** Whether the tests use the cluster over a link. */
  viewed?: boolean;
}

function start({ host, store, viewed }: Setup, controlPlane: Partial<typeof defaultClusterConfig.controlPlane>) {
  const openDisk = createMemoryDisks().open;
  const parts = {
    config: {
      ...defaultClusterConfig,
      nodes: defaultClusterConfig.nodes.slice(0, 2),
      controlPlane: { ...replicasOfEach(1), ...controlPlane },
    },
    components: {
      'kube-controller-manager': controllerManagerProcess({ leaderElect: false }),
      'kube-scheduler': schedulerProcess({ leaderElect: false }),
    },
    ...(store === 'memory' && { store: new MemoryStore() }),
  };
  const network = host === 'simulated calls' ? 'calls' : 'links';
  const simulated = host === 'Node' ? undefined : startSimulatedCluster({ openDisk, network }, parts);
  const cluster = simulated ?? startInProcessCluster({ ...parts, host: nodeHost({ openDisk }) });
  onTestFinished(() => cluster.stop());
  const viewer = viewed ? serveViewers(cluster).open().cluster : undefined;
  const used = viewer ?? cluster;
  /** It keeps running while the cluster is paused. */
  const time = simulated?.simulation ?? realClock;

  const send = (method: string, path: string, body?: object, headers = {}) =>
    used.fetch(path, {
      method,
      headers: { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json', ...headers },
      ...(body && { body: JSON.stringify(body) }),
    });
  const get = async (path: string) => (await used.fetch(path)).json();
  const create = async (name: string) => (await send('POST', configMaps, { metadata: { name } })).status;
  const createPod = (name: string) =>
    send('POST', pods, { metadata: { name }, spec: { containers: [{ name, image: 'nginx' }] } });
  const nodeOf = async (name: string) => (await get(`${pods}/${name}`)).spec.nodeName;
  const isRunning = async (name: string) => (await get(`${pods}/${name}`)).status.phase === 'Running';
  const wait = (ms = aWhile) => sleep(time, ms);
  const isPending = (promise: Promise<unknown>) => Promise.race([promise.then(() => false), wait().then(() => true)]);

  // Given only a clock, it waits without running the simulation itself.
  const timers = { now: () => time.now(), after: (ms: number, callback: () => void) => time.after(ms, callback) };
  const until = (check: () => unknown) => poll(async () => Boolean(await check()), { clock: timers, interval: 20 });

  const run = <T>(work: Promise<T>) => simulated?.simulation.finish(work) ?? work;
  /** Resolves when the cluster has handled the viewer's calls, and the viewer has seen their effects. */
  const synced = async () => {
    if (!viewer) return;
    await viewer.inspect('etcd-1');
    await until(() => used.trace.lastSeq === cluster.trace.lastSeq && used.clock.paused === cluster.clock.paused);
  };
  const { faults, conductor, clock, trace } = used;
  return {
    ...{ cluster, used, synced, faults, conductor, clock, trace, time, run, wait, until, isPending },
    ...{ send, get, create, createPod, nodeOf, isRunning },
  };
}

type Harness = ReturnType<typeof start>;

/** Runs `body` on a cluster that has run a pod. */
async function on<T>(setup: Setup, body: (harness: Harness) => Promise<T>, controlPlane = {}): Promise<T> {
  const harness = start(setup, controlPlane);
  const { run, until, createPod, isRunning } = harness;
  await run(until(async () => (await createPod('first')).ok));
  await run(until(() => isRunning('first')));
  return run(body(harness));
}

describe.each<Setup>([
  { host: 'Node', store: 'Raft' },
  { host: 'Node', store: 'memory' },
  { host: 'Node', store: 'Raft', viewed: true },
  { host: 'simulated links', store: 'Raft' },
  { host: 'simulated calls', store: 'Raft' },
  { host: 'simulated calls', store: 'memory' },
])('$host with $store, viewed: $viewed', { timeout: 60_000 }, (setup) => {
  test('a killed, partitioned or frozen node starts no pods until it is back', () =>
    on(setup, async ({ faults, createPod, nodeOf, isRunning, get, until, wait }) => {
      const cases: [string, () => void, () => void][] = [
        ['frozen', () => faults.setTrouble('node-1', { frozen: true }), () => faults.setTrouble('node-1', {})],
        ['cut', () => faults.cut('node-1', '*'), () => faults.heal('node-1', '*')],
        ['killed', () => faults.kill('node-1'), () => faults.start('node-1')],
      ];
      for (const [name, inject, repair] of cases) {
        inject();
        await createPod(name);
        await until(() => nodeOf(name));
        await wait();
        expect((await get(`${pods}/${name}`)).status.startTime, name).toBeUndefined();
        repair();
        await until(() => isRunning(name));
      }
    }));

  test('a frozen or slow etcd or API server holds up writes, and skew moves the timestamps', () =>
    on(setup, async ({ faults, create, get, isPending, time, clock }) => {
      for (const name of ['etcd-1', 'kube-apiserver-1']) {
        faults.setTrouble(name, { frozen: true });
        const created = create(`frozen-${name}`);
        expect(await isPending(created), name).toBe(true);
        faults.setTrouble(name, {});
        expect(await created).toBe(201);

        faults.setTrouble(name, { delay: 100 });
        const began = time.now();
        expect(await create(`slow-${name}`)).toBe(201);
        expect(time.now() - began, name).toBeGreaterThanOrEqual(200);
        faults.setTrouble(name, {});
      }
      faults.setTrouble('kube-apiserver-1', { skew: 3_600_000 });
      await create('ahead');
      const { creationTimestamp } = (await get(`${configMaps}/ahead`)).metadata;
      expect((Date.parse(creationTimestamp) - clock.now()) / 3_600_000).toBeCloseTo(1);
    }));

  test('a killed, partitioned or full etcd accepts no writes, and loses none', () =>
    on(setup, async ({ faults, create, get, until, isPending }) => {
      const cases: [string, () => void, () => void][] = [
        ['killed', () => faults.kill('etcd-1'), () => {}],
        ['cut', () => faults.cut('etcd-1', '*'), () => faults.heal('etcd-1', '*')],
        ['full', () => faults.setTrouble('etcd-1', { diskFull: true }), () => faults.setTrouble('etcd-1', {})],
      ];
      for (const [name, inject, repair] of cases) {
        inject();
        const attempt = create(`during-${name}`);
        if (!(await isPending(attempt))) expect(await attempt, name).toBeGreaterThanOrEqual(500);
        repair();
        faults.start('etcd-1');
        await until(async () => [201, 409].includes(await create(name)));
      }
      for (const [name] of cases) expect((await get(`${configMaps}/${name}`)).kind).toBe('ConfigMap');
    }));

  skipIf(setup.store === 'memory' && 'not applicable: the store in memory sends no Raft messages').test(
    'etcd has no quorum while two of its three members lose all messages',
    () =>
      on(
        setup,
        async ({ faults, create, until, isPending }) => {
          for (const name of ['etcd-1', 'etcd-2']) faults.setTrouble(name, { loss: 1 });
          expect(await isPending(create('during'))).toBe(true);
          faults.setTrouble('etcd-1', {});
          await until(async () => [201, 409].includes(await create('after')));
        },
        { etcd: 3 },
      ),
  );

  test('an error, a conflict and a lost response affect only the requests that a rule selects', () =>
    on(setup, async ({ faults, send, create, get, trace, synced }) => {
      const path = `${configMaps}/a`;
      await faults.setRequests(admin, [
        { fault: 'error', code: 429, verbs: ['create'], resource: 'configmaps', times: 1 },
        { fault: 'lostResponse', verbs: ['create'], resource: 'configmaps', times: 1 },
        { fault: 'conflict' },
      ]);
      const refused = await send('POST', configMaps, { metadata: { name: 'a' } });
      expect(refused.headers.get('retry-after')).toBe('1');
      expect(await refused.json()).toMatchObject({ kind: 'Status', reason: 'TooManyRequests', code: 429 });
      expect((await get(path)).code).toBe(404);

      await expect(create('a')).rejects.toThrow(TypeError);
      expect(await create('a')).toBe(409);

      const change = { data: { key: 'value' } };
      expect((await (await send('PATCH', path, change)).json()).message).toMatch(
        'Operation cannot be fulfilled on configmaps "a": the object has been modified',
      );
      expect((await get(path)).data).toBeUndefined();
      const asAlice = { 'impersonate-user': 'alice', 'impersonate-group': 'system:masters' };
      expect((await send('PATCH', path, change, asAlice)).status).toBe(200);
      await faults.setRequests(admin, []);
      expect((await send('PATCH', path, change)).status).toBe(200);

      await synced();
      const changes = trace.events({ gates: ['process'], component: admin }).map(describeIntents);
      expect(changes.slice(1)).toEqual([
        'gets no response for 1 create request on configmaps, gets a conflict for update/patch requests',
        'gets a conflict for update/patch requests',
        'had its faults cleared',
      ]);
      const injected = trace.events({ gates: ['request'] }).flatMap(({ detail }) => {
        const fault = detail.annotations?.['drydock.dev/injected-fault'];
        return fault ? `${fault} ${detail.responseStatus}` : [];
      });
      expect(injected).toEqual(['error 429', 'lostResponse 201', 'conflict 409']);
    }));

  test('a stalled watch delivers its events in order once the fault is cleared', () =>
    on(setup, async ({ used, faults, create, get, until, wait }) => {
      const { resourceVersion } = (await get(configMaps)).metadata;
      async function watch(): Promise<string[]> {
        const { body } = await used.fetch(`${configMaps}?watch=1&resourceVersion=${resourceVersion}`);
        const names: string[] = [];
        const read = async () => {
          for await (const line of linesOf(body!)) names.push(JSON.parse(line).object.metadata.name);
        };
        read().catch(() => {}); // it ends with the cluster
        return names;
      }
      const openBefore = await watch();
      await faults.setRequests(admin, [{ fault: 'stalledWatch', resource: 'configmaps' }]);
      for (const name of ['c', 'a', 'b']) await create(name);
      const openDuring = await watch();
      await wait();
      expect([openBefore, openDuring]).toEqual([[], []]);
      await faults.setRequests(admin, []);
      await create('d');
      await until(() => openBefore.length === 4 && openDuring.length === 4);
      expect([openBefore.join(''), openDuring.join('')]).toEqual(['cabd', 'cabd']);
    }));

  test('the built-in scheduler is held up by its faults, and recovers', () =>
    on(setup, async ({ faults, createPod, nodeOf, isRunning, until, wait, trace }) => {
      await faults.setRequests(scheduler, [{ fault: 'stalledWatch', resource: 'pods' }]);
      await createPod('web');
      await wait();
      expect(await nodeOf('web')).toBeUndefined();
      await faults.setRequests(scheduler, [{ fault: 'error', resource: 'pods/binding', times: 1 }]);
      await until(() => isRunning('web'));
      const bindings = trace
        .events({ gates: ['request'] })
        .filter(({ detail }) => /web\/binding/.test(detail.requestURI));
      expect(bindings.map(({ detail }) => detail.responseStatus)).toEqual([500, 201]);
    }));

  test('all API servers share the count of a rule, which survives their restart', () =>
    on(
      setup,
      async ({ cluster, faults, until, synced }) => {
        const headers = { authorization: `Bearer ${cluster.plan.credentials[0]!.token}` };
        const statusFrom = async (server: number) =>
          (await cluster.host.outside.fetch(`http://kube-apiserver-${server}:6443${configMaps}`, { headers })).status;
        const allRun = () => cluster.processes().every(({ state }) => state === 'running');
        await until(allRun);
        await faults.setRequests(admin, [{ fault: 'error', resource: 'configmaps', times: 3 }]);
        expect([await statusFrom(1), await statusFrom(2)]).toEqual([500, 500]);
        faults.kill('kube-apiserver-2');
        faults.start('kube-apiserver-2');
        await synced();
        await until(allRun);
        expect([await statusFrom(2), await statusFrom(1), await statusFrom(2)]).toEqual([500, 200, 200]);
      },
      { apiServers: 2 },
    ));

  test('a pause stops time and timers but not requests, a step releases one gate, and a breakpoint pauses', () =>
    on(setup, async ({ cluster, synced, conductor, clock, createPod, nodeOf, isRunning, until, wait }) => {
      const reported: boolean[] = [];
      clock.subscribe(() => reported.push(clock.paused));
      await wait();
      conductor.pause(['bind']);
      await synced();
      const pausedAt = clock.now();
      let hasFired = false;
      cluster.host.timers.after(1, () => {
        hasFired = true;
      });
      for (const name of ['a', 'b']) expect((await createPod(name)).status).toBe(201);
      await until(() => conductor.state.waiting.length === 2);

      expect(conductor.step()?.event.subject?.name).toBe('a');
      await until(() => nodeOf('a'));
      await wait();
      expect([await nodeOf('b'), clock.now(), hasFired]).toEqual([undefined, pausedAt, false]);

      conductor.resume();
      expect(clock.now() - pausedAt).toBeLessThan(aWhile);
      await until(async () => hasFired && (await isRunning('b')));

      conductor.stopAt(({ subject }) => subject?.name === 'c');
      await createPod('c');
      await until(() => clock.paused);
      expect([await nodeOf('c'), reported]).toEqual([undefined, [true, false, true]]);
    }));
});

describe.each<Setup>([
  { host: 'simulated links', store: 'Raft' },
  { host: 'simulated calls', store: 'memory' },
])('$host with $store, in virtual time', { timeout: 60_000 }, (setup) => {
  test('an hour of pause expires nothing, and holds up a fast-forward', async () => {
    const { run, until, get, conductor, clock, trace, wait } = start(setup, {});
    await run(until(async () => isReady(await get('/api/v1/nodes/node-1'))));
    conductor.pause();
    const pausedAt = clock.now();
    const forward = clock.fastForward(60_000);
    await run(wait());
    const events = trace.events().length;
    for (let i = 0; i < 10; i++) await run(wait(360_000));
    expect([clock.now(), trace.events().length]).toEqual([pausedAt, events]);
    conductor.resume();
    await forward;
    expect(clock.now()).toBe(pausedAt + 60_000);
    expect(trace.events().filter(({ intents }) => intents?.[0]?.type === 'markNodeUnknown')).toEqual([]);
  });

  test('the same faults give the same trace', async () => {
    const traceOfRun = () =>
      on(
        setup,
        async ({ faults, createPod, isRunning, until, wait, trace }) => {
          await faults.setRequests(scheduler, [{ fault: 'lostResponse', times: 2 }]);
          faults.setTrouble('etcd-1', { delay: 7, loss: 0.3 });
          faults.setTrouble('node-1', { frozen: true });
          faults.setTrouble('kube-controller-manager-1', { skew: 1500 });
          // The proposal may be among the lost messages.
          await until(async () => [201, 409].includes((await createPod('web')).status));
          await wait(5000);
          faults.setTrouble('node-1', {});
          await until(() => isRunning('web'));
          return hash('sha256', JSON.stringify(trace.events()));
        },
        setup.store === 'Raft' ? { etcd: 3 } : {},
      );
    const first = await traceOfRun();
    expect(await traceOfRun()).toBe(first);
  });
});
