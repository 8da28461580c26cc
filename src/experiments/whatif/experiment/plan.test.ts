import { describe, expect, it } from 'vitest';
import { zoneLabel } from '../../../cluster/config/config.ts';
import { type Disruption, defaultOptions } from '../report.ts';
import type { Scenario, ScenarioNode } from '../scenario.ts';
import {
  barePod,
  daemonSet,
  deployment,
  node,
  scenarioOf,
  service,
  statefulSet,
  typicalApplication,
} from '../testing/scenarios.ts';
import { countExperiments, planRows, trialsOf } from './plan.ts';

function label(disruption: Disruption): string {
  if ('workload' in disruption) return `${disruption.type} ${disruption.workload.name}`;
  if ('node' in disruption) return `${disruption.type} ${disruption.node}`;
  if ('nodes' in disruption) return `${disruption.type} ${disruption.nodes.join('+')}`;
  return disruption.type;
}

const labels = (rows: Disruption[][]) => rows.map((row) => row.map(label).join(', '));
const singles = (scenario: Scenario) => labels(planRows(scenario, defaultOptions).rows);

function pairs(scenario: Scenario, budget = 1000): string[] {
  const { rows } = planRows(scenario, { faults: 2, seeds: 1, budget });
  return labels(rows.filter((row) => row.length === 2));
}

const placed = (name: string, zone: string, rack?: string) => node(name, { labels: { [zoneLabel]: zone }, rack });
const domains = (nodes: ScenarioNode[]) =>
  singles(scenarioOf([], { nodes })).filter((row) => /^lose(Rack|Zone)/.test(row));

describe('single disruptions', () => {
  it('cover each node, and each workload that they can apply to', () => {
    const objects = [deployment('web'), daemonSet('agent'), barePod('tool'), deployment('idle', { replicas: 0 })];
    expect(singles(scenarioOf(objects, { nodes: 2 }))).toEqual([
      '',
      'deletePod web',
      'deletePod agent',
      'deletePod tool',
      'drainNode node-1',
      'drainNode node-2',
      'upgradeNodes node-1+node-2',
      'loseNode node-1',
      'loseNode node-2',
      'rollout web',
      'rollout agent',
      'badRollout web',
      'badRollout agent',
      'loseControlPlane',
    ]);
  });

  it('delete each pod of a StatefulSet that a Service selects by name or index', () => {
    const objects = [
      statefulSet('db', { replicas: 4 }),
      service('db'),
      service('by-name', { selector: { 'statefulset.kubernetes.io/pod-name': 'db-1' } }),
      service('same-pod', { selector: { app: 'db', 'apps.kubernetes.io/pod-index': '1' } }),
      service('by-index', { selector: { app: 'db', 'apps.kubernetes.io/pod-index': '2' } }),
    ];
    const deletions = singles(scenarioOf(objects)).filter((row) => row.startsWith('deletePod'));
    expect(deletions).toEqual(['deletePod db', 'deletePod db-1', 'deletePod db-2']);
  });

  it('omit a zone that is also a rack', () => {
    const nodes = [placed('a', 'z1', 'r1'), placed('b', 'z1', 'r1'), placed('c', 'z2', 'r2'), placed('d', 'z2', 'r3')];
    expect(domains(nodes)).toEqual(['loseRack a+b', 'loseRack c', 'loseRack d', 'loseZone c+d']);
  });

  it('omit a zone or rack that holds every node', () => {
    expect(domains([placed('a', 'z1', 'r1'), placed('b', 'z1', 'r1')])).toEqual([]);
  });
});

describe('pairs', () => {
  const scenario = scenarioOf([deployment('web', { replicas: 2 }), deployment('db')]);

  it('begin with one of each family', () => {
    expect(pairs(scenario, 7)).toEqual([
      'loseNode node-1, loseNode node-2',
      'loseNode node-1, drainNode node-2',
      'loseNode node-1, loseControlPlane',
      'loseNode node-1, rollout web',
      'drainNode node-1, drainNode node-2',
      'deletePod web, deletePod web',
      'drainNode node-1, rollout web',
    ]);
  });

  it('are all distinct, and counted beyond the budget', () => {
    const possible = 3 + 6 + 3 + 6 + 3 + 1 + 6;
    expect(new Set(pairs(scenario)).size).toBe(possible);
    expect(planRows(scenario, { faults: 2, seeds: 1, budget: 5 }).pairs).toEqual({ possible, tried: 5, budget: 5 });
  });

  it('never take every node, or repeat a zone', () => {
    const twoNodes = pairs(scenarioOf([], { nodes: 2 }));
    expect(twoNodes).toEqual(['loseNode node-1, loseControlPlane', 'loseNode node-2, loseControlPlane']);
    const zoned = pairs(scenarioOf([], { nodes: [placed('a', 'z1'), placed('b', 'z1'), placed('c', 'z2')] }));
    expect(zoned).not.toContain('loseNode a, loseNode b');
    expect(zoned).toContain('loseNode a, loseNode c');
  });

  it('run no kubectl without a control plane', () => {
    const nodes = [node('cp', { controlPlane: true }), node('a'), node('b')];
    const withoutEtcd = pairs(scenarioOf([deployment('web')], { nodes })).filter((row) => row.includes('loseNode cp'));
    expect(withoutEtcd).toEqual(['loseNode cp, loseNode a', 'loseNode cp, loseNode b']);
  });
});

it.each([defaultOptions, { faults: 2, seeds: 2, budget: 10 }, { faults: 2, seeds: 1, budget: 10_000 }] as const)(
  'counts the experiments that it plans with %j',
  (options) => {
    const scenario = typicalApplication(10);
    const { rows } = planRows(scenario, options);
    expect(countExperiments(scenario, options)).toBe(trialsOf(scenario, rows, options.seeds).length);
  },
);
