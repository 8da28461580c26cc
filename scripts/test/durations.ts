// The recorded durations of test files and steps, from which shards and budgets are computed.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unexpectedSkips } from './report.ts';
import { isReleaseStep, type Step } from './step.ts';
import type { Result } from './summary.ts';

/** In seconds. */
export interface Durations {
  /** By path, in the quick and full tiers. */
  files: Record<string, number>;
  /** By name, for release steps and for those that run no test files. */
  steps: Record<string, number>;
}

const path = join(import.meta.dirname, 'durations.json');

export const readDurations = (): Durations => JSON.parse(readFileSync(path, 'utf8'));

export const writeDurations = (durations: Durations): void =>
  writeFileSync(path, `${JSON.stringify(durations, null, 2)}\n`);

/** Assumed for a file that has no record yet. Few files take longer. */
const unrecordedSeconds = 60;

export const costOf = ({ files }: Durations, paths: Iterable<string>): number =>
  [...paths].reduce((total, file) => total + (files[file] ?? unrecordedSeconds), 0);

/** Takes over the durations of the steps that passed whole, and drops the files and steps that no longer exist. */
export function updateDurations(old: Durations, results: Result[], steps: Step[], files: string[]): Durations {
  const next = structuredClone(old);
  for (const { name, status, seconds, counts, durations } of results) {
    const step = steps.find((each) => each.name === name);
    if (status !== 'ok' || !step || unexpectedSkips(counts, isReleaseStep(step)).length > 0) continue;
    // `smoke` runs only a part of its file
    if (durations && !isReleaseStep(step) && !step.coveredBy) Object.assign(next.files, durations);
    else next.steps[name] = seconds;
  }
  const keep = (record: Record<string, number>, keys: string[]) =>
    Object.fromEntries(
      keys.toSorted().flatMap((key) => (record[key] === undefined ? [] : [[key, Number(record[key].toFixed(1))]])),
    );
  const names = steps.map(({ name }) => name);
  return { files: keep(next.files, files), steps: keep(next.steps, names) };
}
