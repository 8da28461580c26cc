// Adds the exam results of a backup or an earlier format.
//
// Invariant: adding a result never replaces a different one. An ID only names a result in URLs, so it is kept
// across browsers; a sitting finds its result by its paper and times.

import { isObject } from '../../../base/lib/is-object.ts';
import { unusedId } from './exam-results.ts';
import { type Change, type LearnerDatabase, put } from './records.ts';

const resultId = /^[\w.~-]{1,200}$/;

/** By ID. */
export type ExamResults = Record<string, object>;

/** Accepts later formats too, so that they survive a backup. */
export function readExamResults(stored: unknown): ExamResults {
  const isResult = (entry: [string, unknown]): entry is [string, object] =>
    resultId.test(entry[0]) && isObject(entry[1]) && typeof entry[1]['paper'] === 'string';
  return Object.fromEntries(Object.entries(isObject(stored) ? stored : {}).filter(isResult));
}

/** As JSON. This identifies a result, and is all that earlier releases stored of it when storage was nearly full. */
const withoutTexts = (result: object): string =>
  JSON.stringify(result, (key, value) => (key === 'text' || key === 'solution' ? '' : value));

/** One change for each result that is new, or that has the texts which the learner's copy lacks. */
export function addingResults(database: LearnerDatabase, offered: ExamResults): Change[] {
  const own = new Map(database.entries('examResults'));
  const ids = new Map([...own].map(([id, result]) => [withoutTexts(result), id]));
  const changes: Change[] = [];
  for (const [wanted, result] of Object.entries(offered)) {
    const short = withoutTexts(result);
    const id = ids.get(short) ?? unusedId(wanted, (each) => own.has(each));
    const addsTexts = JSON.stringify(result) !== short && JSON.stringify(own.get(id)) === short;
    if (own.has(id) && !addsTexts) continue;
    own.set(id, result);
    ids.set(short, id);
    changes.push(put('examResults', id, result));
  }
  return changes;
}
