import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import {
  barePod,
  budget,
  daemonSet,
  deployment,
  node,
  scenarioOf,
  service,
  spreadOverNodes,
} from '../testing/scenarios.ts';
import { createSimulator } from './create-simulator.ts';

async function upgrade(objects: KubeObject[], options: Parameters<typeof scenarioOf>[1] = {}) {
  const scenario = scenarioOf(objects, options);
  const simulator = createSimulator();
  await simulator.load(scenario);
  return simulator.experiment({ seed: 1 }, [{ type: 'upgradeNodes', nodes: scenario.nodes.map(({ name }) => name) }]);
}

const web = (spread: object = {}) => [
  deployment('web', { replicas: 2, pod: spreadOverNodes('web', spread) }),
  service('web'),
];
const softlySpread = web({ whenUnsatisfiable: 'ScheduleAnyway' });
const strictlySpread = web({ nodeTaintsPolicy: 'Honor' });
const webService = 'Service/default/web';
const webDeployment = 'Deployment/default/web';

describe('an upgrade of the nodes', () => {
  it('takes both softly spread replicas with the second of two nodes', async () => {
    expect((await upgrade(softlySpread, { nodes: 2 }))[webService]).toMatchObject({
      verdict: 'down',
      staysDown: false,
      causes: [{ type: 'noBudget' }, { type: 'notSpread', flaw: 'preferred', domain: 'node' }],
    });
  });

  it.each([
    ['a budget', [...softlySpread, budget('web', { maxUnavailable: 1 })], 2],
    ['a required rule and a spare node', strictlySpread, 3],
  ])('leaves a pod with %s', async (_, objects, nodes) => {
    const outcomes = await upgrade(objects, { nodes, timing: { startupMs: 100_000 } });
    expect([outcomes[webService]?.verdict, outcomes[webDeployment]?.verdict]).toEqual(['reduced', 'reduced']);
  });

  it('does not wait for ever for a slow replacement', async () => {
    const outcomes = await upgrade(strictlySpread, { timing: { startupMs: 600_000 } });
    expect(outcomes[webService]).toMatchObject({ verdict: 'down', causes: [{ type: 'noBudget' }] });
  });

  it('is stuck at a blocked drain, and does not go on', async () => {
    const objects = [deployment('web'), budget('web', { minAvailable: 1 }), deployment('last')];
    const outcomes = await upgrade(objects, { placement: { web: ['node-2'], last: ['node-3'] } });
    expect(outcomes[webDeployment]).toMatchObject({ verdict: 'stuck', causes: [{ type: 'budgetBlocks' }] });
    expect(outcomes['Deployment/default/last']?.verdict).toBe('unaffected');
  });

  it('names what an earlier drain lost for good', async () => {
    const outcomes = await upgrade([barePod('tool'), daemonSet('agent')], { placement: { tool: ['node-1'] } });
    expect(outcomes['Pod/default/tool']).toMatchObject({ verdict: 'stuck', causes: [{ type: 'barePod' }] });
    expect(outcomes['DaemonSet/default/agent']?.verdict).toBe('unaffected');
  });

  it('leaves a cordoned node cordoned', async () => {
    const nodes = [node('node-1', { unschedulable: true }), node('node-2')];
    const outcome = (await upgrade([deployment('web')], { nodes }))[webDeployment]!;
    expect(outcome).toMatchObject({ verdict: 'down', staysDown: false });
    expect(outcome.downSeconds).toBeGreaterThanOrEqual(180);
  });
});
