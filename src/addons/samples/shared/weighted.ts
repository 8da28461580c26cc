// Random choices that a URL describes, as in httpbin's /status/200:3,503:1 and fortio's ?status=503:25.

import { type Random, randomInt } from '../../../base/env/random.ts';

const resolution = 1e6;

/** With a `total`, the weights are shares of it, and the remainder picks nothing. */
export function pickWeighted(random: Random, list: string, total?: number): string | undefined {
  const choices = list.split(',').map((choice) => {
    const [value, weight] = choice.split(':');
    return { value, weight: weight === undefined ? (total ?? 1) : Number.parseFloat(weight) };
  });
  const totalWeight = total ?? choices.reduce((sum, { weight }) => sum + weight, 0);
  let point = (randomInt(random, resolution) / resolution) * totalWeight;
  for (const { value, weight } of choices) {
    if (point < weight) return value;
    point -= weight;
  }
  return undefined;
}
