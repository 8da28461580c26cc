// Runs experiments on a pool of simulators.
// Invariant: results are stored in the order of the trials, so they do not depend on the pool's size or speed.

import { abortable } from '../../../base/lib/async/abortable.ts';
import type { SimulatorPool } from '../host.ts';
import type { Disruption, Outcome, Progress, Variant } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import type { Simulator } from './simulator.ts';

/** One simulation: a row's disruptions, from one starting state. */
export interface Trial {
  variant: Variant;
  disruptions: Disruption[];
}

export interface TrialResult extends Trial {
  /** By `keyOf` the Service or workload. It has every column. */
  outcomes: Record<string, Outcome>;
}

export interface RunControls {
  /** Aborting rejects at once, with the signal's reason. Close the pool to end the experiments in progress. */
  signal?: AbortSignal | undefined;
  onProgress?: ((progress: Progress) => void) | undefined;
}

/** The trials of one variant that have not been started, by their index. */
interface Queue {
  waiting: number[];
  simulators: number;
}

/** It replaces the scenario that the simulators have loaded. */
export async function runTrials(
  scenario: Scenario,
  trials: readonly Trial[],
  pool: Pick<SimulatorPool, 'simulators'>,
  { signal, onProgress }: RunControls = {},
): Promise<TrialResult[]> {
  signal?.throwIfAborted();
  const byVariant = Map.groupBy(trials.keys(), (index) => JSON.stringify(trials[index]!.variant));
  const queues = [...byVariant.values()].map((waiting): Queue => ({ waiting, simulators: 0 }));
  const results: TrialResult[] = [];
  const total = trials.length;
  let done = 0;
  let hasEnded = false;

  /** A simulator stays with a variant until that is finished, because each new one costs it a baseline. */
  async function work(simulator: Simulator): Promise<void> {
    await simulator.load(scenario);
    for (let queue = neediest(queues); queue && !hasEnded; queue = neediest(queues)) {
      queue.simulators++;
      for (let index = queue.waiting.shift(); index !== undefined; index = queue.waiting.shift()) {
        const trial = trials[index]!;
        results[index] = { ...trial, outcomes: await simulator.experiment(trial.variant, trial.disruptions) };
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
  return results;
}

/** The variant with the most trials left for each simulator, if one more joins it. */
function neediest(queues: readonly Queue[]): Queue | undefined {
  const share = ({ waiting, simulators }: Queue) => waiting.length / (simulators + 1);
  const unfinished = queues.filter(({ waiting }) => waiting.length > 0);
  return unfinished.sort((a, b) => share(b) - share(a))[0];
}
