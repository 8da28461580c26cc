// Reruns a class's submissions, all with the same seeds, and formats the results.

import { type Random, randomInt } from '../../base/env/random.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Failure, Runner, StageInfo } from '../../experiments/assignments/protocol.ts';
import { formatCsv, withVersion } from '../progress/csv.ts';
import type { Entry, StageGrade } from './entries.ts';
import { failureTitle, lineOf, maxSeed, printable, roundScore, type Score } from './outcome.ts';

const maxMessageLength = 600;
/** Far above the seeds of the default runs. */
const minSeed = 1_000_000;

/** Stays `minSeed` below `maxSeed`, which leaves room for the seeds that follow the first. */
export const randomFirstSeed = (random: Random): number => minSeed + randomInt(random, maxSeed - 2 * minSeed);

interface Options {
  runner: Runner;
  /** A stage of N seeds runs this seed and the N - 1 after it. */
  firstSeed: number;
  /** Default: all. */
  stages?: readonly string[];
  signal?: AbortSignal;
  onProgress?(stage: StageInfo, seedsDone: number): void;
}

function failureText(failure: Failure): string {
  const line = lineOf(failure);
  const where = line ? `line ${line}, seed ${failure.seed}` : `seed ${failure.seed}`;
  return `${failureTitle(failure)} (${where}): ${failure.message}`;
}

/** A stage that crashes or hangs the runner has failed. Rejects if aborted, or if the runner cannot start. */
export async function grade({ assignment, source }: Entry, options: Options): Promise<StageGrade[]> {
  const { runner, firstSeed, stages, signal, onProgress } = options;
  const grades: StageGrade[] = [];
  for (const info of await runner.stages(assignment)) {
    const stage = info.id;
    if (stages && !stages.includes(stage)) continue;
    const seeds = Array.from({ length: info.seeds }, (_, index) => firstSeed + index);
    const add = (failure: string, scores: Score[] = []) =>
      grades.push({ stage, failure: printable(failure.slice(0, maxMessageLength)), scores });
    signal?.throwIfAborted();
    onProgress?.(info, 0);
    try {
      const { failure, scores } = await runner.test({ assignment, stage, source }, seeds, (done) =>
        onProgress?.(info, done),
      );
      add(failure ? failureText(failure) : '', scores);
    } catch (error) {
      signal?.throwIfAborted();
      add(`Not completed: ${messageOf(error)}`);
    }
  }
  return grades;
}

export const stagesPassed = (grades: readonly StageGrade[]): number => grades.filter(({ failure }) => !failure).length;

/** A row for each entry, with a column for each stage and each score. */
export function gradesCsv(entries: readonly Entry[], firstSeed: number): string {
  const rows = entries.map(({ name, studentId, file, assignment, problem, grades }) => {
    const cells = new Map<string, string | number>([
      ['Name', name],
      ['Student ID', studentId],
      ['File', file],
      ['Assignment', assignment],
      ['First seed', firstSeed],
      ['Stages passed', grades ? stagesPassed(grades) : ''],
      ['Stages', grades?.length ?? ''],
      ['Problem', problem || (grades ? '' : 'Not tested.')],
    ]);
    for (const { stage, failure, scores } of grades ?? []) {
      cells.set(`${assignment}/${stage}`, failure || 'passed');
      for (const score of scores)
        cells.set(`${assignment}/${stage}: ${score.name} (${score.unit})`, roundScore(score.value));
    }
    return cells;
  });
  const head = [...new Set(rows.flatMap((cells) => [...cells.keys()]))];
  const body = rows.map((cells) => head.map((column) => cells.get(column) ?? ''));
  return formatCsv(withVersion([head, ...body]));
}
