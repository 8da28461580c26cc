import { expect, test } from 'vitest';
import { oldAttempt } from '../../../src/cluster/storage/testing/old-progress.ts';
import { lessonCatalog } from '../../../src/lessons/index.ts';
import { requiredTasks } from '../../../src/lessons/progress/revisions.ts';

test.each([
  ['assignment-replicaset', ['reconcile', 'errors', 'stale-caches', 'two-replicas']],
  ['assignment-rolling-update', ['rollout', 'rollover', 'faults', 'two-replicas']],
])('%s stays complete for a learner who passed its released stages', async (id, passed) => {
  const lesson = (await lessonCatalog.list()).find((each) => each.id === id)!;
  const progress = oldAttempt({ format: 3, started: true, passed });
  expect(progress.passed).toEqual(passed.toSorted());
  expect(requiredTasks(lesson, progress)).toEqual(passed);
});
