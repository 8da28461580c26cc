import { describe, expect, test } from 'vitest';
import { newFixture, node, type PodDraft, pod } from '../../testing/fixture.ts';

const big = (name: string, priority: number, draft: PodDraft = {}) =>
  pod(name, { requests: { cpu: '2' }, priority, ...draft });

describe('preemption', () => {
  test('evicts only the lowest-priority pods needed, and nominates the node', async () => {
    const w = newFixture({ nodes: [node('a')], pods: { a: [big('low', 1), big('mid', 5)] } });
    expect(await w.preempt(big('high', 10))).toEqual({ nominatedNodeName: 'a', message: '' });
    expect(w.evicted).toEqual(['low']);
  });

  test('does not evict pods of equal priority', async () => {
    const w = newFixture({ nodes: [node('a')], pods: { a: [big('one', 10), big('two', 10)] } });
    expect(await w.preempt(big('high', 10))).toEqual({
      nominatedNodeName: '',
      message:
        'no new claims to deallocate, preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.',
    });
    expect(w.evicted).toEqual([]);
  });

  test('does nothing where evicting would not help', async () => {
    const w = newFixture({ nodes: [node('a')], pods: { a: [big('low', 1)] } });
    expect(await w.preempt(pod('huge', { requests: { cpu: '64' }, priority: 10 }))).toEqual({
      nominatedNodeName: '',
      message:
        'no new claims to deallocate, preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.',
    });
  });

  test('does not preempt with preemptionPolicy Never', async () => {
    const w = newFixture({ nodes: [node('a')], pods: { a: [big('low', 1), big('low2', 1)] } });
    const result = await w.preempt(big('polite', 10, { preemptionPolicy: 'Never' }));
    expect(result?.nominatedNodeName).toBeUndefined();
    expect(result?.message).toContain('not eligible due to preemptionPolicy=Never');
    expect(w.evicted).toEqual([]);
  });

  test('waits for terminating pods only if they were preempted and the nominated node is schedulable', async () => {
    const terminating = (conditions: object[]) => {
      const low = big('low', 1);
      Object.assign(low.metadata, { deletionTimestamp: '2026-01-01T00:00:00Z' });
      return { ...low, status: { conditions } } as typeof low;
    };
    const preempted = { type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' };
    const high = big('high', 10, { requests: { cpu: '4' } });
    high.status = { nominatedNodeName: 'a' };
    const podsWith = (low: typeof high) => ({ a: [low, big('x', 1)], b: [big('y', 1)] });
    const nodes = [node('a'), node('b')];
    const waiting = await newFixture({ nodes, pods: podsWith(terminating([preempted])) }).preempt(high);
    expect(waiting?.message).toContain('not eligible due to a terminating pod on the nominated node');
    expect((await newFixture({ nodes, pods: podsWith(terminating([])) }).preempt(high))?.message).toBe('');
    const cordoned = [node('a', { unschedulable: true }), node('b')];
    const elsewhere = await newFixture({ nodes: cordoned, pods: podsWith(terminating([preempted])) }).preempt(high);
    expect(elsewhere?.nominatedNodeName).toBe('b');
  });

  test('prefers the node with the lowest victim priority, then the fewest victims', async () => {
    const w = newFixture({
      nodes: [node('a'), node('b'), node('c')],
      pods: {
        a: [big('a1', 5), big('a2', 9)],
        b: [
          pod('b1', { requests: { cpu: '1' }, priority: 1 }),
          pod('b2', { requests: { cpu: '1' }, priority: 1 }),
          big('b3', 9),
        ],
        c: [big('c1', 1), big('c2', 9)],
      },
    });
    expect((await w.preempt(big('high', 8)))?.nominatedNodeName).toBe('c');
    expect(w.evicted).toEqual(['c1']);
  });

  test('breaks ties by the latest victim start time', async () => {
    const w = newFixture({
      nodes: [node('a'), node('b')],
      pods: {
        a: [big('old', 1, { startTime: '2026-01-01T00:00:00Z' }), big('x', 9)],
        b: [big('young', 1, { startTime: '2026-01-02T00:00:00Z' }), big('y', 9)],
      },
    });
    expect((await w.preempt(big('high', 8)))?.nominatedNodeName).toBe('b');
    expect(w.evicted).toEqual(['young']);
  });

  test('avoids violating a PodDisruptionBudget where possible', async () => {
    const budget = {
      metadata: { name: 'keep', namespace: 'default' },
      spec: { selector: { matchLabels: { app: 'db' } } },
      status: { disruptionsAllowed: 0 },
    };
    const w = newFixture({
      nodes: [node('a'), node('b')],
      pods: {
        a: [big('db', 1, { labels: { app: 'db' } }), big('x', 9)],
        b: [big('web', 5, { labels: { app: 'web' } }), big('y', 9)],
      },
      budgets: [budget as never],
    });
    expect((await w.preempt(big('high', 8)))?.nominatedNodeName).toBe('b');
    expect(w.evicted).toEqual(['web']);
  });

  test('accounts for the requests of nominated pods', async () => {
    const w = newFixture({
      nodes: [node('a')],
      pods: { a: [big('low', 1), big('mid', 5)] },
      nominated: { a: [big('earlier', 10)] },
    });
    expect((await w.preempt(big('high', 10)))?.nominatedNodeName).toBe('a');
    expect(w.evicted).toEqual(['mid', 'low']);
  });

  test('resolves host port and anti-affinity conflicts', async () => {
    const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'loner' } } };
    const w = newFixture({
      nodes: [node('a')],
      pods: { a: [pod('squatter', { hostPort: 80, priority: 1, labels: { app: 'loner' } })] },
    });
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    expect((await w.preempt(pod('new', { hostPort: 80, priority: 2, affinity })))?.nominatedNodeName).toBe('a');
    expect(w.evicted).toEqual(['squatter']);
  });
});
