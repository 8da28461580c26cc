import { expect, test } from 'vitest';
import { Simulation } from '../../base/env/simulated/simulation.ts';
import { runStep } from './build-step.ts';

test('a step counts as running only until it ends', async () => {
  const packages = { buildSteps: 0, openMirror: async () => {} };
  const containers = {
    create: async () => ({ runtime: {} }),
    start: () => Promise.reject(new Error(`running steps: ${packages.buildSteps}`)),
    remove: async () => {},
  };
  const host = { env: new Simulation().env('node-1'), containers, packages };
  await expect(runStep(host as never, {} as never)).rejects.toThrow('running steps: 1');
  expect(packages.buildSteps).toBe(0);
});
