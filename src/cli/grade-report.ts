// The output formats and exit codes of `drydock grade`, as documented in docs/reference/cli.md.

import { formatTable } from '../base/command/tabwriter.ts';
import { version } from '../base/lib/version.ts';
import type { Entry } from '../lessons/assignment-grading/entries.ts';
import { gradesCsv, stagesPassed } from '../lessons/assignment-grading/grading.ts';
import { formatScores } from '../lessons/assignment-grading/outcome.ts';

const hasPassed = ({ grades }: Entry) => grades?.every(({ failure }) => !failure) ?? false;

function detailsOf({ problem, grades = [] }: Entry): string[] {
  if (problem) return [problem];
  return grades
    .filter(({ failure, scores }) => failure || scores.length > 0)
    .map(({ stage, failure, scores }) => `${stage}: ${failure || formatScores(scores)}`);
}

function table(entries: readonly Entry[], firstSeed: number): string {
  const [head, ...rows] = formatTable([
    ['STAGES', 'ASSIGNMENT', 'FILE', 'NAME'],
    ...entries.map(({ grades, assignment, file, name }) => [
      grades ? `${stagesPassed(grades)}/${grades.length}` : 'error',
      assignment || '-',
      file,
      name || '-',
    ]),
  ]).split('\n');
  const body = entries.flatMap((entry, index) => [rows[index], ...detailsOf(entry).map((line) => `    ${line}`)]);
  const summary = `${entries.filter(hasPassed).length} of ${entries.length} passed.`;
  return [head, ...body, '', `${summary} First seed ${firstSeed}, Drydock ${version}.`, ''].join('\n');
}

function json(entries: readonly Entry[], firstSeed: number): string {
  const results = entries.map((entry) => {
    const { file, name, studentId, assignment, problem, grades = [] } = entry;
    const stages = grades.map(({ stage, failure, scores }) => ({ stage, passed: !failure, failure, scores }));
    return { file, name, studentId, assignment, passed: hasPassed(entry), problem, stages };
  });
  return `${JSON.stringify({ version, firstSeed, results }, null, 2)}\n`;
}

export const formats = new Map([
  ['table', table],
  ['csv', gradesCsv],
  ['json', json],
]);

/** 1 is left for errors of the command, because Node also exits with it after a crash. */
const exitCodes = { passed: 0, stageFailed: 2, notGraded: 3 };

export function exitCodeOf(entries: readonly Entry[]): number {
  if (entries.some(({ problem }) => problem)) return exitCodes.notGraded;
  return entries.every(hasPassed) ? exitCodes.passed : exitCodes.stageFailed;
}
