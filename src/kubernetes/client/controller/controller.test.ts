import { describe, expect, test } from 'vitest';
import type { StampedRecord } from '../../../base/env/process-trace.ts';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { silentTrace } from '../../../base/env/trace.ts';
import { RestClient } from '../rest/rest-client.ts';
import { WorkQueue } from '../workqueue/work-queue.ts';
import { newController, type Reconcile } from './controller.ts';

function setup() {
  const records: StampedRecord[] = [];
  const simulation = new Simulation({ onTrace: (record) => records.push(record) });
  const env = simulation.env('manager');
  const stop = new AbortController();
  return { records, simulation, env, stop, queue: new WorkQueue({ clock: env.clock }) };
}

describe('a controller', () => {
  test('retries a failed key with backoff, without losing others', async () => {
    const { simulation, env, queue, stop } = setup();
    const calls: string[] = [];
    const controller = newController({
      env,
      name: 'test',
      queue,
      async reconcile(key) {
        calls.push(key);
        if (key === 'bad' && calls.filter((call) => call === 'bad').length < 4) throw new Error('not yet');
      },
    });
    const running = controller.run(stop.signal);
    queue.add('bad');
    queue.add('good');
    await simulation.run(1000);
    expect(calls).toEqual(['bad', 'good', 'bad', 'bad', 'bad']);
    expect(queue.numRequeues('bad')).toBe(0);
    stop.abort();
    await simulation.finish(running);
  });

  test('drops a key after maxRetries', async () => {
    const { simulation, env, queue, stop } = setup();
    let calls = 0;
    const reconcile = async () => {
      calls++;
      throw new Error('never');
    };
    void newController({ env, name: 'test', queue, reconcile, maxRetries: 3 }).run(stop.signal);
    queue.add('a');
    await simulation.run(60_000);
    expect(calls).toBe(4);
  });

  test('never reconciles a key concurrently, and finishes running reconciles before it stops', async () => {
    const { simulation, env, queue, stop } = setup();
    let working = 0;
    let maxConcurrent = 0;
    let finished = 0;
    const controller = newController({
      env,
      name: 'test',
      queue,
      workers: 5,
      async reconcile() {
        working++;
        maxConcurrent = Math.max(maxConcurrent, working);
        await new Promise<void>((resolve) => env.clock.after(100, resolve));
        working--;
        finished++;
      },
    });
    const running = controller.run(stop.signal);
    queue.add('same');
    await simulation.run(10);
    queue.add('same');
    queue.add('same');
    await simulation.run(150);
    expect(maxConcurrent).toBe(1);
    stop.abort();
    await simulation.finish(running);
    expect(finished).toBe(2);
  });

  test('links each reconcile to what caused it, through the gates dequeue and reconcile', async () => {
    const { records, simulation, env, queue, stop } = setup();
    const reconcile = newController({
      env,
      name: 'test-controller',
      queue,
      async reconcile(_, context) {
        await context.plan({
          subject: { kind: 'Pod', name: 'a' },
          saw: { replicas: 1 },
          intent: { type: 'createPods', count: 1 },
        });
      },
    });
    void reconcile.run(stop.signal);
    queue.add('default/a', { resourceVersion: '7' });
    await simulation.run(10);
    const [dequeue, plan] = records.filter((record) => ['dequeue', 'reconcile'].includes(record.gate));
    expect(dequeue?.causes).toEqual([{ resourceVersion: '7' }]);
    expect(plan).toMatchObject({
      saw: { replicas: 1 },
      intents: [{ type: 'createPods', count: 1 }],
      causes: [{ resourceVersion: '7' }],
    });
    expect(plan?.context).toEqual(dequeue?.context);
  });

  test('waits at a held gate and continues when released', async () => {
    const arrived: { id: number; gate: string }[] = [];
    const simulation = new Simulation({ onArrived: (_, id, record) => arrived.push({ id, gate: record.gate }) });
    const env = simulation.env('manager');
    simulation.gates('manager')?.hold(['dequeue']);
    const queue = new WorkQueue({ clock: env.clock });
    let done = false;
    const reconcile = async () => {
      done = true;
    };
    void newController({ env, name: 'test', queue, reconcile }).run(new AbortController().signal);
    queue.add('a');
    await simulation.run(1000);
    expect(done).toBe(false);
    expect(arrived.map(({ gate }) => gate)).toEqual(['dequeue']);
    simulation.gates('manager')?.release(arrived[0]!.id);
    await simulation.run(1);
    expect(done).toBe(true);
  });
});

test('delays a key after reconciling many objects, and batches the events in between', async () => {
  const { simulation, env, queue, stop } = setup();
  const reconciles: [key: string, causes: number][] = [];
  const reconcile: Reconcile = async (key, { causes }) => {
    reconciles.push([key, causes.length]);
    return { lookedAt: key === 'many' ? 400 : 3 };
  };
  const headless = Object.create(env, { trace: { value: silentTrace() } });
  void newController({ env: headless, name: 'test', queue, reconcile }).run(stop.signal);
  for (let event = 0; event < 3; event++) {
    for (const key of ['many', 'few']) queue.add(key, { reason: 'event' });
    await simulation.run(50);
  }
  expect(reconciles.map(([key]) => key)).toEqual(['many', 'few', 'few', 'few']);
  await simulation.run(60);
  expect(reconciles.slice(4)).toEqual([['many', 2]]);
});

test('does not delay keys in a steppable cluster, whose clock may be paused', async () => {
  const { simulation, env, queue, stop } = setup();
  let reconciles = 0;
  const reconcile: Reconcile = async () => {
    reconciles++;
    return { lookedAt: 400 };
  };
  void newController({ env, name: 'test', queue, reconcile }).run(stop.signal);
  for (let event = 0; event < 3; event++) {
    queue.add('many');
    await simulation.run(0);
  }
  expect(reconciles).toBe(3);
});

test('a key that never stops writing is slowed after its burst, and keeps its causes', async () => {
  const { simulation, env, queue, stop } = setup();
  const client = new RestClient({ fetch: async () => Response.json({}), server: '', userAgent: 'test' });
  const reconciles = { loop: 0, other: 0 };
  const reconcile: Reconcile = async (key, { trace, causes }) => {
    expect(causes).toEqual([{ reason: 'resync' }]);
    reconciles[key as 'loop' | 'other']++;
    await client.request('GET', '/', { trace });
    await client.request('PUT', '/', { trace });
    if (key === 'loop') queue.add(key, { reason: 'resync' });
  };
  const errors: unknown[] = [];
  void newController({ env, name: 'test', queue, reconcile, onError: (_, error) => errors.push(error) }).run(
    stop.signal,
  );
  queue.add('loop', { reason: 'resync' });
  await simulation.run(10_000);
  expect(reconciles.loop).toBeCloseTo(200 + 5 * 10, -1);
  queue.add('other', { reason: 'resync' });
  await simulation.run(1);
  expect([reconciles.other, errors]).toEqual([1, []]);
  stop.abort();
});
