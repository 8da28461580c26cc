import { expect, test } from 'vitest';
import type { Cluster } from '../cluster/cluster.ts';
import type { Pod } from '../kubernetes/api/generated/types.ts';
import { slowStartCondition } from '../kubernetes/api/slow-start.ts';
import { slowStart } from '../kubernetes/api/testing/slow-start.ts';
import { lookAt, slowStartIn } from './check.ts';
import { checksOf, runChecks } from './checks/evaluate.ts';
import { parseLesson } from './format/format.ts';

const header = '---\ntitle: T\nsummary: S\nminutes: 1\n---\n## Step\n\n';
const checks = checksOf(
  parseLesson(`${header}- [ ] \`blocked\` Block it.\n  - check: http://web/ = 503 | It is open.\n`),
);

test.each([
  ['i/o timeout', 'False', 5, true],
  ['i/o timeout', 'False', 10, 'Could not tell: the request timed out while this computer was busy.'],
  ['connection refused', 'False', 10, true],
  ['connection refused', 'True', undefined, 'Could not tell: pod web is starting slowly because it is emulated.'],
])('a 503 with "%s", SlowStart=%s and time last slowed at %s', async (error, status, slowedAt, verdict) => {
  const pod = { metadata: { name: 'web' }, status: { conditions: [{ type: slowStartCondition, status }] } };
  const cluster = {
    clock: { now: () => 10, slowedAt },
    fetch: async (path: string) =>
      path.includes('/proxy') ? new Response(`dial tcp: ${error}`, { status: 503 }) : Response.json({ items: [pod] }),
  };
  expect(await runChecks(checks, lookAt(cluster as Cluster))).toEqual({ blocked: verdict });
});

test('the slow start of a pod on a dead node ends when it is evicted or the allowance has passed', () => {
  const pod = { metadata: { name: 'web' }, status: { conditions: [slowStart(0)] } } as Pod;
  expect(slowStartIn([pod], { date: 60_000 })).toContain('pod web');
  expect(slowStartIn([pod], { date: 3_600_000 })).toBeUndefined();
  const evicted = { ...pod, metadata: { ...pod.metadata, deletionTimestamp: new Date(50_000).toISOString() } };
  expect(slowStartIn([evicted], { date: 60_000 })).toBeUndefined();
});
