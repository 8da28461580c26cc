// Looks up the learner's exam results, which all sandboxes share.

import { examResults } from '../../../cluster/storage/index.ts';
import { isPractice, type PaperId, parsePaperId } from '../../../lessons/exams/paper-id.ts';
import { type ExamResult, readResult, scoreOf } from '../../../lessons/exams/result.ts';
import type { ExamScore } from '../../../lessons/progress/progress-file.ts';

export interface ListedResult {
  id: string;
  paper: PaperId;
  result: ExamResult;
}

/** Newest first. */
export function listResults(): ListedResult[] {
  const listed: ListedResult[] = [];
  for (const [id, stored] of examResults.all()) {
    const result = readResult(stored);
    if (!result) continue;
    const paper = parsePaperId(result.paper);
    if (paper) listed.push({ id, paper, result });
  }
  return listed.sort((a, b) => b.result.ended - a.result.ended);
}

/** What a progress file holds of the learner's papers, newest first. */
export const paperScores = (): ExamScore[] =>
  listResults()
    .filter(({ paper }) => !isPractice(paper))
    .map(({ result: { paper, tasks, extraTime } }) => ({
      paper,
      score: scoreOf(tasks),
      ...(extraTime && { extraTime }),
    }));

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
