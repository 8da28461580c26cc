// The tested edits of a report, for a terminal.

import type { Report, TestedEdit } from '../report.ts';
import { acceptanceText, adviceFor, changeWords, effectText, improvementOf, noEditText } from './advice-text.ts';
import { type BadCell, cellNumbersText } from './bad-cells.ts';
import { paragraph, printable, type Screen, separated } from './terminal-text.ts';

const indent = 4;

function editLines(edit: TestedEdit, bad: readonly BadCell[], screen: Screen): string[] {
  const improved = bad.filter((each) => improvementOf(edit, each));
  const changes = edit.changes.map(changeWords).flatMap(({ instruction, yaml }) => [
    ...paragraph(instruction, screen),
    // Wrapped YAML could not be pasted.
    ...(yaml?.split('\n') ?? []).map((line) => ' '.repeat(indent) + printable(line)),
  ]);
  const byEffect = Map.groupBy(improved, (each) => effectText(each.cell, improvementOf(edit, each)?.after));
  const effects = [...byEffect].map(([effect, cells]) => `${cellNumbersText(cells)} ${effect}`);
  const tested = edit.changes.length > 1 ? 'Tested together' : 'Tested';
  return [...changes, ...paragraph(`${tested}: ${effects.join('; ')}. No other cell gets worse.`, screen)];
}

/** Each edit once, and then the cells for which none was found. */
export function adviceLines(report: Report, bad: readonly BadCell[], screen: Screen): string[] {
  const { advice } = report;
  if (!advice) return [];
  const unhelped = bad.filter((each) => adviceFor(report, each, each.cell)?.type === 'none');
  const acceptance = acceptanceText(unhelped);
  return separated([
    ...advice.edits.map((edit) => editLines(edit, bad, screen)),
    unhelped.length > 0 ? paragraph(`${cellNumbersText(unhelped)} ${noEditText(advice)}`, screen) : [],
    acceptance ? paragraph(acceptance, screen) : [],
  ]);
}
