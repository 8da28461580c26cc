// Looks up the learner's exam results, which all sandboxes share.

import { storedResults } from '../../../cluster/storage/learner/exam-results.ts';
import { type PaperId, parsePaperId } from '../../../lessons/exams/paper-id.ts';
import { type ExamResult, readResult } from '../../../lessons/exams/result.ts';

export interface ListedResult {
  id: string;
  paper: PaperId;
  result: ExamResult;
}

/** Newest first. */
export function listResults(): ListedResult[] {
  return storedResults()
    .flatMap(([id, stored]) => {
      const result = readResult(stored);
      const paper = result && parsePaperId(result.paper);
      return paper ? [{ id, paper, result }] : [];
    })
    .sort((a, b) => b.result.ended - a.result.ended);
}

/** By ID. "EXAM.TASK" also names a practice task's latest result. */
export function loadResult(name: string): ExamResult | undefined {
  const all = listResults();
  return (all.find(({ id }) => id === name) ?? all.find(({ paper }) => `${paper.exam}.${paper.selection}` === name))
    ?.result;
}

/** The results of a sitting and of its copies in other sandboxes. `ended` is 0 for a practice task. */
export const resultsOfSitting = (
  paper: string,
  { began, ended }: Pick<ExamResult, 'began' | 'ended'>,
): ListedResult[] =>
  listResults().filter(
    ({ result }) => result.paper === paper && result.began === began && (!ended || result.ended === ended),
  );
