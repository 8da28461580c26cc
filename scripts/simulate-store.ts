// Runs the etcd simulation over many seeds. Prints the first failing seed and exits with 1.
//
//   npm run simulate -- --store --seeds=N --from=S [--mode=faults|storm|duel|lease|cluster|members] [--verbose]
//
// The much slower `cluster` mode runs complete members behind HTTP, and `members` also changes their membership.

import { parseArgs } from 'node:util';
import { runCluster } from '../test/simulation/store-cluster.ts';
import { runStore } from '../test/simulation/store-run.ts';
import { wholeOption } from './lib/whole-option.ts';

const { values } = parseArgs({
  options: {
    store: { type: 'boolean' },
    seeds: { type: 'string', default: '1000' },
    from: { type: 'string', default: '1' },
    mode: { type: 'string', default: 'faults' },
    verbose: { type: 'boolean', default: false },
  },
  strict: false,
});
const seeds = wholeOption([`--seeds=${values.seeds}`], 'seeds', 1000);
const from = wholeOption([`--from=${values.from}`], 'from', 1, 0);
const modes = ['faults', 'storm', 'duel', 'lease', 'cluster', 'members'] as const;
const mode = modes.find((known) => known === values.mode) ?? 'faults';
const startTime = process.hrtime.bigint();
const total = { steps: 0, operations: 0, acknowledged: 0, events: 0, changes: 0 };

for (let seed = from; seed < from + seeds; seed++) {
  try {
    const report: Partial<typeof total> =
      mode === 'cluster' || mode === 'members' ? await runCluster(seed, mode === 'members') : runStore({ seed, mode });
    for (const key of Object.keys(total) as (keyof typeof total)[]) total[key] += report[key] ?? 0;
    if (values.verbose) console.log(JSON.stringify(report));
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    console.error(`FAILED: replay with npm run simulate -- --store --seeds=1 --from=${seed} --mode=${mode}`);
    process.exit(1);
  }
  const done = seed - from + 1;
  if (done % 1000 === 0) console.log(`${done} of ${seeds} seeds`);
}

const seconds = Number(process.hrtime.bigint() - startTime) / 1e9;
console.log(
  `${seeds} seeds from ${from} in ${seconds.toFixed(1)} s: ${total.steps} steps, ${total.operations} operations ` +
    `(${total.acknowledged} acknowledged), ${total.events} events${total.changes ? `, ${total.changes} membership changes` : ''}; no violation`,
);
