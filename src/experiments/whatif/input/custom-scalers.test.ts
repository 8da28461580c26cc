import { expect, test } from 'vitest';
import { candidatesFor } from '../advice/candidates.ts';
import { notModelledOf, scenarioOfFile } from '../testing/files.ts';
import { deploymentNamed } from '../testing/reports.ts';
import { deployment, object } from '../testing/scenarios.ts';

const web = (replicas?: number) => deployment('web', { spec: { replicas } });
const scaler = (spec: object) =>
  object('keda.sh/v1alpha1', 'ScaledObject', 'web', { spec: { scaleTargetRef: { name: 'web' }, ...spec } });

test.each([
  ['minReplicaCount', [web(), scaler({ minReplicaCount: 2 })], 2],
  ['minReplicas', [web(), scaler({ minReplicas: 3 })], 3],
  ['a minimum of 0', [web(), scaler({ minReplicaCount: 0 })], 1],
  ['no minimum', [web(), scaler({})], undefined],
  ['replicas of its own', [web(4), scaler({ minReplicaCount: 2 })], 4],
  ['another target', [web(), scaler({ minReplicaCount: 2, scaleTargetRef: { name: 'api' } })], undefined],
])('the replicas of a workload beside a custom scaler, with %s', async (_, objects, replicas) => {
  expect((await scenarioOfFile(objects)).objects.at(-1)?.spec?.['replicas']).toBe(replicas);
});

test('the minimum is an assumption, the scaler blocks the verdict, and no edit overrules it', async () => {
  const scenario = await scenarioOfFile([web(), scaler({ minReplicaCount: 2 })]);
  expect(scenario.assumptions).toContainEqual(expect.objectContaining({ type: 'customScaler', replicas: 2 }));
  expect(notModelledOf(scenario)).toEqual(['ScaledObject/web refersToTested!']);
  expect(candidatesFor({ type: 'tooFewReplicas', object: deploymentNamed('web') }, scenario)).toEqual([]);
});
