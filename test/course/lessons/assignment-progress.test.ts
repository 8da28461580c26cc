import { expect, test } from 'vitest';
import { lessonCatalog } from '../../../src/lessons/index.ts';
import { LessonRecord } from '../../../src/lessons/progress/record.ts';
import { requiredTasks } from '../../../src/lessons/progress/revisions.ts';

test.each([
  ['assignment-replicaset', ['reconcile', 'errors', 'stale-caches', 'two-replicas']],
  ['assignment-rolling-update', ['rollout', 'rollover', 'faults', 'two-replicas']],
])('%s stays complete for a learner who passed its released stages', async (id, passed) => {
  const lesson = (await lessonCatalog.list()).find((each) => each.id === id)!;
  const { progress } = new LessonRecord(id, { recall: () => ({ format: 3, started: true, passed }), keep: () => {} });
  expect(progress.passed).toEqual(passed);
  expect(requiredTasks(lesson, progress)).toEqual(passed);
});
