// The order of a terminal's rows and columns. Cells are numbered in the same order.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { columnsOf } from '../compare.ts';
import type { Disruption, Report, Row } from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';

/** The disruptions of one workload belong together, as do all drains, and the losses of each kind. */
export function groupOf([disruption]: readonly Disruption[]): string {
  if (!disruption) return 'start';
  if (disruption.type === 'upgradeNodes') return 'drainNode';
  return 'workload' in disruption ? keyOf(disruption.workload) : disruption.type;
}

/** The rows with at most one disruption, by group. */
export function singleRows({ rows }: Report): Row[] {
  const singles = rows.filter(({ disruptions }) => disruptions.length < 2);
  return [...Map.groupBy(singles, ({ disruptions }) => groupOf(disruptions)).values()].flat();
}

/** A Service usually has the name of its workload, and their columns then look alike. */
export const applicationOf = ({ namespace, name }: ObjectName): string => `${namespace}/${name}`;

export const sortedColumns = (report: Report): ObjectName[] =>
  columnsOf(report).sort((a, b) => compareStrings(applicationOf(a), applicationOf(b)));
