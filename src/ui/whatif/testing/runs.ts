// Runs with given cells, for tests that need no simulation.

import { planRows } from '../../../experiments/whatif/experiment/plan.ts';
import type { Run } from '../../../experiments/whatif/host.ts';
import { type Cell, type Disruption, defaultOptions, type Report } from '../../../experiments/whatif/report.ts';
import { keyOf, type Scenario } from '../../../experiments/whatif/scenario.ts';
import { cell, deploymentNamed, serviceNamed } from '../../../experiments/whatif/testing/reports.ts';
import { deployment, scenarioOf, service } from '../../../experiments/whatif/testing/scenarios.ts';
import { disruptionsText } from '../../../experiments/whatif/text/names.ts';

const web = deploymentNamed('web');
export const webService = keyOf(serviceNamed('web'));
export const webDeployment = keyOf(web);

export const reduced = cell();

export const down: Cell = {
  ...reduced,
  verdict: 'down',
  working: { before: 1, fewest: 0 },
  reducedSeconds: 0,
  downSeconds: 42,
  deadTrafficSeconds: 40,
  causes: [{ type: 'singleReplica', object: web, field: 'spec.replicas', value: 1 }],
  seed: 2,
  seedsWithVerdict: 2,
};

/** A Service that lost one of its two pods with a node. */
export const lostEndpoint: Cell = {
  ...reduced,
  deadTrafficSeconds: 50,
  causes: [
    { type: 'nodeFailureDetection', object: serviceNamed('web') },
    { type: 'evictionDelay', seconds: 300, isDefault: true, object: web, field: 'spec.template.spec.tolerations' },
  ],
};

/** Reduced, and yet a failure. */
export const reappliedReplicas: Cell = {
  ...reduced,
  working: { before: 5, fewest: 2 },
  causes: [
    {
      type: 'replicasBesideAutoscaler',
      autoscaler: { ...web, kind: 'HorizontalPodAutoscaler' },
      object: web,
      field: 'spec.replicas',
      value: 2,
    },
  ],
};

const twoApplications = scenarioOf([deployment('api'), deployment('web'), service('api'), service('web')], {
  nodes: 2,
  placement: {},
});

/** `cells`: by the heading of their row, such as "Lose node-1". */
export function runOf(cells: Record<string, Record<string, Cell>>, scenario: Scenario = twoApplications): Run {
  const { services, workloads, notModelled, assumptions } = scenario;
  const rowOf = (disruptions: Disruption[]) => ({ disruptions, cells: cells[disruptionsText(disruptions)] ?? {} });
  const rows = planRows(scenario, defaultOptions)
    .rows.map(rowOf)
    .filter((row) => row.disruptions.length > 0 || Object.keys(row.cells).length > 0);
  const fails = rows.some((row) => Object.values(row.cells).some(({ verdict }) => verdict === 'down'));
  const report: Report = {
    result: fails ? 'fails' : 'survives',
    source: 'cluster',
    nodes: scenario.nodes.map(({ name }) => name),
    seeds: defaultOptions.seeds,
    services,
    workloads,
    rows,
    notModelled,
    assumptions,
  };
  return { scenario, options: defaultOptions, report };
}
