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
  const listed: ListedResult[] = [];
  for (const [id, stored] of storedResults()) {
    const result = readResult(stored);
    if (!result) continue;
    const paper = parsePaperId(result.paper);
    if (paper) listed.push({ id, paper, result });
  }
  return listed.sort((a, b) => b.result.ended - a.result.ended);
}

/** Loads a result by ID. "EXAM.TASK" also names a practice task's latest result. */
export function loadResult(name: string): ExamResult | undefined {
  const all = listResults();
  const byId = all.find(({ id }) => id === name);
  if (byId) return byId.result;
  return all.find(({ paper }) => `${paper.exam}.${paper.selection}` === name)?.result;
}

/** The results of a sitting and of its copies in other sandboxes. `ended` is 0 for a practice task. */
export const resultsOfSitting = (
  paper: string,
  { began, ended }: Pick<ExamResult, 'began' | 'ended'>,
): ListedResult[] =>
  listResults().filter(
    ({ result }) => result.paper === paper && result.began === began && (!ended || result.ended === ended),
  );
