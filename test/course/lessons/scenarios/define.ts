// Runs every lesson with one seed, on copies of a bootstrapped cluster. `npm run lessons:check` uses many seeds.
// The lessons are spread over several test files, so that shards can divide them.

import { describe, expect } from 'vitest';
import { lessonFolders, loadFolder } from '../../../../scripts/lib/lesson-folders.ts';
import { shard } from '../../../../scripts/lib/shard.ts';
import { releaseOnly, skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { simulateScenario } from '../../../../src/lessons/testing/simulated.ts';
import { planScenarios } from '../../../../src/lessons/verify/scenarios.ts';
import { watchPulls } from './pulled-images.ts';

/** Defines the tests of every sixth lesson, starting with the `first` (1 to 6). */
export async function defineScenarios(first: number): Promise<void> {
  for (const id of shard(lessonFolders(), `${first}/6`)) {
    const loaded = await loadFolder(id);
    const { scenarios } = planScenarios(loaded.lesson, loaded.checks);
    if (scenarios.length === 0) continue;
    describe(id, { timeout: 600_000 }, () => {
      for (const scenario of scenarios) {
        const index = scenarios.filter(({ kind }) => kind === scenario.kind).indexOf(scenario);
        // Any "show me" scenario runs the solution of every step.
        const inFullTier = index === 0 && scenario.kind !== 'solution';
        skipIf(!inFullTier && releaseOnly).test(`${scenario.kind} ${index + 1}`, async () => {
          const pulls = watchPulls(loaded.lesson);
          await simulateScenario(loaded, scenario, 7, true, pulls.observe);
          // Other ways and mistakes may use any image.
          if (scenario.kind === 'solution' || scenario.kind === 'show me')
            expect(await pulls.unforeseen(), 'not saved for offline use: see src/lessons/offline/needs.ts').toEqual([]);
        });
      }
    });
  }
}
