// Orders a question's choices for a learner, grades an answer, and tallies a class's answers.

import { seededRandom, shuffled } from '../../base/env/random.ts';
import { fnvOffsetBasis, fnvPrime } from '../../base/lib/encoding/fnv.ts';
import type { Progress } from '../../cluster/learner/progress.ts';
import type { Answer } from '../../cluster/learner/work.ts';
import { answersTo, type QuestionKey } from './revisions.ts';

type Choices = readonly { right: boolean }[];

/** Progress from before format 4 may hold one choice for a question with several right ones. Any right one counts. */
export const isCorrect = (choices: Choices, answer: Answer): boolean =>
  typeof answer === 'number'
    ? choices[answer]?.right === true
    : choices.every(({ right }, index) => right === answer.includes(index));

/** A quiz shows a right answer from any of the merged records, or else the latest. A prediction cannot be corrected. */
export function shownAnswer(
  progress: Progress,
  key: QuestionKey,
  { kind, choices }: { kind: 'quiz' | 'predict'; choices: Choices },
): Answer | undefined {
  const all = answersTo(progress, key);
  if (kind === 'predict') return all[0];
  return all.find((answer) => isCorrect(choices, answer)) ?? all.at(-1);
}

/** The indexes of the choices, in an order that depends only on `seed`. "All of the above" and the like stay last. */
export function choiceOrder(texts: readonly string[], seed: string): number[] {
  const hash = [...seed].reduce((sum, letter) => Math.imul(sum ^ letter.charCodeAt(0), fnvPrime), fnvOffsetBasis);
  const isLast = (index: number) => /\bof the above\b/i.test(texts[index] ?? '');
  const all = [...texts.keys()];
  const others = all.filter((index) => !isLast(index));
  return [...shuffled(seededRandom(hash), others), ...all.filter(isLast)];
}

/** How many of the answers are correct, and the wrong choices that were taken most often. */
export function tally(choices: Choices, answers: readonly Answer[]) {
  const counts = choices.map(({ right }, index) =>
    right ? 0 : answers.filter((answer) => [answer].flat().includes(index)).length,
  );
  const count = Math.max(...counts);
  return {
    correct: answers.filter((answer) => isCorrect(choices, answer)).length,
    popular: { count, indexes: count > 0 ? [...counts.keys()].filter((index) => counts[index] === count) : [] },
  };
}
