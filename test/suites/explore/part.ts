// What the parts of the explore suite share.

import type { Tally } from '../../../scripts/lib/tally.ts';
import type { Explorer } from '../../../src/experiments/explore/explorer.ts';
import type { Report } from '../../../src/experiments/explore/report.ts';
import type { Scenario } from '../../../src/experiments/explore/scenario.ts';
import { reportLines } from '../../../src/experiments/explore/text/report-text.ts';

export interface Suite {
  tally: Tally;
  /** Whether the command line asks for the case with this name. */
  isSelected(name: string): boolean;
  /** With the faults and the budget of the command line. */
  search<S extends Scenario>(scenario: S, explorer: Explorer<S>): Promise<Report>;
}

export type Part = (suite: Suite) => Promise<void>;

export const summaryOf = (report: Report): string =>
  [...reportLines(report), report.failure?.token ?? ''].join(' ').trim();

/** Pairs may be cut short by the budget, but single faults may not. */
export function isClean({ failure, coverage: [singles] }: Report): boolean {
  return !failure && singles !== undefined && singles.tried === singles.total;
}
