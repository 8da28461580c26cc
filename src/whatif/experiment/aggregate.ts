// Combines the outcomes of all seeds into the cells of a row, and the rows into the result.

import { type Cell, type Outcome, type Report, type Row, verdicts } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';

/** Compared from left to right. Higher is worse. */
const severityOf = (outcome: Outcome): number[] => [
  verdicts.indexOf(outcome.verdict),
  Number(outcome.staysDown),
  outcome.downSeconds,
  Number(outcome.deadTrafficStays ?? false),
  Number(outcome.staysReduced ?? false),
  outcome.working.before - outcome.working.fewest,
  outcome.deadTrafficSeconds,
  outcome.reducedSeconds,
];

function isWorse(a: Outcome, b: Outcome): boolean {
  const other = severityOf(b);
  const differences = severityOf(a).map((value, i) => value - other[i]!);
  return (differences.find((difference) => difference !== 0) ?? 0) > 0;
}

/** `bySeed` starts with seed 1, and each entry has every column. */
export function cellsOf(bySeed: readonly Record<string, Outcome>[], source: Scenario['source']): Row['cells'] {
  const cells: Record<string, Cell> = {};
  for (const [column, first] of Object.entries(bySeed[0] ?? {})) {
    const outcomes = bySeed.map((each) => each[column]!);
    const worst = outcomes.reduce((worstSoFar, each) => (isWorse(each, worstSoFar) ? each : worstSoFar));
    if (worst.verdict === 'unaffected') continue;
    cells[column] = {
      ...worst,
      seed: outcomes.indexOf(worst) + 1,
      seedsWithVerdict: outcomes.filter(({ verdict }) => verdict === worst.verdict).length,
      ...(source === 'cluster' && { currentPlacement: first }),
    };
  }
  return cells;
}

export function resultOf(rows: readonly Row[], scenario: Pick<Scenario, 'services' | 'notModelled'>): Report['result'] {
  const services = new Set(scenario.services.map(keyOf));
  const isFailure = ([column, { verdict }]: [string, Cell]) =>
    verdict === 'stuck' || (verdict === 'down' && services.has(column));
  if (rows.some(({ cells }) => Object.entries(cells).some(isFailure))) return 'fails';
  return scenario.notModelled.some(({ blocksVerdict }) => blocksVerdict) ? 'inconclusive' : 'survives';
}
