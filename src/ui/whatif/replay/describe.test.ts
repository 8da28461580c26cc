import { expect, test } from 'vitest';
import type { Cell } from '../../../experiments/whatif/report.ts';
import { serviceNamed } from '../../../experiments/whatif/testing/reports.ts';
import { down, lostEndpoint, reappliedReplicas } from '../testing/runs.ts';
import { describeReplay, measuredText, totalsText } from './describe.ts';
import type { LiveState } from './live-outcome.ts';

const causesOf = (cell: Cell) =>
  describeReplay({ cell, disruptions: [], object: serviceNamed('web'), seeds: 3, workloads: [] }).causes;

const after = (seconds: number, soFar: Partial<Cell>) =>
  ({ seconds, soFar: { ...down, ...soFar } }) as unknown as LiveState;

test('a cell that no field decided does not borrow the field of another cause', () => {
  expect(causesOf(lostEndpoint)).toMatchObject([
    { withoutField: 'Decided by node failure detection, not by a field.' },
  ]);
  expect(causesOf(down)).toMatchObject([{ withoutField: undefined, field: 'Deployment web, spec.replicas: 1' }]);
});

test('a drop in pods is part of both the predicted and the measured outcome', () => {
  const cell = reappliedReplicas;
  const plan = { cell, disruptions: [], object: serviceNamed('web'), seeds: 1, workloads: [] };
  expect(describeReplay(plan).prediction).toBe('reduced, from 5 pods to 2');
  const live = { outcome: { ...cell, working: { before: 5, fewest: 3 } } } as unknown as LiveState;
  expect(measuredText(live, cell)).toBe('reduced, from 5 pods to 3');
});

test('a total is never longer than the time since the disruption', () => {
  const brief = { downSeconds: 1, deadTrafficSeconds: 0 };
  expect(totalsText(after(0, brief))).toBe('So far: down <1 s.');
  expect(totalsText(after(1, brief))).toBe('So far: down 1 s.');
});
