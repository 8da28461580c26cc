// Generated Compose projects, loaded by our `config` and by the real one. COMPOSE_SEEDS=1-2000 runs a range of seeds,
// COMPOSE_SEEDS=7 one. The release tier draws new ones.

import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/base/env/random.ts';
import { firstNewSeed } from '../../../src/base/lib/testing/new-seeds.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { judge, type Verdict } from './comparison.ts';
import { type GeneratedProject, generateProject } from './generator/project.ts';
import { compose, runBoth } from './run-both.ts';

const drawnCount = 300;
const drawn = firstNewSeed(drawnCount);
const range = process.env['COMPOSE_SEEDS'] ?? (drawn ? `${drawn}-${drawn + drawnCount - 1}` : '1-100');
const [first = 1, last = first] = range.split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** Below this, chance could decide the shares. */
const minSampleSize = 100;

function describeProject({ files, line, variables }: GeneratedProject): string {
  const listings = Object.entries(files).map(([name, bytes]) => `==> ${name}\n${new TextDecoder().decode(bytes)}`);
  return [...listings, `${JSON.stringify(variables)} docker compose ${line}`].join('\n');
}

skipIf(compose.missing).describe('generated projects load as in real Compose', { timeout: 60_000 }, () => {
  const outcomes: Verdict['outcome'][] = [];

  test.each(seeds)('seed %i', async (seed) => {
    const project = generateProject(seededRandom(seed));
    const { outcome, violations } = judge(project, await runBoth(project.files, project.line, project.variables));
    outcomes.push(outcome);
    expect(violations, describeProject(project)).toEqual([]);
  });

  if (seeds.length >= minSampleSize) {
    test('both programs accept most projects', () => {
      const counts: Record<string, number> = {};
      for (const outcome of outcomes) counts[outcome] = (counts[outcome] ?? 0) + 1;
      console.log(`Seeds ${range}:`, counts);
      const compared = outcomes.filter((outcome) => !outcome.includes('refuse'));
      expect(compared.length).toBeGreaterThan(0.55 * seeds.length);
    });
  }
});
