import { describe, expect, test } from 'vitest';
import { randomInt, seededRandom } from '../../../base/env/random.ts';
import type { Pod } from '../../api/generated/types.ts';
import { newFixture, node, type PodDraft, pod, type SchedulerFixture } from '../testing/fixture.ts';

const zone = 'topology.kubernetes.io/zone';
const app = (name: string) => ({ labelSelector: { matchLabels: { app: name } } });
const term = (name: string) => ({ topologyKey: zone, ...app(name) });
const soft = (name: string) => [{ weight: 10, podAffinityTerm: term(name) }];
const spread = (whenUnsatisfiable: string) => [{ maxSkew: 1, topologyKey: zone, whenUnsatisfiable, ...app('web') }];

const shapes = [
  {},
  { topologySpreadConstraints: spread('DoNotSchedule') },
  { topologySpreadConstraints: spread('ScheduleAnyway') },
  { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term('db')] } } },
  { affinity: { podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: soft('web') } } },
  { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term('db')] } } },
  { affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: soft('db') } } },
] as unknown as PodDraft[];
const apps = ['web', 'db'];
const incoming = shapes.flatMap((shape, i) =>
  apps.map((name) => pod(`new-${name}-${i}`, { ...shape, labels: { app: name } })),
);

/** The rejections and scores, without the random tie-break. */
function verdict(w: SchedulerFixture, each: Pod) {
  const decision = w.decide(each);
  const rejected = 'nodeName' in decision ? decision.rejected : decision.diagnosis.rejected;
  return {
    rejected: [...rejected].map(([name, { reasons }]) => `${name}: ${reasons}`).sort(),
    scores: 'nodeName' in decision && w.scores(each),
  };
}

describe('incremental topology counts', () => {
  test.each(Array.from({ length: 6 }, (_, i) => i + 1))('match a full recount (seed %i)', (seed) => {
    const random = seededRandom(seed);
    const any = <T>(list: readonly T[]) => list[randomInt(random, list.length)] as T;
    const names = ['a', 'b', 'c', 'd'];
    const nodes = new Map(names.map((name) => [name, node(name, { labels: { [zone]: 'one' } })]));
    const pods = new Map<string, Pod>();
    const living = newFixture({ nodes: [...nodes.values()] });
    for (let step = 0; step < 60; step++) {
      const name = any(names);
      const act = randomInt(random, 10);
      if (act === 0 && nodes.size > 1) {
        nodes.delete(name);
        living.cache.removeNode(name);
      } else if (act <= 2) {
        const taints = any([[], [{ key: 'full', effect: 'NoSchedule' }]]);
        nodes.set(
          name,
          node(name, { labels: any<Record<string, string>>([{ [zone]: 'one' }, { [zone]: 'two' }, {}]), taints }),
        );
        living.cache.setNode(nodes.get(name) as never);
      } else {
        const uid = `uid-p${randomInt(random, 12)}`;
        const known = pods.get(uid);
        if (known && act <= 5) {
          pods.delete(uid);
          living.cache.removePod(uid);
        } else {
          const draft = { ...any(shapes), labels: { app: any(apps) }, nodeName: name };
          const next = known
            ? {
                ...known,
                metadata: { ...known.metadata, ...any([{ labels: draft.labels }, { deletionTimestamp: 'now' }]) },
              }
            : pod(uid.slice(4), draft);
          pods.set(uid, next);
          living.cache.setPod(next);
        }
      }
      const podsByNode = Object.fromEntries(
        names.map((each) => [each, [...pods.values()].filter(({ spec }) => spec.nodeName === each)]),
      );
      const fresh = newFixture({ nodes: [...nodes.values()], pods: podsByNode });
      for (const each of incoming) expect(verdict(living, each)).toEqual(verdict(fresh, each));
    }
  });
});
