// Divides the full tier so that a run of CI has a fixed cost: the core, recently changed files and one shard.

import { costOf, type Durations } from './durations.ts';
import { shuffled } from './sample.ts';

/**
 * In recorded seconds. CI runs two steps at a time, and the unit tests on two workers, so it takes about half the sum
 * of the core, the changed files, a shard and half of `unit`, plus the build and the static checks.
 */
export const budgets = { unit: 800, core: 1320, changed: 180, shard: 360, release: 155 * 60 };

/**
 * Splits `files` into shards of similar cost, by default into as few as the budget allows. Each is a range of one fixed
 * order that mixes the kinds of test, so a new file or duration moves only the files near a boundary.
 */
export function splitIntoShards(files: string[], durations: Durations, count?: number): string[][] {
  const total = costOf(durations, files);
  const length = count ?? Math.max(1, Math.ceil(total / budgets.shard));
  const shards = Array.from({ length }, (): string[] => []);
  let elapsed = 0;
  for (const file of shuffled(files, 0)) {
    const cost = costOf(durations, [file]);
    const middle = (elapsed + cost / 2) / (total || 1);
    (shards[Math.min(length - 1, Math.floor(middle * length))] as string[]).push(file);
    elapsed += cost;
  }
  return shards;
}

/** The files that fit into `budget` when they are taken in order. */
export function takeWithin(budget: number, files: string[], durations: Durations): string[] {
  const taken: string[] = [];
  for (const file of files) if (costOf(durations, [...taken, file]) <= budget) taken.push(file);
  return taken;
}
