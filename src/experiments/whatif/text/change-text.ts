// The words for what changed between two reports.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { formatList } from '../../../explain/explanation.ts';
import type { Change, Comparison } from '../compare.ts';
import type { Disruption } from '../report.ts';
import { cellText, outcomeText } from './cell-text.ts';
import { disruptionsText, objectText } from './names.ts';

/** "better, was down 42 s", to show in the cell. */
export function changeText({ direction, before, after }: Change): string {
  const isSameVerdict = cellText(before) === cellText(after);
  return `${direction}, was ${isSameVerdict ? outcomeText(before) : cellText(before)}`;
}

/** "was down 42 s, now reduced". */
export function transitionText({ before, after }: Change): string {
  const textOf = cellText(before) === cellText(after) ? outcomeText : cellText;
  return `was ${textOf(before)}, now ${textOf(after)}`;
}

/** "Since the previous run, 3 cells got better and 1 cell got worse." */
function changeSummaryText({ changes, movedCells }: Comparison): string {
  if (changes.length === 0 && movedCells > 0) return 'No cell got better or worse since the previous run.';
  if (changes.length === 0) return 'No cell has changed since the previous run.';
  const better = changes.filter(({ direction }) => direction === 'better').length;
  const worse = changes.length - better;
  const counts = [];
  if (better > 0) counts.push(`${pluralize(better, 'cell')} got better`);
  if (worse > 0) counts.push(`${pluralize(worse, 'cell')} got worse`);
  return `Since the previous run, ${counts.join(' and ')}.`;
}

/** The single disruptions by name, and the pairs by number. */
function rowItems(rows: readonly Disruption[][]): string[] {
  const singles = rows.filter(({ length }) => length === 1).map(disruptionsText);
  const pairs = rows.length - singles.length;
  return pairs === 0 ? singles : [pluralize(pairs, 'pair'), ...singles];
}

/** Why cells may differ although nothing was edited. */
function otherDifferences({ changes, movedCells, seeds, changedTimings, hasOtherNodes }: Comparison): string[] {
  const sentences = [];
  if (hasOtherNodes) sentences.push('That run had other nodes, which alone can change cells.');
  if (movedCells > 0) {
    sentences.push(`Not counted: ${pluralize(movedCells, 'cell')} whose change depends on which node has the pods.`);
  }
  if (changes.length === 0) return sentences;
  if (seeds.before !== seeds.after) {
    sentences.push(
      `That run had ${pluralize(seeds.before, 'seed')} and this one ${seeds.after}, which alone can change cells.`,
    );
  }
  if (changedTimings.length > 0) {
    const names = formatList(changedTimings.map(objectText));
    sentences.push(`The time to start or exit differs for ${names}, which alone can change cells.`);
  }
  return sentences;
}

/** The summary, then a sentence for each other difference between the runs. */
export function comparisonText(comparison: Comparison): string[] {
  const { addedColumns, removedColumns, addedRows, removedRows } = comparison;
  const lists = [
    { heading: 'Added', items: addedColumns.map(objectText) },
    { heading: 'Removed, or no longer modelled', items: removedColumns.map(objectText) },
    { heading: 'Newly tried', items: rowItems(addedRows) },
    { heading: 'No longer tried', items: rowItems(removedRows) },
  ];
  const sentences = lists
    .filter(({ items }) => items.length > 0)
    .map(({ heading, items }) => `${heading}: ${formatList(items)}.`);
  return [changeSummaryText(comparison), ...otherDifferences(comparison), ...sentences];
}
