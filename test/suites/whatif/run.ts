// Checks `whatif` against real disruptions of Linux nodes. A verdict must agree, and a duration be within 25% or 5 s.
//
//   node test/suites/whatif/run.ts                                  all twenty cells, in about 40 minutes
//   node test/suites/whatif/run.ts drain rollout                    only these kinds of disruption
//   node test/suites/whatif/run.ts --predictions [APPLICATION...]   scores predictions.ts instead; a wrong one is no failure

import { parseArgs } from 'node:util';
import { Tally } from '../../../scripts/lib/tally.ts';
import { agrees, type Comparison, formatTable } from './compare.ts';
import { startWith } from './deploy.ts';
import { chooseTarget } from './disrupt.ts';
import { type Column, disruptionKinds } from './outcome.ts';
import { perform } from './perform.ts';
import { type Application, predictions } from './predictions.ts';
import { currentOutcome, runWhatIf, worstOutcome } from './report.ts';
import { type Trial, trials } from './trials.ts';

async function compareWithCluster(trial: Trial): Promise<Comparison[]> {
  const { kind, cells } = trial;
  console.log(`Trying ${kind} for ${trial.seconds} s`);
  const cluster = await startWith(cells);
  try {
    const report = await runWhatIf(cluster);
    // A busy computer lengthens these, and with them every duration that whatif reports.
    for (const { name, timing } of report.workloads)
      console.log(`${name}: whatif observed ${timing.launchMs} ms to launch and ${timing.startupMs} ms to start`);
    const targets = await Promise.all(cells.map((cell) => chooseTarget(cluster, trial, cell)));
    const measured = await perform(cluster, trial, targets);
    return measured.map(({ column, outcome }) => ({
      kind,
      column,
      expected: outcome,
      reported: currentOutcome(report, kind, column),
    }));
  } finally {
    await cluster.stop();
  }
}

async function compareWithPrediction(application: Application): Promise<Comparison[]> {
  const { sound, columns } = predictions[application];
  const cluster = await startWith([{ application }]);
  const report = await runWhatIf(cluster).finally(cluster.stop);
  console.log(`${application} (${sound ? 'sound' : 'weak'}): ${report.result}`);
  return Object.entries(columns).flatMap(([key, row]) => {
    const column = key as Column;
    return disruptionKinds.map((kind) => ({
      kind,
      column,
      expected: row[kind],
      reported: worstOutcome(report, kind, column),
    }));
  });
}

const { values, positionals } = parseArgs({ options: { predictions: { type: 'boolean' } }, allowPositionals: true });
const applications = Object.keys(predictions) as Application[];
const names: readonly string[] = values.predictions ? applications : disruptionKinds;
const unknown = positionals.find((name) => !names.includes(name));
if (unknown !== undefined) {
  console.error(`unknown name "${unknown}"; the names are ${names.join(', ')}`);
  process.exit(2);
}
const isSelected = (name: string) => positionals.length === 0 || positionals.includes(name);
const comparisons: Comparison[] = [];

if (values.predictions) {
  for (const name of applications.filter(isSelected)) comparisons.push(...(await compareWithPrediction(name)));
  console.log(formatTable(comparisons, 'Predicted'));
  process.exit();
}

for (const trial of trials.filter(({ kind }) => isSelected(kind)))
  comparisons.push(...(await compareWithCluster(trial)));
console.log(formatTable(comparisons, 'Measured'));
const tally = new Tally();
for (const each of comparisons) tally.record(agrees(each), `${each.kind}: ${each.column}`);
process.exit(tally.finish());
