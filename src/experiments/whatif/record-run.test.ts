import { expect, test } from 'vitest';
import type { Run } from './host.ts';
import { hasSameInput, recordRun } from './record-run.ts';
import { defaultOptions } from './report.ts';
import type { NotModelled, Scenario } from './scenario.ts';
import { deployment, scenarioOf } from './testing/scenarios.ts';

const web = (replicas: number) => scenarioOf([deployment('web', { replicas })]);

function runOf(scenario: Scenario): Run {
  const { nodes, objects: _objects, ...columns } = scenario;
  const report = { ...columns, result: 'survives' as const, nodes: nodes.map(({ name }) => name), seeds: 1, rows: [] };
  return { scenario, options: defaultOptions, report };
}

/** The saved run after each of the given ones was recorded. */
async function record(...runs: Run[]): Promise<Run | undefined> {
  let saved: Run | undefined;
  const saveRun = async (run: Run) => {
    saved = run;
  };
  for (const run of runs) await recordRun({ lastRun: async () => saved, saveRun }, run);
  return saved;
}

test('a run is compared with the one before the last edit, also when it is repeated', async () => {
  const [first, second] = [runOf(web(1)), runOf(web(2))];
  expect((await record(first, first))?.previous).toBeUndefined();
  expect((await record(first, second, runOf(web(2))))?.previous).toBe(first.report);
  expect((await record(first, second, runOf(web(3))))?.previous).toBe(second.report);
});

test('another application is not compared', async () => {
  expect((await record(runOf(web(1)), runOf(scenarioOf([deployment('db')]))))?.previous).toBeUndefined();
});

test('timing is not an edit, but a change of objects or nodes is', () => {
  const objects = [deployment('web')];
  expect(hasSameInput(web(1), scenarioOf(objects, { timing: { startupMs: 9000 } }))).toBe(true);
  expect(hasSameInput(web(1), web(2))).toBe(false);
  expect(hasSameInput(web(1), scenarioOf(objects, { nodes: 2 }))).toBe(false);
});

test('a new object that cannot be modelled is an edit if it rules out "survives"', () => {
  const withUnmodelled = (entry: NotModelled) => ({ ...web(1), notModelled: [entry] });
  const workload = withUnmodelled({
    object: { kind: 'Deployment', namespace: 'default', name: 'batch' },
    reason: { type: 'customScheduler', schedulerName: 'mine' },
    blocksVerdict: true,
  });
  const task = withUnmodelled({
    object: { kind: 'Job', namespace: 'default', name: 'migrate' },
    reason: { type: 'runsToCompletion' },
    blocksVerdict: false,
  });
  expect(hasSameInput(web(1), workload)).toBe(false);
  expect(hasSameInput(web(1), task)).toBe(true);
});

test('a run is compared with the last one from the same source', async () => {
  const fromCluster = (replicas: number) => runOf({ ...web(replicas), source: 'cluster' });
  const first = fromCluster(1);
  expect((await record(runOf(web(2)), fromCluster(2)))?.previous).toBeUndefined();
  expect((await record(first, runOf(web(2)), runOf(web(3)), fromCluster(2)))?.previous).toBe(first.report);
});

test.each([[[]], [[deployment('db')]]])('a run that could not model a column is passed over (%#)', async (others) => {
  const complete = (replicas: number) => runOf(scenarioOf([deployment('web', { replicas }), ...others]));
  const first = complete(1);
  const notModelled: NotModelled[] = [
    { object: first.report.workloads[0]!, reason: { type: 'notReady' }, blocksVerdict: true },
  ];
  const partial = runOf({ ...scenarioOf(others), notModelled });
  expect((await record(first, partial, partial, complete(2)))?.previous).toBe(first.report);
});
