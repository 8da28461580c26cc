// Shared plugin helpers. Upstream: pkg/scheduler/framework/plugins/helper.

import type { Pod } from '../../api/generated/types.ts';
import type { NodeScores } from './types.ts';

/** A pod's priority, 0 if it has none. */
export function podPriority(pod: Pod): number {
  return pod.spec.priority ?? 0;
}

/** Scales scores so that the highest is 100, unless all are 0. `reverse` then subtracts each from 100. */
export function defaultNormalize(scores: NodeScores, reverse: boolean): void {
  const highest = highestOf(scores);
  for (let i = 0; i < scores.length; i++) {
    const scaled = highest <= 0 ? 0 : Math.floor(((scores[i] as number) * 100) / highest);
    scores[i] = reverse ? 100 - scaled : scaled;
  }
}

/** Math.max(...scores) could exceed the argument limit. */
export const highestOf = (scores: Iterable<number>): number => {
  let highest = Number.NEGATIVE_INFINITY;
  for (const score of scores) if (score > highest) highest = score;
  return highest;
};

export const lowestOf = (scores: Iterable<number>): number => {
  let lowest = Number.POSITIVE_INFINITY;
  for (const score of scores) if (score < lowest) lowest = score;
  return lowest;
};
