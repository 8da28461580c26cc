// Runs every experiment of a scenario, and builds the report.

import { advise } from './advice/advise.ts';
import { resultOf, rowsOf } from './experiment/aggregate.ts';
import { planRows, trialsOf } from './experiment/plan.ts';
import { type RunControls, runTrials } from './experiment/trials.ts';
import type { SimulatorPool } from './host.ts';
import type { Report, RunOptions } from './report.ts';
import type { Scenario } from './scenario.ts';

/** The caller closes the pool. */
export async function runWhatIf(
  scenario: Scenario,
  options: RunOptions & Pick<Report, 'accepted'>,
  pool: Pick<SimulatorPool, 'simulators'>,
  controls: RunControls = {},
): Promise<Report> {
  const plan = planRows(scenario, options);
  const results = await runTrials(scenario, trialsOf(scenario, plan.rows, options.seeds), pool, controls);
  const rows = rowsOf(results, { source: scenario.source, seeds: options.seeds });
  const { accepted = [] } = options;
  return {
    result: resultOf({ ...scenario, rows, accepted }),
    ...(accepted.length > 0 && { accepted }),
    source: scenario.source,
    nodes: scenario.nodes.map(({ name }) => name),
    seeds: options.seeds,
    ...(plan.pairs && { pairs: plan.pairs }),
    services: scenario.services,
    workloads: scenario.workloads,
    rows,
    notModelled: scenario.notModelled,
    assumptions: scenario.assumptions,
  };
}

/** Like `runWhatIf`. If the application fails, it calls `onFailure`, and then tests edits that might help. */
export async function runWithAdvice(
  scenario: Scenario,
  options: RunOptions & Pick<Report, 'accepted'>,
  pool: Pick<SimulatorPool, 'simulators'>,
  controls: RunControls & { onFailure?: ((report: Report) => void) | undefined } = {},
): Promise<Report> {
  const report = await runWhatIf(scenario, options, pool, controls);
  if (report.result !== 'fails') return report;
  controls.onFailure?.(report);
  return { ...report, advice: await advise(scenario, report, pool, controls) };
}
