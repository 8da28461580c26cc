// Small builders of reports, for tests of the text and of comparisons.

import type { Cell, Disruption, Report, Row } from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';

export const deploymentNamed = (name: string): ObjectName => ({ kind: 'Deployment', namespace: 'default', name });
export const serviceNamed = (name: string): ObjectName => ({ kind: 'Service', namespace: 'default', name });

export const loseNode = (number: number): Disruption => ({ type: 'loseNode', node: `node-${number}` });

/** Reduced in all three seeds, unless overridden. */
export const cell = (overrides: Partial<Cell> = {}): Cell => ({
  verdict: 'reduced',
  working: { before: 2, fewest: 1 },
  reducedSeconds: 5,
  downSeconds: 0,
  deadTrafficSeconds: 0,
  staysDown: false,
  causes: [],
  seed: 1,
  seedsWithVerdict: 3,
  ...overrides,
});

export const down = (downSeconds: number, overrides: Partial<Cell> = {}): Cell =>
  cell({ verdict: 'down', downSeconds, ...overrides });

export const row = (disruptions: Disruption[], ...cells: [ObjectName, Cell][]): Row => ({
  disruptions,
  cells: Object.fromEntries(cells.map(([object, each]) => [keyOf(object), each])),
});

/** Has a Service and a Deployment for each name. */
export function reportOf(names: readonly string[], rows: Row[], overrides: Partial<Report> = {}): Report {
  const timing = { launchMs: 1000, startupMs: 5000, shutdownMs: 0 };
  return {
    result: 'fails',
    source: 'files',
    nodes: ['node-1', 'node-2', 'node-3'],
    seeds: 3,
    services: names.map(serviceNamed),
    workloads: names.map((name) => ({
      kind: 'Deployment',
      namespace: 'default',
      name,
      timing,
      timingSource: 'default',
    })),
    rows,
    notModelled: [],
    assumptions: [],
    ...overrides,
  };
}
