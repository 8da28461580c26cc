// Fails when the recorded durations no longer fit. See "Budgets" in docs/contributing/testing.md.

import { globSync } from 'tinyglobby';
import { expect, test } from 'vitest';
import { sleep } from '../../src/base/env/clock.ts';
import { Simulation } from '../../src/base/env/simulated/simulation.ts';
import { coreFiles } from './core.ts';
import { costOf, readDurations } from './durations.ts';
import { schedule } from './schedule.ts';
import { budgets } from './shards.ts';
import type { Step } from './step.ts';
import { selectSteps } from './steps.ts';
import { fullTierFiles, testFiles } from './test-files.ts';

const durations = readDurations();
const [unit, full] = [testFiles('unit'), fullTierFiles()];
const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);

test('every test file belongs to one step', () => {
  const files = globSync('{src,workers,scripts,test,lessons}/**/*.{test,spec}.ts');
  expect([...unit, ...full].sort()).toEqual(files.sort());
});

test('the unit tests are within their budget', () => {
  const seconds = sum(unit.map((file) => durations.files[file] ?? 0));
  expect(seconds, 'rename the slowest files to *.slow.test.ts').toBeLessThanOrEqual(budgets.unit);
});

test('the core is within its budget', () => {
  expect(coreFiles.filter((file) => !full.includes(file))).toEqual([]);
  const seconds = costOf(durations, coreFiles) + (durations.steps['upgrade'] ?? Number.NaN);
  expect(seconds, 'remove files from scripts/test/core.ts').toBeLessThanOrEqual(budgets.core);
});

test('every file fits into a shard', () => {
  const tooLong = full.filter((file) => costOf(durations, [file]) > budgets.shard);
  expect(tooLong, 'split these files').toEqual([]);
});

/** A step without a record is assumed to take as long as the longest of its suite, or else 10 min. */
function secondsOf({ name, suite }: Step): number {
  const siblings = Object.entries(durations.steps).filter(([other]) => suite && other.startsWith(`${suite}-`));
  return durations.steps[name] ?? (siblings.length > 0 ? Math.max(...siblings.map(([, seconds]) => seconds)) : 600);
}

test.each([1, 2, 3, 4, 5])('the release sample of seed %i is within its budget', async (seed) => {
  const steps = await selectSteps(['release'], [], seed);
  const simulation = new Simulation();
  const start = simulation.now();
  const run = schedule(steps, 4, (step) => sleep(simulation, secondsOf(step) * 1000));
  await simulation.finish(run, Number.POSITIVE_INFINITY);
  const seconds = (simulation.now() - start) / 1000;
  expect(seconds, 'sample fewer steps in scripts/test/release-steps.ts').toBeLessThanOrEqual(budgets.release);
});
