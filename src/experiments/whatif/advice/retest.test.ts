import { expect, it } from 'vitest';
import type { Edit } from '../../../explain/causes/edit.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Cell, Disruption } from '../report.ts';
import { cell, deploymentNamed, down, loseNode, reportOf, row } from '../testing/reports.ts';
import { deployment, object, scenarioOf } from '../testing/scenarios.ts';
import { setFields } from './edit.ts';
import { addBudget } from './policy-edits.ts';
import { canChange, needsSeed } from './retest.ts';

const web = deployment('web');
const rollout: Disruption = { type: 'rollout', workload: deploymentNamed('web') };
const rows: Disruption[][] = [[], [rollout], [{ type: 'drainNode', node: 'node-1' }], [loseNode(1)]];
const budget = addBudget(scenarioOf([web]), web);
const strategy = { 'spec.strategy': { type: 'Recreate' } };
const priority = object('scheduling.k8s.io/v1', 'PriorityClass', 'high');
const everything = ['start', 'rollout', 'drainNode', 'loseNode'];

it.each<[string, Edit, KubeObject[], string[]]>([
  ['a budget', budget, [], ['start', 'drainNode']],
  ['a budget, if pods may preempt', budget, [priority], everything],
  ['a strategy', setFields(web, strategy), [], ['start', 'rollout']],
  ['a strategy and the replicas', setFields(web, { ...strategy, 'spec.replicas': 2 }), [], everything],
  ['replicas without an autoscaler', setFields(web, { 'spec.replicas': undefined }), [], everything],
])('finds the rows that can change with %s', (_, edit, others, expected) => {
  const reached = rows.filter((each) => canChange(scenarioOf([web, ...others]), edit, each));
  expect(reached.map(([first]) => first?.type ?? 'start')).toEqual(expected);
});

it.each<[string, Disruption, Cell, number[]]>([
  ['seeds that agreed', rollout, { ...cell(), seedsWithVerdict: 3 }, [1]],
  ['seeds that disagreed', rollout, { ...cell(), seedsWithVerdict: 2 }, [1, 2, 3]],
  ['an outage that was longest with seed 3', rollout, { ...down(9), seed: 3, seedsWithVerdict: 3 }, [1, 3]],
  ['a lost node', loseNode(1), { ...cell(), seedsWithVerdict: 3 }, [1, 2, 3]],
])('chooses the seeds for %s', (_, disruption, found, expected) => {
  const report = { ...reportOf(['web'], [row([disruption], [deploymentNamed('web'), found])]), seeds: 3 };
  expect([1, 2, 3].filter((seed) => needsSeed(report, { disruptions: [disruption], variant: { seed } }))).toEqual(
    expected,
  );
});
