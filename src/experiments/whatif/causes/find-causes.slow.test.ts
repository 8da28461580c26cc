// Counterfactuals: each case finds a cause in a real experiment, and a candidate edit that improves the outcome.

import { describe, expect, it } from 'vitest';
import type { Edit } from '../../../explain/causes/edit.ts';
import { candidatesFor } from '../advice/candidates.ts';
import { editedScenario } from '../advice/edited-scenario.ts';
import { compareOutcomes } from '../compare.ts';
import { createSimulator } from '../experiment/create-simulator.ts';
import type { Outcome } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import type { CauseCase } from '../testing/cause-cases/case.ts';
import { causeCases } from '../testing/cause-cases.ts';
import { scenarioOfFile } from '../testing/files.ts';
import { budget, deployment, object, scenarioOf } from '../testing/scenarios.ts';

async function outcomeOf(scenario: Scenario, { disruptions, column }: CauseCase): Promise<Outcome> {
  const simulator = createSimulator();
  await simulator.load(scenario);
  const outcomes = await simulator.experiment({ seed: 1 }, disruptions);
  return outcomes[column.replace('/', '/default/')]!;
}

async function helpfulEdit(scenario: Scenario, causeCase: CauseCase, before: Outcome): Promise<Edit | undefined> {
  for (const edit of before.causes.flatMap((cause) => candidatesFor(cause, scenario))) {
    const after = await outcomeOf(editedScenario(scenario, edit), causeCase);
    if (compareOutcomes(before, after) < 0) return edit;
  }
  return undefined;
}

describe('findCauses', () => {
  it.each(causeCases)('$title', async (causeCase) => {
    const scenario = scenarioOf(causeCase.objects, causeCase.options);
    const before = await outcomeOf(scenario, causeCase);
    expect(before.causes).toMatchObject(causeCase.causes);
    const edit = await helpfulEdit(scenario, causeCase, before);
    expect(edit).toEqual(causeCase.hasNoEdit ? undefined : expect.any(Array));
  });

  it.each([
    [
      'noBudget',
      'the workload that it selects is not modelled',
      [deployment('db', { pod: { schedulerName: 'other' } })],
    ],
    ['budgetSelectsNothing', 'it selects no workload', []],
  ])('finds %s beside a budget if %s', async (type, _, others) => {
    const objects = [deployment('web', { replicas: 2 }), budget('db', { minAvailable: 1 }), ...others];
    const scenario = await scenarioOfFile(objects);
    const workloads = scenario.workloads.map((workload) => ({ ...workload, placement: ['node-1', 'node-1'] }));
    const simulator = createSimulator();
    await simulator.load({ ...scenario, workloads });
    const outcomes = await simulator.experiment({ seed: 1 }, [{ type: 'drainNode', node: 'node-1' }]);
    const types = outcomes['Deployment/default/web']?.causes.map((cause) => cause.type);
    expect(types?.filter((each) => /budget/i.test(each))).toEqual([type]);
  });

  it("names an autoscaler's minimum instead of the replicas that it overwrites", async () => {
    const workload = { kind: 'Deployment', namespace: 'default', name: 'web' };
    const spec = {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      minReplicas: 1,
      maxReplicas: 5,
    };
    const autoscaler = object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', { spec });
    const simulator = createSimulator();
    await simulator.load(await scenarioOfFile([deployment('web', { replicas: 3 }), autoscaler]));
    const outcomes = await simulator.experiment({ seed: 1 }, [{ type: 'deletePod', workload }]);
    expect(outcomes['Deployment/default/web']?.causes).toMatchObject([
      { type: 'singleReplica', object: { kind: 'HorizontalPodAutoscaler' }, field: 'spec.minReplicas', value: 1 },
    ]);
  });
});
