import { expect, it } from 'vitest';
import { cell, deploymentNamed, down, loseNode, reportOf, row, serviceNamed } from '../testing/reports.ts';
import { badCells } from './bad-cells.ts';

const web = serviceNamed('web');

it('numbers failures before dead traffic, and not what is only reduced', () => {
  const rows = [
    row([loseNode(1)], [web, cell({ deadTrafficSeconds: 50 })], [deploymentNamed('web'), cell()]),
    row([loseNode(2)], [deploymentNamed('web'), cell({ verdict: 'stuck' })], [web, down(7)]),
  ];
  expect(badCells(reportOf(['web'], rows))).toMatchObject([
    { number: 1, disruptions: [loseNode(2)], column: 'Service/default/web' },
    { number: 2, disruptions: [loseNode(2)], column: 'Deployment/default/web' },
    { number: 3, disruptions: [loseNode(1)], column: 'Service/default/web' },
  ]);
});

it('numbers the rows in the order in which the terminal shows them', () => {
  const workload = deploymentNamed('web');
  const rows = [
    row([{ type: 'deletePod', workload }], [web, down(7)]),
    row([loseNode(1)], [web, down(350)]),
    row([{ type: 'rollout', workload }], [web, down(7)]),
  ];
  const types = badCells(reportOf(['web'], rows)).map(({ disruptions }) => disruptions[0]!.type);
  expect(types).toEqual(['deletePod', 'rollout', 'loseNode']);
});

it('numbers a pair only if it is worse than both of its disruptions alone', () => {
  const rows = [
    row([loseNode(1)], [web, down(350)]),
    row([loseNode(2)], [web, cell()]),
    row([loseNode(3)], [web, cell()]),
    row([loseNode(1), loseNode(2)], [web, down(352)]),
    row([loseNode(2), loseNode(3)], [web, down(350)]),
  ];
  const numbered = badCells(reportOf(['web'], rows)).map(({ disruptions }) => disruptions);
  expect(numbered).toEqual([[loseNode(1)], [loseNode(2), loseNode(3)]]);
});
