// npm run bench -- explore: the time of one run, over all single faults of each example controller. Printed, never
// asserted. The ratio compares it with the library's `startCluster` in virtual time, which a test would otherwise use.

import { startCluster } from '../../src/cli/bridge/library/index.ts';
import { createProgramExplorer } from '../../src/experiments/explore/simulation/create-explorer.ts';
import { type CaseName, caseNames, caseScenario } from '../../src/experiments/explore/testing/cases.ts';

const warmUpStarts = 3;
const starts = 5;

async function meanMs(count: number, work: (index: number) => Promise<unknown>): Promise<number> {
  const start = performance.now();
  for (let i = 0; i < count; i++) await work(i);
  return (performance.now() - start) / count;
}

async function measure(name: CaseName): Promise<{ runs: number; ms: number }> {
  const explorer = createProgramExplorer();
  const { points } = (await explorer.load(caseScenario(name, 'corrected'))).outcome;
  return { runs: points.length, ms: await meanMs(points.length, (i) => explorer.run([points[i]!.id])) };
}

const startAndStop = async () => (await startCluster({ time: 'virtual', nodes: 1 })).stop();
await meanMs(warmUpStarts, startAndStop);
const startMs = await meanMs(starts, startAndStop);
console.log(`starting and stopping an empty cluster: ${startMs.toFixed(0)} ms`);

await measure('old-deletion');
for (const name of caseNames) {
  const { runs, ms } = await measure(name);
  console.log(`${name}: ${runs} runs, ${ms.toFixed(0)} ms each, ${(ms / startMs).toFixed(2)} of that start`);
}
