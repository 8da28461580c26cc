// The result of a report in a sentence or two, and what it is based on.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { formatList } from '../../../explain/explanation.ts';
import { columnsOf } from '../compare.ts';
import { blockingObjects, failsRun, isAccepted, type Outcome, type Report, type Row, type Verdict } from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import { objectText } from './names.ts';

const having = (verdict: Verdict, objects: readonly ObjectName[], rows: readonly Row[]) =>
  objects.filter((object) => rows.some(({ cells }) => cells[keyOf(object)]?.verdict === verdict));

function clause(objects: readonly ObjectName[], singular: string, plural: string): string[] {
  if (objects.length === 0) return [];
  return [`${formatList(objects.map(objectText), 3, 2)} ${objects.length === 1 ? singular : plural}`];
}

const judged = (report: Report, objects: readonly ObjectName[]) =>
  objects.filter((object) => !isAccepted(report, object));

type Failure = Verdict | 'deadTraffic';

const failureOf = ({ verdict, hasDeadTrafficAtStart }: Outcome): Failure =>
  hasDeadTrafficAtStart ? 'deadTraffic' : verdict;

/** What can fail a run, each with its verb in the singular and the plural. */
const failures: [Failure, string, string][] = [
  ['down', 'goes down', 'go down'],
  ['stuck', 'gets stuck', 'get stuck'],
  ['neverSettles', 'never settles', 'never settle'],
  ['deadTraffic', 'drops requests without any disruption', 'drop requests without any disruption'],
  ['reduced', 'loses pods when the manifests are applied again', 'lose pods when the manifests are applied again'],
];

function failureText(report: Report): string {
  const failsAs = (failure: Failure, object: ObjectName) =>
    report.rows
      .map(({ cells }) => cells[keyOf(object)])
      .some((cell) => cell && failureOf(cell) === failure && failsRun(object, cell));
  const clauses = failures.flatMap(([failure, singular, plural]) => {
    const objects = judged(report, columnsOf(report)).filter((object) => failsAs(failure, object));
    return clause(objects, singular, plural);
  });
  return `Fails: ${clauses.join('; ')}.`;
}

function successText(report: Report): string {
  const services = judged(report, report.services);
  if (report.accepted) {
    if (judged(report, columnsOf(report)).length === 0) return 'no Service or workload is left to judge';
    if (services.length === 0) return 'no other modelled workload gets stuck, and no Service is left to judge';
    return 'apart from what is accepted, every modelled Service keeps a working endpoint, and no modelled workload gets stuck';
  }
  if (services.length === 0) return 'no modelled workload gets stuck, and there is no Service to judge';
  if (blockingObjects(report).length === 0) return 'every Service keeps a working endpoint, and nothing gets stuck';
  return 'every modelled Service keeps a working endpoint, and no modelled workload gets stuck';
}

function inconclusiveText(report: Report): string {
  const blocking = blockingObjects(report).map(({ object }) => objectText(object));
  const gap = `Inconclusive: ${formatList(blocking, 3, 2)} could not be modelled.`;
  return judged(report, columnsOf(report)).length === 0 ? gap : `${gap} Otherwise, ${successText(report)}.`;
}

function passText(report: Report): string {
  const headline = `${report.accepted ? 'Passes with exceptions' : 'Survives'}: ${successText(report)}.`;
  const downWorkloads = having('down', judged(report, report.workloads), report.rows);
  const isServiceDown = having('down', report.services, report.rows).length > 0;
  const ending = isServiceDown ? ', which alone is no failure.' : ', but no Service does.';
  return [headline, ...clause(downWorkloads, 'goes down', 'go down').map((text) => text + ending)].join(' ');
}

/** Names every accepted object, with what was overlooked for it. */
function acceptedText(report: Report, accepted: readonly ObjectName[]): string {
  const columns = new Set(columnsOf(report).map(keyOf));
  function note(object: ObjectName): string {
    if (!columns.has(keyOf(object))) return ' (not modelled)';
    if (having('neverSettles', [object], report.rows).length > 0) return ' (never settles)';
    if (having('stuck', [object], report.rows).length > 0) return ' (gets stuck)';
    if (having('down', [object], report.rows).length > 0) return ' (goes down)';
    return report.rows.some(({ cells }) => cells[keyOf(object)]?.hasDeadTrafficAtStart) ? ' (drops requests)' : '';
  }
  const names = accepted.map((object) => objectText(object) + note(object));
  return `Accepted, and so left out of this result: ${formatList(names, names.length)}.`;
}

const headlines = { fails: failureText, inconclusive: inconclusiveText, survives: passText, accepted: passText };

export function summaryText(report: Report): string {
  const sentences = [headlines[report.result](report)];
  if (report.accepted) sentences.push(acceptedText(report, report.accepted));
  const omitted = blockingObjects(report);
  if (omitted.length > 0 && report.result !== 'inconclusive') {
    const count = pluralize(omitted.length, report.accepted ? 'other object' : 'object');
    sentences.push(`This says nothing about ${count} that could not be modelled.`);
  }
  const starting = omitted.filter(({ reason }) => reason.type === 'stillStarting').map(({ object }) => object);
  sentences.push(...clause(starting, 'is', 'are').map((text) => `${text} still starting: wait and run again.`));
  return sentences.join(' ');
}

/** The result whose colour and icon the summary gets. A pass with exceptions must not look like "survives". */
export const summaryTone = ({ result }: Report) => (result === 'accepted' ? 'inconclusive' : result);

/** What was tried: the disruptions, nodes, seeds and the budget for pairs. */
export function coverageText({ rows, nodes, seeds, pairs, source }: Report): string {
  const singles = rows.filter(({ disruptions }) => disruptions.length === 1).length;
  const tried = `${pluralize(singles, 'disruption')} on ${pluralize(nodes.length, 'node')}`;
  const sentences = [
    `Tried ${tried}, with ${pluralize(seeds, 'seed')} for the likely placements of pods, and the worst that they allow.`,
  ];
  if (source === 'cluster') sentences.push('Seed 1 has the pods where they are now.');
  if (pairs) {
    sentences.push(`Tried ${pairs.tried} of ${pluralize(pairs.possible, 'pair')}, within a budget of ${pairs.budget}.`);
  }
  sentences.push('Each cell shows its worst result.');
  return sentences.join(' ');
}
