import { describe, expect, it } from 'vitest';
import { areComparable, compareOutcomes, compareReports, rowKey } from './compare.ts';
import type { Cell, Disruption } from './report.ts';
import { cell, deploymentNamed, down, loseNode, reportOf, row, serviceNamed } from './testing/reports.ts';

const web = serviceNamed('web');
const drainNode: Disruption = { type: 'drainNode', node: 'node-2' };

describe('compareOutcomes', () => {
  it.each([
    ['a better verdict', down(7), cell(), -1],
    ['an unaffected cell that is now reduced', undefined, cell(), 1],
    ['a much shorter outage', down(350), down(60), -1],
    ['two seconds', down(5), down(7), 0],
    ['the jitter of a long outage', down(350), down(358), 0],
    ['an outage that no longer ends', down(350), down(20, { staysDown: true }), 1],
    ['how long a permanent outage was observed', down(20, { staysDown: true }), down(400, { staysDown: true }), 0],
    ['less dead traffic', cell({ deadTrafficSeconds: 40 }), cell(), -1],
    ['a reduced cell that now fails', cell(), cell({ hasDeadTrafficAtStart: true }), 1],
    ['a pod that is now replaced', cell({ staysReduced: true }), cell(), -1],
  ])('judges %s', (_, before, after, expected) => {
    expect(Math.sign(compareOutcomes(before, after))).toBe(expected);
  });
});

describe('compareReports', () => {
  it('lists the cells that got better or worse', () => {
    const before = reportOf(['web'], [row([loseNode(1)], [web, down(350)]), row([drainNode])]);
    const after = reportOf(['web'], [row([loseNode(1)]), row([drainNode], [web, cell()])]);
    expect(compareReports(before, after).changes).toMatchObject([
      { disruptions: [loseNode(1)], object: web, direction: 'better', after: undefined },
      { disruptions: [drainNode], object: web, direction: 'worse', before: undefined },
    ]);
  });

  it.each([
    ['a pod on another node', [down(350), undefined], [undefined, down(350)], [], 2],
    ['a second replica', [down(350), undefined], [cell(), cell()], ['better'], 1],
    ['a replica fewer', [cell(), cell()], [down(350), undefined], ['worse'], 1],
    ['a longer outage on another node', [down(50), undefined], [undefined, down(350)], ['worse'], 1],
  ])('judges %s by the worst node', (_, before, after, directions, movedCells) => {
    const losing = (cells: (Cell | undefined)[]) =>
      reportOf(
        ['web'],
        cells.map((each, index) => (each ? row([loseNode(index)], [web, each]) : row([loseNode(index)]))),
      );
    const comparison = compareReports(losing(before), losing(after));
    expect(comparison.changes.map(({ direction }) => direction)).toEqual(directions);
    expect(comparison.movedCells).toBe(movedCells);
  });

  it('reports a new column or row as added, not as worse', () => {
    const before = reportOf(['web', 'old'], [row([loseNode(1)]), row([loseNode(3)])]);
    const rows = [row([loseNode(1)], [serviceNamed('api'), down(7)]), row([loseNode(2)], [web, down(7)])];
    expect(compareReports(before, reportOf(['web', 'api'], rows))).toEqual({
      changes: [],
      movedCells: 0,
      addedColumns: [serviceNamed('api'), deploymentNamed('api')],
      removedColumns: [serviceNamed('old'), deploymentNamed('old')],
      addedRows: [[loseNode(2)]],
      removedRows: [[loseNode(3)]],
      seeds: { before: 3, after: 3 },
      changedTimings: [],
      hasOtherNodes: false,
    });
  });

  it('does not take the cells of a column that fails from the start for unaffected', () => {
    const working = reportOf(['web'], [row([loseNode(1)], [web, down(350)])]);
    const broken = reportOf(['web'], [row([], [web, down(0, { staysDown: true })]), row([loseNode(1)])]);
    expect(compareReports(working, broken).changes).toMatchObject([{ disruptions: [], direction: 'worse' }]);
    expect(compareReports(broken, working).changes).toMatchObject([{ disruptions: [], direction: 'better' }]);
  });
});

it('matches a pair in either order', () => {
  expect(rowKey([loseNode(1), loseNode(2)])).toBe(rowKey([loseNode(2), loseNode(1)]));
});

it('compares reports only if they have the same source and share a column', () => {
  expect(areComparable(reportOf(['web'], []), reportOf(['web'], [], { source: 'cluster' }))).toBe(false);
  expect(areComparable(reportOf(['web'], []), reportOf(['web', 'api'], []))).toBe(true);
  expect(areComparable(reportOf(['web'], []), reportOf(['api'], []))).toBe(false);
});
