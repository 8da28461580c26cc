import { describe, expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import type { Pod } from '../../api/generated/types.ts';
import { pod } from '../testing/fixture.ts';
import { SchedulingQueue } from './scheduling-queue.ts';

function setUp() {
  const simulation = new Simulation({ seed: 1 });
  const { clock } = simulation.env('scheduler');
  const queue = new SchedulingQueue({
    clock,
    initialBackoff: 1000,
    maxBackoff: 10_000,
    less: (a, b) => (a.pod.spec.priority ?? 0) > (b.pod.spec.priority ?? 0),
    gatedBy: (each) => (each.spec.schedulingGates?.length ? 'gated' : undefined),
    helps: (event, rejectedBy) => event === 'node add' && rejectedBy.has('Fit'),
  });
  const stop = new AbortController();
  return { simulation, queue, pop: () => queue.pop(stop.signal), stop };
}

const sizes = { active: 0, backoff: 0, unschedulable: 0, gated: 0, inFlight: 0 };
const fit = new Set(['Fit']);

describe('the scheduling queue', () => {
  test('pops each pod once, highest priority first', async () => {
    const { queue, pop } = setUp();
    for (const priority of [1, 3, 2]) queue.set(pod(`p${priority}`, { priority }));
    expect([await pop(), await pop(), await pop()].map(({ pod: each }) => each.metadata.name)).toEqual([
      'p3',
      'p2',
      'p1',
    ]);
    expect(queue.sizes).toEqual({ ...sizes, inFlight: 3 });
  });

  test('pop waits for a pod, and rejects on abort', async () => {
    const { queue, pop, stop } = setUp();
    const waiting = pop();
    queue.set(pod('late'));
    expect((await waiting).pod.metadata.name).toBe('late');
    const never = pop();
    stop.abort(new Error('over'));
    await expect(never).rejects.toThrow('over');
  });

  test('a rejected pod waits for a relevant event, then backs off exponentially up to 10 s', async () => {
    const { simulation, queue, pop } = setUp();
    queue.set(pod('a'));
    for (const seconds of [1, 2, 4, 8, 10, 10]) {
      queue.reject(await pop(), fit);
      queue.happened('pod delete');
      expect(queue.sizes).toEqual({ ...sizes, unschedulable: 1 });
      queue.happened('node add');
      expect(queue.sizes).toEqual({ ...sizes, backoff: 1 });
      await simulation.run(seconds * 1000 - 1);
      expect(queue.sizes).toEqual({ ...sizes, backoff: 1 });
      await simulation.run(2);
      expect(queue.sizes).toEqual({ ...sizes, active: 1 });
    }
  });

  test('an idle scheduler ends the backoff early after an event, and prefers active pods', async () => {
    const { simulation, queue, pop } = setUp();
    queue.set(pod('helped', { priority: 1 }));
    queue.reject(await pop(), fit);
    queue.happened('node add');
    await simulation.run(400);
    queue.set(pod('new'));
    expect([await pop(), await pop()].map((each) => each.pod.metadata.name)).toEqual(['new', 'helped']);
    await simulation.run(20_000);
    expect(queue.sizes).toEqual({ ...sizes, inFlight: 2 });
  });

  test('a waiting pop takes a pod that an event helped, but not one that failed with an error', async () => {
    const { simulation, queue, pop } = setUp();
    queue.set(pod('failed', { priority: 1 }));
    queue.set(pod('helped'));
    queue.reject(await pop(), new Set());
    queue.reject(await pop(), fit);
    queue.happened('node add');
    const popped: unknown[] = [];
    void pop().then(async (first) => {
      popped.push(first.pod.metadata.name);
      popped.push((await pop()).pod.metadata.name);
    });
    await simulation.run(900);
    expect(popped).toEqual(['helped']);
    await simulation.run(200);
    expect(popped).toEqual(['helped', 'failed']);
  });

  test('an event during an attempt requeues the pod', async () => {
    const { queue, pop } = setUp();
    queue.set(pod('a'));
    const attempt = await pop();
    queue.happened('node add');
    queue.reject(attempt, fit);
    expect(queue.sizes).toEqual({ ...sizes, backoff: 1 });
  });

  test('a spec update requeues a pod, but a status update does not', async () => {
    const { queue, pop } = setUp();
    const first = pod('a');
    queue.set(first);
    queue.reject(await pop(), fit);
    queue.set({ ...first, status: { phase: 'Pending' } });
    expect(queue.sizes).toEqual({ ...sizes, unschedulable: 1 });
    queue.set(pod('a', { tolerations: [{ operator: 'Exists' }] }));
    expect(queue.sizes).toEqual({ ...sizes, active: 1 });
    expect((await pop()).pod.spec.tolerations).toHaveLength(1);
  });

  test('retries after backoff when an attempt fails with an error', async () => {
    const { simulation, queue, pop } = setUp();
    queue.set(pod('a'));
    queue.reject(await pop(), new Set());
    expect(queue.sizes).toEqual({ ...sizes, backoff: 1 });
    await simulation.run(1001);
    expect(queue.sizes).toEqual({ ...sizes, active: 1 });
  });

  test('removes a deleted pod whether it is active, in flight or backing off', async () => {
    const { simulation, queue, pop } = setUp();
    const each: Pod = pod('a');
    queue.set(each);
    queue.delete('uid-a');
    expect(queue.sizes).toEqual(sizes);
    queue.set(each);
    const attempt = await pop();
    queue.delete('uid-a');
    queue.reject(attempt, fit);
    expect(queue.sizes).toEqual(sizes);
    queue.set(each);
    queue.reject(await pop(), new Set());
    queue.delete('uid-a');
    await simulation.run(20_000);
    expect(queue.sizes).toEqual(sizes);
  });

  test.each(['during', 'after'])('retries a pod that is activated %s its attempt', async (when) => {
    const { simulation, queue, pop } = setUp();
    queue.set(pod('a'));
    const attempt = await pop();
    if (when === 'during') queue.activate('uid-a');
    queue.reject(attempt, fit);
    if (when === 'after') queue.activate('uid-a');
    expect(queue.sizes).toEqual({ ...sizes, backoff: 1 });
    await simulation.run(1000);
    expect(queue.sizes).toEqual({ ...sizes, active: 1 });
  });

  test('gated pods become active when their gates are removed', async () => {
    const { queue } = setUp();
    queue.set(pod('a', { schedulingGates: [{ name: 'wait' }] }));
    queue.happened('node add');
    expect(queue.sizes).toEqual({ ...sizes, gated: 1 });
    queue.set(pod('a'));
    expect(queue.sizes).toEqual({ ...sizes, active: 1 });
  });

  test('retries unschedulable pods after five minutes', async () => {
    const { simulation, queue, pop } = setUp();
    queue.set(pod('a'));
    queue.reject(await pop(), fit);
    await simulation.run(5 * 60_000 - 1000);
    queue.flushStale();
    expect(queue.sizes).toEqual({ ...sizes, unschedulable: 1 });
    await simulation.run(2000);
    queue.flushStale();
    expect(queue.sizes).toEqual({ ...sizes, active: 1 });
  });

  test('rechecks a gated pod only on a relevant event', () => {
    let gated = true;
    const { clock } = new Simulation({ seed: 1 }).env('scheduler');
    const own = new SchedulingQueue({
      clock,
      initialBackoff: 1000,
      maxBackoff: 10_000,
      less: () => false,
      gatedBy: () => (gated ? 'Claims' : undefined),
      helps: (event, rejectedBy) => event === 'claim' && rejectedBy.has('Claims'),
    });
    own.set(pod('a'));
    own.happened('claim');
    expect(own.sizes).toEqual({ ...sizes, gated: 1 });
    gated = false;
    own.happened('node add');
    own.happened('claim', ({ metadata }) => metadata.name === 'b');
    expect(own.sizes).toEqual({ ...sizes, gated: 1 });
    own.happened('claim', ({ metadata }) => metadata.name === 'a');
    expect(own.sizes).toEqual({ ...sizes, active: 1 });
  });
});
