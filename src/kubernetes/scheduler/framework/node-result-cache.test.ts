import { describe, expect, test } from 'vitest';
import { randomInt, seededRandom } from '../../../base/env/random.ts';
import type { Node, Pod, PodDisruptionBudget } from '../../api/generated/types.ts';
import { newFixture, node, pod, type SchedulerFixture } from '../testing/fixture.ts';

const names = ['a', 'b', 'c'];
const image = { names: ['x:latest'], sizeBytes: 900 * 2 ** 20 };
const spread = {
  topologyKey: 'kubernetes.io/hostname',
  maxSkew: 1,
  whenUnsatisfiable: 'DoNotSchedule',
  labelSelector: { matchLabels: { app: 'web' } },
};
const budget = (resourceVersion: number, disruptionsAllowed: number) =>
  ({
    metadata: { name: 'keep', namespace: 'default', uid: 'keep', resourceVersion: String(resourceVersion) },
    spec: { selector: { matchLabels: { app: 'db' } } },
    status: { disruptionsAllowed },
  }) as unknown as PodDisruptionBudget;
const taint = { key: 'k', effect: 'NoSchedule' };

/** The rejection reasons, with the scores or the preemption victims. */
async function outcome(w: SchedulerFixture, each: Pod) {
  const decision = w.decide(each);
  if ('nodeName' in decision)
    return [...[...decision.rejected].map(([name, { reasons }]) => `${name}: ${reasons}`).sort(), w.scores(each)];
  w.evicted.length = 0;
  const result = await w.preempt(each);
  return [w.place(each), result?.message, [...w.evicted].sort()];
}

describe('cached per-node results', () => {
  test.each(Array.from({ length: 6 }, (_, i) => i + 1))('match freshly computed ones (seed %i)', async (seed) => {
    const random = seededRandom(seed);
    const any = <T>(list: readonly T[]) => list[randomInt(random, list.length)] as T;
    const budgets: PodDisruptionBudget[] = [];
    const nodes = new Map(names.map((name) => [name, node(name)]));
    const pods = new Map<string, Pod>();
    const nominated: Record<string, Pod[]> = {};
    const living = newFixture({ nodes: [...nodes.values()], budgets, nominated });
    for (let step = 0; step < 60; step++) {
      const act = randomInt(random, 12);
      const name = act === 0 ? any(names) : `p${randomInt(random, 9) + 1}`;
      if (act === 0) {
        nodes.set(
          name,
          node(name, {
            allocatable: { cpu: any(['2', '4']) },
            unschedulable: any([true, false, false]),
            images: any([[], [image]]),
            taints: any([[], [], [taint]]),
          }),
        );
        living.cache.setNode(nodes.get(name) as never);
      } else if (act === 11) {
        const gone = any(names);
        nodes.delete(gone);
        living.cache.removeNode(gone);
      } else if (act === 10) {
        budgets.splice(0, 1, ...any([[], [budget(step, any([0, 1]))]]));
      } else if (act <= 2) {
        pods.delete(name);
        living.cache.removePod(`uid-${name}`);
      } else {
        const draft = {
          requests: { cpu: any(['1', '2']) },
          priority: any([1, 5, 9]),
          labels: { app: any(['db', 'web']) },
        };
        pods.set(
          name,
          pod(name, { ...draft, hostPort: any([80, 0]), nodeName: any(names), startTime: `2026-01-0${name.slice(1)}` }),
        );
        living.cache.setPod(pods.get(name) as Pod);
      }
      if (act === 9) nominated[any(names)] = any([[], [pod('next', { priority: 6, requests: { cpu: '1' } })]]);
      const podsByNode = Object.fromEntries(
        names.map((each) => [each, [...pods.values()].filter(({ spec }) => spec.nodeName === each)]),
      );
      const fresh = newFixture({
        nodes: living.cache.nodes().map((info) => info.node as Node),
        pods: podsByNode,
        budgets,
        nominated,
      });
      for (const draft of [
        { priority: 4 },
        { priority: 8 },
        { priority: 8, hostPort: 80 },
        { priority: 8, tolerations: [taint] },
        { priority: 8, topologySpreadConstraints: [spread] },
      ]) {
        const each = pod(`new-${step}-${JSON.stringify(draft)}`, {
          ...draft,
          labels: { app: 'web' },
          requests: { cpu: '2' },
        });
        expect(await outcome(living, each)).toEqual(await outcome(fresh, each));
      }
    }
  });
});
