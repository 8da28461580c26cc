import { expect, test } from 'vitest';
import { Simulation } from '../../base/env/simulated/simulation.ts';
import { batchOutput, maxLines } from './output.ts';

test('a flood of output becomes its first line and a batch of its last ones, shortened', async () => {
  const simulation = new Simulation({ seed: 1 });
  const batches: string[][] = [];
  const { print } = batchOutput(simulation.env('mine.ts').clock, (lines) => batches.push(lines));
  for (let i = 0; i < 5000; i++) print(`line ${i}`);
  print(`last\n${'a'.repeat(1e6)}`);
  await simulation.run(1000);
  expect(batches.map((lines) => lines.length)).toEqual([1, maxLines]);
  expect(batches[1]?.slice(-3)).toEqual(['line 4999', 'last', `${'a'.repeat(10_000)}…`]);
});
