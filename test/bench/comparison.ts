// Compares two builds within one run. They take turns, so that both meet the same load.

import { median } from './median.ts';

/** Seconds, by what was measured. */
export type Figures = Record<string, number>;

/** Prints the medians of each build and, if there are two, the median of the rounds' ratios. */
export async function compareBuilds(builds: (() => Promise<Figures>)[], rounds: number): Promise<void> {
  const results: Figures[][] = [];
  for (let round = 1; round <= rounds; round++) {
    const figures: Figures[] = [];
    for (const measure of builds) figures.push(await measure());
    results.push(figures);
    const values = figures.map((each) => Object.values(each).map((seconds) => seconds.toFixed(1)));
    console.log(`round ${round}: ${values.map((each) => each.join(', ')).join('  against  ')}`);
  }
  console.log(`\nmedians of ${rounds} rounds`);
  for (const name of Object.keys(results[0]?.[0] ?? {})) {
    const samples = results.map((figures) => figures.map((each) => each[name] ?? Number.NaN));
    const medians = builds.map((_, build) => median(samples.map((sample) => sample[build] ?? Number.NaN)));
    const ratio = median(samples.map(([own = 0, other = Number.NaN]) => own / other));
    const columns = medians.map((seconds) => `${seconds.toFixed(1).padStart(6)} s`);
    if (builds.length > 1) columns.push(`${ratio.toFixed(2).padStart(6)}x`);
    console.log(`${columns.join(' ')}  ${name}`);
  }
}
