// npm run simulate: longer sweeps of the simulations than npm test makes.
//
//   npm run simulate -- --seeds=1000 --from=1             the whole control plane under faults
//   npm run simulate -- --loops --seeds=50000 --from=1    the controllers alone, behind a wire that fails
//   npm run simulate -- --store --seeds=100000 --from=1   the replicated store
//
// Prints each failing seed with its log; exits 1 if there was one.

import { messageOf } from '../src/base/lib/errors.ts';
import { runWorld } from '../test/simulation/cluster-world.ts';
import { runLoops } from '../test/simulation/loops/world.ts';
import { wholeOption } from './lib/whole-option.ts';

async function runCluster(seed: number): Promise<void> {
  const { final, expected, log } = await runWorld(seed, { faults: true });
  if (JSON.stringify(final) !== JSON.stringify(expected))
    throw new Error(`seed ${seed}: ended as ${JSON.stringify(final)}\n  ${log.join('\n  ')}`);
}

/** Resolves with the number of seeds that failed. */
async function sweep(run: (seed: number) => Promise<void>, reportInterval: number): Promise<number> {
  const from = wholeOption(process.argv, 'from', 1, 0);
  const seeds = wholeOption(process.argv, 'seeds', 200);
  let failures = 0;
  for (let seed = from; seed < from + seeds; seed++) {
    try {
      await run(seed);
    } catch (error) {
      failures++;
      console.log(messageOf(error));
    }
    if ((seed - from + 1) % reportInterval === 0)
      console.log(`${seed - from + 1} of ${seeds} seeds, ${failures} failed`);
  }
  console.log(`${seeds} seeds from ${from}: ${seeds - failures} passed, ${failures} failed`);
  return failures;
}

if (process.argv.includes('--store')) await import('./simulate-store.ts');
else {
  const failures = await (process.argv.includes('--loops') ? sweep(runLoops, 500) : sweep(runCluster, 20));
  process.exit(failures === 0 ? 0 : 1);
}
