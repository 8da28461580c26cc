// The words and figures that only the dialog shows for a cell.

import type { Cell, Report } from '../../experiments/whatif/report.ts';
import {
  cellText,
  dropText,
  notJudgedText,
  outcomeText,
  variantWords,
  verdictText,
} from '../../experiments/whatif/text/cell-text.ts';
import type { CellState, GridCell } from './grid.ts';

export const meanings: Record<CellState, string> = {
  unaffected: 'It keeps all its working pods.',
  reduced: 'Fewer working pods, or dead traffic.',
  down: 'No working pod.',
  stuck: 'It does not recover or finish by itself.',
  neverSettles: 'It keeps changing by itself, as when pods are created and deleted in a loop.',
  notJudged: 'It already fails before any disruption. See the first row.',
};

export const stateText = ({ state, outcome }: GridCell): string =>
  state === 'notJudged' ? notJudgedText : cellText(outcome);

interface Figure {
  label: string;
  value: string;
}

/** If a state lasts, its seconds are only how long the experiment did. */
function duration(label: string, seconds: number, lasts = false): Figure[] {
  if (lasts) return [{ label, value: 'does not end' }];
  return seconds > 0 ? [{ label, value: `${seconds} s` }] : [];
}

function conditionOf(cell: Cell, seeds: number): Figure[] {
  const variant = variantWords(cell);
  if (variant) return [{ label: 'Depends on', value: `${variant.name}: ${variant.meaning}` }];
  if (seeds === 1) return [];
  const tried = cell.seedsTried ?? seeds;
  const value =
    tried === 1
      ? `only seed ${cell.seed} was tried`
      : `${verdictText(cell.verdict)} in ${cell.seedsWithVerdict} of ${tried}; this is seed ${cell.seed}`;
  return [{ label: 'Seeds', value }];
}

/** A slow start-up is tried in the same placement, so the difference would be blamed on the wrong thing. */
function currentPlacementOf(cell: Cell): Figure[] {
  if (!cell.currentPlacement || cell.isSlowStart) return [];
  const value = outcomeText(cell.currentPlacement);
  return value === outcomeText(cell) ? [] : [{ label: 'As placed now', value }];
}

export function figuresOf(cell: Cell, { seeds }: Pick<Report, 'seeds'>): Figure[] {
  const { before, fewest } = cell.working;
  return [
    { label: 'Working pods', value: before === 0 ? 'none at the start' : `${before} before, ${fewest} at worst` },
    ...duration('Down', cell.downSeconds, cell.staysDown),
    ...duration('Reduced', cell.reducedSeconds, cell.staysReduced),
    ...duration('Dead traffic', cell.deadTrafficSeconds, cell.deadTrafficStays),
    ...conditionOf(cell, seeds),
    ...currentPlacementOf(cell),
  ];
}

/** What the verdict's word alone does not say. */
export function explanationOf({ state, outcome }: GridCell): string | undefined {
  if (!outcome || state === 'stuck' || state === 'neverSettles') return meanings[state];
  if (!dropText(outcome)) return undefined;
  return outcome.hasDeadTrafficAtStart
    ? 'This is a failure, because some requests fail without any disruption.'
    : 'This is a failure, because an apply removes pods that the autoscaler has added.';
}

/** The notes on variants that the table has, with their meanings. */
export function notesIn({ rows }: Pick<Report, 'rows'>): Figure[] {
  const variants = new Set(
    rows.flatMap(({ cells }) => Object.values(cells).flatMap((cell) => variantWords(cell) ?? [])),
  );
  return [...variants].map(({ name, meaning }) => ({ label: name, value: `It occurs ${meaning}.` }));
}
