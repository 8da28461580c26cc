// Counterfactuals: each case finds a cause in a real experiment, follows its advice, and expects a better outcome.

import { describe, expect, it } from 'vitest';
import { compareOutcomes } from '../compare.ts';
import { createSimulator } from '../experiment/create-simulator.ts';
import type { Outcome } from '../report.ts';
import { type CauseCase, causeCases } from '../testing/cause-cases.ts';
import { scenarioOf } from '../testing/scenarios.ts';

async function outcomeOf({ objects, options, disruptions, column }: CauseCase): Promise<Outcome> {
  const simulator = createSimulator();
  await simulator.load(scenarioOf(objects, options));
  const outcomes = await simulator.experiment(1, disruptions);
  return outcomes[column.replace('/', '/default/')]!;
}

describe('findCauses', () => {
  it.each(causeCases)('$title', async (original) => {
    const before = await outcomeOf(original);
    expect(before.causes).toMatchObject(original.causes);
    if (!original.fixed) return;

    const after = await outcomeOf({ ...original, ...original.fixed });
    expect(compareOutcomes(before, after), JSON.stringify({ before, after })).toBeLessThan(0);
  });
});
