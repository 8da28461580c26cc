// The result of a report in a sentence or two, and what it is based on.

import { formatList } from '../../explain/explanation.ts';
import { pluralize } from '../../lib/pluralize.ts';
import { columnsOf } from '../compare.ts';
import type { Report, Row, Verdict } from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import { objectText } from './names.ts';

const having = (verdict: Verdict, objects: readonly ObjectName[], rows: readonly Row[]) =>
  objects.filter((object) => rows.some(({ cells }) => cells[keyOf(object)]?.verdict === verdict));

function clause(objects: readonly ObjectName[], singular: string, plural: string): string[] {
  if (objects.length === 0) return [];
  return [`${formatList(objects.map(objectText), 3, 2)} ${objects.length === 1 ? singular : plural}`];
}

function failureText(report: Report): string {
  const down = having('down', report.services, report.rows);
  const stuck = having('stuck', columnsOf(report), report.rows);
  const clauses = [...clause(down, 'goes down', 'go down'), ...clause(stuck, 'gets stuck', 'get stuck')];
  return `Fails: ${clauses.join('; ')}.`;
}

function successText({ services, notModelled }: Report): string {
  if (services.length === 0) return 'no modelled workload gets stuck, and there is no Service to judge';
  if (notModelled.length === 0) return 'every Service keeps a working endpoint, and nothing gets stuck';
  return 'every modelled Service keeps a working endpoint, and no modelled workload gets stuck';
}

export function summaryText(report: Report): string {
  const { result, notModelled, services, workloads, rows } = report;
  if (result === 'inconclusive') {
    const blocking = notModelled.filter(({ blocksVerdict }) => blocksVerdict).map(({ object }) => objectText(object));
    const gap = `Inconclusive: ${formatList(blocking, 3, 2)} could not be modelled.`;
    return services.length + workloads.length === 0 ? gap : `${gap} Otherwise, ${successText(report)}.`;
  }

  const sentences = [result === 'fails' ? failureText(report) : `Survives: ${successText(report)}.`];
  const downWorkloads = result === 'survives' ? having('down', workloads, rows) : [];
  for (const text of clause(downWorkloads, 'goes down', 'go down')) sentences.push(`${text}, but no Service does.`);
  // Every cluster has add-ons, and they are no part of the application.
  const omitted = notModelled.filter(({ reason }) => reason.type !== 'addon');
  if (omitted.length > 0) {
    sentences.push(`This says nothing about ${pluralize(omitted.length, 'object')} that could not be modelled.`);
  }
  return sentences.join(' ');
}

/** What was tried: the disruptions, nodes, seeds and the budget for pairs. */
export function coverageText({ rows, nodes, seeds, pairs, source }: Report): string {
  const singles = rows.filter(({ disruptions }) => disruptions.length === 1).length;
  const tried = `${pluralize(singles, 'disruption')} on ${pluralize(nodes.length, 'node')}`;
  const sentences = [`Tried ${tried}, with ${pluralize(seeds, 'seed')} for the placement of pods.`];
  if (source === 'cluster') sentences.push('Seed 1 has the pods where they are now.');
  if (pairs) {
    sentences.push(`Tried ${pairs.tried} of ${pluralize(pairs.possible, 'pair')}, within a budget of ${pairs.budget}.`);
  }
  if (seeds > 1) sentences.push('Each cell shows its worst seed.');
  return sentences.join(' ');
}
