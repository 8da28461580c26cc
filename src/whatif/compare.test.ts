import { describe, expect, it } from 'vitest';
import { compareOutcomes, compareReports, isSameApplication, rowKey } from './compare.ts';
import { cell, deploymentNamed, down, loseNode, reportOf, row, serviceNamed } from './testing/reports.ts';

const web = serviceNamed('web');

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
    ['a pod that is now replaced', cell({ staysReduced: true }), cell(), -1],
  ])('judges %s', (_, before, after, expected) => {
    expect(Math.sign(compareOutcomes(before, after))).toBe(expected);
  });
});

describe('compareReports', () => {
  it('lists the cells that got better or worse', () => {
    const before = reportOf(['web'], [row([loseNode(1)], [web, down(350)]), row([loseNode(2)])]);
    const after = reportOf(['web'], [row([loseNode(1)]), row([loseNode(2)], [web, cell()])]);
    expect(compareReports(before, after).changes).toMatchObject([
      { disruptions: [loseNode(1)], object: web, direction: 'better', after: undefined },
      { disruptions: [loseNode(2)], object: web, direction: 'worse', before: undefined },
    ]);
  });

  it('reports a new column or row as added, not as worse', () => {
    const before = reportOf(['web', 'old'], [row([loseNode(1)]), row([loseNode(3)])]);
    const rows = [row([loseNode(1)], [serviceNamed('api'), down(7)]), row([loseNode(2)], [web, down(7)])];
    expect(compareReports(before, reportOf(['web', 'api'], rows))).toEqual({
      changes: [],
      addedColumns: [serviceNamed('api'), deploymentNamed('api')],
      removedColumns: [serviceNamed('old'), deploymentNamed('old')],
      addedRows: [[loseNode(2)]],
      removedRows: [[loseNode(3)]],
      seeds: { before: 3, after: 3 },
      changedTimings: [],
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

it('takes reports for the same application only if they share a column', () => {
  expect(isSameApplication(reportOf(['web'], []), reportOf(['web', 'api'], []))).toBe(true);
  expect(isSameApplication(reportOf(['web'], []), reportOf(['api'], []))).toBe(false);
});
