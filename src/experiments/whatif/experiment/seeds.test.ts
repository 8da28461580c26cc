import { expect, it } from 'vitest';
import type { Scenario } from '../scenario.ts';
import { mutatingPolicy } from '../testing/admission.ts';
import { deployment, node, scenarioOf, spreadOverNodes, typicalApplication } from '../testing/scenarios.ts';
import { oneSeedTest } from './seeds.ts';

const rollout = { type: 'rollout', workload: { kind: 'Deployment', namespace: 'default', name: 'web' } } as const;
const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
const web = (options: Parameters<typeof deployment>[1]) => scenarioOf([deployment('web', options), deployment('api')]);

it('tries one seed on interchangeable nodes, unless the row names a node', () => {
  const needsOneSeed = oneSeedTest(typicalApplication(2));
  expect([needsOneSeed([rollout]), needsOneSeed([{ type: 'loseNode', node: 'node-1' }])]).toEqual([true, false]);
});

it.each<[string, Scenario]>([
  ['a volume', web({ pod: { volumes } })],
  ['a host port', web({ container: { ports: [{ containerPort: 80, hostPort: 80 }] } })],
  ['scarce room', web({ container: { resources: { requests: { cpu: '3' } } } })],
  ['a policy that changes pods', scenarioOf([deployment('web'), ...mutatingPolicy('Object{}')])],
  ['a rule about other pods', web({ pod: spreadOverNodes('api') })],
  [
    'a node with a label',
    scenarioOf([deployment('web')], { nodes: [node('a'), node('b', { labels: { gpu: 'yes' } })] }),
  ],
])('tries every seed for a rollout with %s', (_, scenario) => {
  expect(oneSeedTest(scenario)([rollout])).toBe(false);
});
