// The record of work as a progress file and the class board have it.

import { count, fieldsOf, isCount, textSet } from './fields.ts';
import { type Answer, mergeWork, noWork, type Timed, type Work } from './work.ts';

/** A lesson's entry in a progress file. It has only the first answer to each question. */
export interface WorkReport extends Omit<Work, 'answers'> {
  answers: Record<string, Answer>;
  /** When each question was first answered. */
  answered: Record<string, number>;
}

export function reportOf({ passed, helped, began, ended, revision, answers }: Work): WorkReport {
  const firsts = Object.entries(answers).flatMap(([question, [first]]) => (first ? [{ question, ...first }] : []));
  return {
    passed,
    helped,
    began,
    ended,
    revision,
    answers: Object.fromEntries(firsts.map(({ question, value }) => [question, value])),
    answered: Object.fromEntries(firsts.map(({ question, time }) => [question, time])),
  };
}

export const isAnswer = (value: unknown): value is Answer => [value].flat().every(isCount);

/** Reads only the well-typed values of an untrusted report. An answer without a time dates from the lesson's start. */
export function readReport(report: unknown): Work {
  const { passed, helped, began, ended, revision, answers, answered } = fieldsOf(report);
  const timeOf = (question: string) => count(fieldsOf(answered)[question] ?? began);
  const firsts = Object.entries(fieldsOf(answers)).flatMap(([question, value]) =>
    isAnswer(value) ? [[question, [{ value, time: timeOf(question) }]] as [string, Timed<Answer>[]]] : [],
  );
  return mergeWork(noWork, {
    passed: textSet(passed),
    helped: textSet(helped),
    revision: count(revision) || 1,
    began: count(began),
    ended: count(ended),
    answers: Object.fromEntries(firsts),
  });
}
