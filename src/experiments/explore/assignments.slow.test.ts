import { expect, test } from 'vitest';
import { pathOf, readProgram } from '../../../test/course/assignments/programs.ts';
import { assignmentScenario } from './assignments.ts';
import { faultKinds } from './faults.ts';
import type { ProgramScenario } from './scenario.ts';
import { type SearchOptions, search } from './search.ts';
import { createProgramExplorer } from './simulation/create-explorer.ts';
import { coverageSentences, failureSentences } from './text/report-text.ts';

const scenarioOf = (id: string, file: string) => assignmentScenario(id, readProgram(pathOf(`${id}/${file}`)).source);

const explore = (scenario: ProgramScenario, options: SearchOptions) =>
  search(scenario, [createProgramExplorer()], options, { now: () => 0 });

test.each([
  ['replicaset', 'live-reads.ts', 'releases-its-surplus.patch'],
  ['rolling-update', 'replicaset-status.ts', 'ignores-readiness.patch'],
  ['operator', 'idempotency-key.ts', 'collects-foreign-instances.patch'],
])('the invariants of %s hold for %s, but not for %s', async (id, correct, wrong) => {
  const options = { token: 'none' };
  expect((await explore(scenarioOf(id, `correct/${correct}`), options)).result).toBe('nothing found');
  expect((await explore(scenarioOf(id, `wrong/${wrong}`), options)).failure?.violation.type).toBe('invariant');
});

test("the cloud's calls have faults, and its instances are compared", async () => {
  const options = { token: '1.crash.e0tigu' };
  const { failure, changes } = await explore(scenarioOf('operator', 'wrong/create-then-record.patch'), options);
  const [cause, effect] = failureSentences(failure!, changes);
  expect(cause).toContain('crashes after its call to cloud.create (line 25)');
  expect(effect).toContain('the number of Instance/db-* is 3, but 2');
  expect((await explore(scenarioOf('operator', 'correct/idempotency-key.ts'), options)).result).toBe('nothing found');
});

test('a search leaves out the faults that its scenario names, and its report says so', async () => {
  const withoutFaults = faultKinds.filter((kind) => kind !== 'error');
  const scenario = { ...scenarioOf('replicaset', 'correct/live-reads.ts'), withoutFaults };
  const report = await explore(scenario, { maxFaults: 1 });
  // Two creations and one deletion.
  expect(report.coverage).toMatchObject([{ total: 3, tried: 3 }]);
  expect(coverageSentences(report)[1]).toMatch(/^Not tried: crashes, lost responses, conflicts, stale caches, /);
});
