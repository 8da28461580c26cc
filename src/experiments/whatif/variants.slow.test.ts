// Verdicts that no seed has: those of the worst placement, and of a slow start-up.

import { describe, expect, it } from 'vitest';
import type { PodSpec } from '../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { rowsOf } from './experiment/aggregate.ts';
import { createSimulator } from './experiment/create-simulator.ts';
import { trialsOf } from './experiment/plan.ts';
import { runTrials } from './experiment/trials.ts';
import type { Disruption } from './report.ts';
import type { Scenario } from './scenario.ts';
import { budget, deployment, node, scenarioOf, service, spreadOverNodes } from './testing/scenarios.ts';

const drain: Disruption = { type: 'drainNode', node: 'node-2' };

async function cellsOf(scenario: Scenario, disruption: Disruption) {
  const results = await runTrials(scenario, trialsOf(scenario, [[disruption]], 1), { simulators: [createSimulator()] });
  return rowsOf(results, { source: scenario.source, seeds: 1 })[0]!.cells;
}

const spread = (overrides: object = {}) => spreadOverNodes('web', overrides);
const web = (pod: Partial<PodSpec> = {}) => [deployment('web', { replicas: 2, pod }), service('web')];
const webCell = async (objects: KubeObject[], nodes = 3) =>
  (await cellsOf(scenarioOf(objects, { nodes }), drain))['Service/default/web'];

describe('the worst placement', () => {
  const anyApp = { labelSelector: { matchExpressions: [{ key: 'app', operator: 'Exists' }] } };

  it.each([
    ['no rule', web(), 3, 'missing'],
    ['a preference', web(spread({ whenUnsatisfiable: 'ScheduleAnyway' })), 3, 'preferred'],
    ['a rule that counts the old pods of a rollout', web(spread()), 2, 'appliedEarlier'],
  ])('has both replicas on the drained node with %s', async (_, objects, nodes, flaw) => {
    const cell = await webCell(objects, nodes);
    expect(cell).toMatchObject({ verdict: 'down', seedsWithVerdict: 0, packing: { nodes: ['node-2'] } });
    expect(cell?.causes).toContainEqual(expect.objectContaining({ type: 'notSpread', flaw }));
  });

  it('has them together if their rule also counts the pods of another workload', async () => {
    const objects = [...web(spread(anyApp)), deployment('other', { replicas: 2 })];
    expect(await webCell(objects)).toMatchObject({
      verdict: 'down',
      packing: { workloads: ['Deployment/default/web'] },
    });
  });

  it.each([
    ['a required rule', web(spread()), 3],
    ['a rule for each revision', web(spread({ matchLabelKeys: ['pod-template-hash'] })), 2],
    ['a budget', [...web(), budget('web', { maxUnavailable: 1 })], 3],
  ])('leaves a pod with %s', async (_, objects, nodes) => {
    expect((await webCell(objects, nodes))?.verdict).toBe('reduced');
  });

  it('gives each workload its turn if they do not fit on the node together', async () => {
    const container = { resources: { requests: { cpu: '1500m' } } };
    const objects = ['web', 'api'].flatMap((name) => [deployment(name, { replicas: 2, container }), service(name)]);
    const cells = await cellsOf(scenarioOf(objects), drain);
    expect([cells['Service/default/web']?.verdict, cells['Service/default/api']?.verdict]).toEqual(['down', 'down']);
  });

  it('is also tried beside a workload that fits nowhere', async () => {
    const huge = deployment('huge', { container: { resources: { requests: { cpu: '100' } } } });
    expect(await webCell([...web(), huge])).toMatchObject({ verdict: 'down', packing: { nodes: ['node-2'] } });
  });

  it('uses the nodes of one zone, if the rule only separates nodes', async () => {
    const nodes = ['a', 'b', 'b'].map((zone, i) =>
      node(`node-${i + 1}`, { labels: { 'topology.kubernetes.io/zone': zone } }),
    );
    const scenario = scenarioOf(web(spread()), { nodes, placement: { web: ['node-1', 'node-2'] } });
    const cells = await cellsOf(scenario, { type: 'loseZone', zone: 'b', nodes: ['node-2', 'node-3'] });
    expect(cells['Service/default/web']).toMatchObject({ verdict: 'down', currentPlacement: { verdict: 'reduced' } });
  });
});

describe('a slow start-up', () => {
  const workload = { kind: 'Deployment', namespace: 'default', name: 'web' };

  function withoutProbe(replicas: number): Scenario {
    const objects = [deployment('web', { replicas, container: { readinessProbe: undefined } }), service('web')];
    const scenario = scenarioOf(objects, { timing: { launchMs: 1000, startupMs: 0 } });
    return { ...scenario, workloads: scenario.workloads.map((each) => ({ ...each, slowStartupMs: 30_000 })) };
  }

  it('shows the outage of a rollout without a readiness probe', async () => {
    const cell = (await cellsOf(withoutProbe(2), { type: 'rollout', workload }))['Service/default/web'];
    expect(cell).toMatchObject({ verdict: 'down', isSlowStart: true, causes: [{ type: 'noReadinessProbe' }] });
  });

  it('is not shown if it only prolongs an outage', async () => {
    const cell = (await cellsOf(withoutProbe(1), { type: 'deletePod', workload }))['Service/default/web'];
    expect(cell).toMatchObject({ verdict: 'down', seedsWithVerdict: 1 });
    expect(cell?.downSeconds).toBeLessThan(5);
  });
});
