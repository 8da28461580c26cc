// Orders a question's choices for a learner, grades an answer, and tallies a class's answers.

import type { Answer } from '../../cluster/storage/learner/progress-record.ts';
import { seededRandom, shuffled } from '../../env/random.ts';

type Choices = readonly { right: boolean }[];

/** A single choice answers a question with several right ones only in progress from before format 4. */
export const isCorrect = (choices: Choices, answer: Answer): boolean =>
  typeof answer === 'number'
    ? choices[answer]?.right === true
    : choices.every(({ right }, index) => right === answer.includes(index));

/** The indexes of the choices, in an order that depends only on `seed`. "All of the above" and the like stay last. */
export function choiceOrder(texts: readonly string[], seed: string): number[] {
  const hash = [...seed].reduce((sum, letter) => Math.imul(sum ^ letter.charCodeAt(0), 0x01000193), 0x811c9dc5);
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
