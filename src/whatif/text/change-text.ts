// The words for what changed between two reports.

import { formatList } from '../../explain/explanation.ts';
import { pluralize } from '../../lib/pluralize.ts';
import type { Change, Comparison } from '../compare.ts';
import { cellText, outcomeText } from './cell-text.ts';
import { disruptionsText, objectText } from './names.ts';

/** "better, was down 42 s", to show in the cell. */
export function changeText({ direction, before, after }: Change): string {
  const isSameVerdict = cellText(before) === cellText(after);
  return `${direction}, was ${isSameVerdict ? outcomeText(before) : cellText(before)}`;
}

/** "down 42 s, now reduced". */
export function transitionText({ before, after }: Change): string {
  const textOf = cellText(before) === cellText(after) ? outcomeText : cellText;
  return `was ${textOf(before)}, now ${textOf(after)}`;
}

/** "Since the previous run, 3 cells are better and 1 is worse." */
export function changeSummaryText({ changes }: Comparison): string {
  if (changes.length === 0) return 'No cell has changed since the previous run.';
  const better = changes.filter(({ direction }) => direction === 'better').length;
  const worse = changes.length - better;
  const counts = [];
  if (better > 0) counts.push(`${pluralize(better, 'cell')} got better`);
  if (worse > 0) counts.push(`${pluralize(worse, 'cell')} got worse`);
  return `Since the previous run, ${counts.join(' and ')}.`;
}

/** The summary, then a sentence for the columns and rows that came or went. */
export function comparisonText(comparison: Comparison): string[] {
  const { addedColumns, removedColumns, addedRows, removedRows } = comparison;
  const lists = [
    { heading: 'Added', items: addedColumns.map(objectText) },
    { heading: 'Removed, or no longer modelled', items: removedColumns.map(objectText) },
    { heading: 'Newly tried', items: addedRows.map(disruptionsText) },
    { heading: 'No longer tried', items: removedRows.map(disruptionsText) },
  ];
  const sentences = lists
    .filter(({ items }) => items.length > 0)
    .map(({ heading, items }) => `${heading}: ${formatList(items)}.`);
  return [changeSummaryText(comparison), ...sentences];
}
