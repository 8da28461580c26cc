// The words and the YAML for tested edits.

import { Document, isScalar, visit } from 'yaml';
import type { Change } from '../../../explain/causes/edit.ts';
import type { Cause } from '../causes/cause.ts';
import { rowKey } from '../compare.ts';
import {
  type Advice,
  cellFails,
  type Disruption,
  failsRun,
  type Improvement,
  isAccepted,
  type Outcome,
  type Report,
  type TestedEdit,
} from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import { cellText, outcomeText } from './cell-text.ts';
import { objectText } from './names.ts';

/** What the search for edits found for one cell. */
export type CellAdvice =
  { type: 'edit'; changes: Change[]; after?: Outcome | undefined } | { type: 'none'; isBudgetSpent: boolean };

export interface CellName {
  disruptions: readonly Disruption[];
  object: ObjectName;
}

export const improvementOf = (
  { improvements }: TestedEdit,
  { disruptions, object }: CellName,
): Improvement | undefined =>
  improvements.find((each) => each.column === keyOf(object) && rowKey(each.disruptions) === rowKey(disruptions));

/** Undefined if no edit was sought: the run passed or is of an earlier release, or the cell is no failure. */
export function adviceFor(report: Report, name: CellName, cell: Outcome): CellAdvice | undefined {
  const { advice } = report;
  if (!advice || !cellFails(cell)) return undefined;
  for (const edit of advice.edits) {
    const improvement = improvementOf(edit, name);
    if (improvement) return { type: 'edit', changes: edit.changes, after: improvement.after };
  }
  return isAccepted(report, name.object) ? undefined : { type: 'none', isBudgetSpent: advice.isBudgetSpent };
}

/** "down 7 s becomes reduced". */
export function effectText(before: Outcome, after: Outcome | undefined): string {
  const textOf = cellText(before) === cellText(after) ? outcomeText : cellText;
  return `${textOf(before)} becomes ${textOf(after)}`;
}

const isDueToData = (cause: Cause) => cause.type === 'volumeHeldByOldPod' || ('keepsData' in cause && cause.keepsData);

function acceptFlag({ kind, namespace = 'default', name }: ObjectName): string {
  return `--accept=${kind.toLowerCase()}/${namespace === 'default' ? '' : `${namespace}/`}${name}`;
}

/** For cells without an edit. Undefined unless one fails the run because a workload keeps data. */
export function acceptanceText(cells: readonly { object: ObjectName; cell: Outcome }[]): string | undefined {
  const dueToData = cells.filter(({ object, cell }) => failsRun(object, cell) && cell.causes.some(isDueToData));
  const flags = new Set(dueToData.map(({ object }) => acceptFlag(object)));
  if (flags.size === 0) return undefined;
  return `More replicas are not proposed for a workload that keeps data. If you can live with these failures, pass ${[...flags].join(' ')} to whatif.`;
}

export function noEditText({ isBudgetSpent }: Pick<Advice, 'isBudgetSpent'>): string {
  const text = 'No edit was found that helps here and makes no other cell worse.';
  return isBudgetSpent ? `${text} The search used up its budget of simulations.` : text;
}

const oneLineFields = ['labelSelector', 'selector', 'matchLabelKeys', 'tcpSocket', 'httpGet', 'grpc', 'metadata'];

function yamlOf(value: unknown): string {
  // kubectl reads YAML 1.1, in which a bare `on` or `no` is a boolean.
  const document = new Document(value, { aliasDuplicateObjects: false, compat: 'yaml-1.1' });
  visit(document, {
    Pair(_, { key, value: node }) {
      if (isScalar(node)) {
        if (node.value === null) node.comment = ' remove this field';
      } else if (oneLineFields.includes(String(key)) && !JSON.stringify(node).includes('null')) {
        Object.assign(node as object, { flow: true });
      }
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false }).trimEnd();
}

export function changeWords(change: Change): { instruction: string; yaml?: string } {
  switch (change.type) {
    case 'patch':
      return { instruction: `In ${objectText(change.object)}, set:`, yaml: yamlOf(change.patch) };
    case 'create':
      return { instruction: `Add ${objectText(change.object)}:`, yaml: yamlOf(change.manifest) };
    case 'delete':
      return { instruction: `Delete ${objectText(change.object)}.` };
    case 'addNode':
      return { instruction: `Add a node like ${change.like}.` };
  }
}

export interface AdviceWords {
  summary: string;
  changes: ReturnType<typeof changeWords>[];
}

export function adviceWords(advice: CellAdvice, cell: Outcome): AdviceWords {
  if (advice.type === 'none') return { summary: noEditText(advice), changes: [] };
  const summary = `Tested: ${effectText(cell, advice.after)}, and no other cell gets worse.`;
  return { summary, changes: advice.changes.map(changeWords) };
}
