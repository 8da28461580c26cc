// Merges two records of a lesson. Clocks differ between computers, so none of these rules depends on time.
//
// 1. Merging a record again, or a record with itself, changes nothing.
// 2. No pass is removed, none changes whether "Show me" solved it, and a finished lesson stays finished.
// 3. The learner's own first answer to a question never changes.
// 4. No answer is lost, so a correction arrives. Only the lesson knows which one is right: see `shownAnswer`.
// 5. The passes, the set of answers and the required tasks do not depend on the order or grouping of merges.

import { deepEqual } from '../../../lib/deep-equal.ts';
import type { Answer, Progress } from './progress-record.ts';

type Answers = Pick<Progress, 'answers' | 'firstAnswers' | 'otherAnswers'>;

const entry = <T>(map: Record<string, T>, key: string) => (Object.hasOwn(map, key) ? map[key] : undefined);

/** Every answer that a record has to a question, beginning with the first. */
export const allAnswers = ({ answers, firstAnswers, otherAnswers }: Answers, question: string): Answer[] =>
  [entry(firstAnswers, question), entry(answers, question), ...(entry(otherAnswers, question) ?? [])].filter(
    (answer) => answer !== undefined,
  );

function combineAnswers(own: Answers, other: Answers): Answers {
  const merged = structuredClone({
    answers: own.answers,
    firstAnswers: own.firstAnswers,
    otherAnswers: own.otherAnswers,
  });
  for (const [question, latest] of Object.entries(other.answers)) {
    const ownLatest = entry(own.answers, question);
    const first = entry(other.firstAnswers, question);
    // The other record continues this one if it has retried the only answer here.
    const otherContinues = deepEqual(first, ownLatest) && !Object.hasOwn(own.firstAnswers, question);
    if (ownLatest === undefined || otherContinues) {
      merged.answers[question] = latest;
      if (first !== undefined) merged.firstAnswers[question] = first;
    }
    for (const answer of allAnswers(other, question))
      if (!allAnswers(merged, question).some((known) => deepEqual(known, answer)))
        merged.otherAnswers[question] = [...(entry(merged.otherAnswers, question) ?? []), answer];
  }
  return merged;
}

/** Adds `other` to `own`. The step, sandbox and times are those of the one with more passed tasks. */
export function combineProgress(own: Progress, other: Progress): Progress {
  const added = other.passed.filter((task) => !own.passed.includes(task));
  const isNew = !own.started && own.passed.length === 0;
  const addedTexts = Object.entries(other.submitted).filter(([task]) => added.includes(task));
  // A record has no revision until its first pass.
  const revisions = [own, other].filter(({ passed }) => passed.length > 0).map(({ revision }) => revision);
  const isOtherAhead = isNew || other.passed.length > own.passed.length;
  return {
    ...(isOtherAhead ? other : own),
    ...combineAnswers(own, other),
    started: own.started || other.started,
    revision: revisions.length > 0 ? Math.min(...revisions) : own.revision,
    passed: [...own.passed, ...added],
    helped: [...new Set([...own.helped, ...other.helped.filter((task) => added.includes(task))])],
    submitted: { ...other.submitted, ...own.submitted, ...Object.fromEntries(addedTexts) },
    tries: { ...other.tries, ...own.tries },
  };
}
