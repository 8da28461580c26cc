import { expect, test } from 'vitest';
import { notModelledOf, scenarioOfFile } from '../testing/files.ts';
import { deployment, type JobOptions, job, object } from '../testing/scenarios.ts';

const cpu = (cores: string) => ({ resources: { requests: { cpu: cores } } });
const batch = (cores: string, { spec, pod }: JobOptions = {}) =>
  job('batch', { container: cpu(cores), spec: { parallelism: 40, ...spec }, pod });
const low = object('scheduling.k8s.io/v1', 'PriorityClass', 'low', { value: -1 });

test.each([
  ['fills the nodes', [batch('1')], true],
  ['has more pods than the nodes may run', [batch('0', { spec: { parallelism: 400 } })], true],
  ['leaves room', [batch('50m')], false],
  ['fits on no node', [batch('64')], false],
  ['is suspended', [batch('1', { spec: { suspend: true } })], false],
  ['can be preempted', [low, batch('1', { pod: { priorityClassName: 'low' } })], false],
])('a Job that is too large to simulate and %s', async (_, objects, blocks) => {
  const scenario = await scenarioOfFile([deployment('web', { container: cpu('500m') }), ...objects], { nodeCpu: 4 });
  expect(notModelledOf(scenario)).toEqual([`Job/batch tooManyPods${blocks ? '!' : ''}`]);
});
