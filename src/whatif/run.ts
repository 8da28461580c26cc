// Runs every experiment of a scenario on a pool of simulators, and builds the report.
// Invariant: results are stored by row and seed, so the report does not depend on the pool's size or speed.

import { abortable } from '../lib/async/abortable.ts';
import { cellsOf, resultOf } from './experiment/aggregate.ts';
import { planRows } from './experiment/plan.ts';
import type { Simulator } from './experiment/simulator.ts';
import type { SimulatorPool } from './host.ts';
import type { Outcome, Progress, Report, Row, RunOptions } from './report.ts';
import type { Scenario } from './scenario.ts';

export interface RunControls {
  /** Aborting rejects at once, with the signal's reason. Close the pool to end the experiments in progress. */
  signal?: AbortSignal | undefined;
  onProgress?: ((progress: Progress) => void) | undefined;
}

/** The rows that have not been started with one seed. */
interface SeedQueue {
  seed: number;
  rows: number[];
  simulators: number;
}

/** The caller closes the pool. */
export async function runWhatIf(
  scenario: Scenario,
  options: RunOptions & Pick<Report, 'accepted'>,
  pool: Pick<SimulatorPool, 'simulators'>,
  { signal, onProgress }: RunControls = {},
): Promise<Report> {
  signal?.throwIfAborted();
  const plan = planRows(scenario, options);
  const queues = Array.from(
    { length: options.seeds },
    (_, i): SeedQueue => ({ seed: i + 1, rows: [...plan.rows.keys()], simulators: 0 }),
  );
  const outcomes = plan.rows.map((): Record<string, Outcome>[] => []);
  const total = plan.rows.length * options.seeds;
  let done = 0;
  let hasEnded = false;

  /** A simulator stays with a seed until that is finished, because each new seed costs it a baseline. */
  async function work(simulator: Simulator): Promise<void> {
    await simulator.load(scenario);
    for (let queue = neediest(queues); queue && !hasEnded; queue = neediest(queues)) {
      queue.simulators++;
      for (let row = queue.rows.shift(); row !== undefined; row = queue.rows.shift()) {
        outcomes[row]![queue.seed - 1] = await simulator.experiment(queue.seed, plan.rows[row]!);
        if (hasEnded) return;
        onProgress?.({ done: ++done, total });
      }
    }
  }

  onProgress?.({ done, total });
  try {
    const all = Promise.all(pool.simulators.map(work));
    await (signal ? abortable(all, signal) : all);
  } finally {
    hasEnded = true;
  }

  const rows = plan.rows
    .map((disruptions, row): Row => ({ disruptions, cells: cellsOf(outcomes[row]!, scenario.source) }))
    .filter(({ disruptions, cells }) => disruptions.length > 0 || Object.keys(cells).length > 0);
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

/** The seed with the most rows left for each simulator, if one more joins it. */
function neediest(queues: readonly SeedQueue[]): SeedQueue | undefined {
  const share = ({ rows, simulators }: SeedQueue) => rows.length / (simulators + 1);
  const unfinished = queues.filter(({ rows }) => rows.length > 0);
  return unfinished.sort((a, b) => share(b) - share(a))[0];
}
