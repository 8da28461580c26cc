import { expect, it } from 'vitest';
import { createSimulator } from './experiment/create-simulator.ts';
import { defaultOptions } from './report.ts';
import { runWhatIf } from './run.ts';
import { deployment, scenarioOf, service } from './testing/scenarios.ts';

it('gives the same report with any number of simulators', async () => {
  const scenario = scenarioOf([deployment('web', { replicas: 2 }), service('web')], { nodes: 2 });
  const options = { ...defaultOptions, seeds: 2 };
  const withPool = (length: number) =>
    runWhatIf(scenario, options, { simulators: Array.from({ length }, createSimulator) });
  const report = await withPool(1);
  expect(report.rows.some(({ cells }) => cells['Service/default/web']?.packing)).toBe(true);
  expect(await withPool(3)).toEqual(report);
});
