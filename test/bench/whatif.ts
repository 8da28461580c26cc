// npm run bench -- whatif: the time for ten workloads on three nodes, and how it grows. Printed, never asserted.
// It reports the CPU time of one thread's run, which depends less on the machine's load than the elapsed time does. It
// includes V8's compiler and garbage collector. The page and the command use a thread per two cores.

import { createSimulator } from '../../src/experiments/whatif/experiment/create-simulator.ts';
import { countExperiments } from '../../src/experiments/whatif/experiment/plan.ts';
import { defaultOptions, type RunOptions } from '../../src/experiments/whatif/report.ts';
import { runWhatIf } from '../../src/experiments/whatif/run.ts';
import { typicalApplication } from '../../src/experiments/whatif/testing/scenarios.ts';

const replicas = 3;
const sizes = [5, 10, 30];

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function measure(workloads: number, options: RunOptions) {
  const scenario = typicalApplication(workloads);
  const before = { cpu: cpuMs(), elapsed: performance.now() };
  const { result } = await runWhatIf(scenario, options, { simulators: [createSimulator()] });
  if (result !== 'survives') throw new Error(`${workloads} healthy workloads gave the result "${result}"`);
  return {
    experiments: countExperiments(scenario, options),
    pods: workloads * replicas,
    cpu: cpuMs() - before.cpu,
    elapsed: performance.now() - before.elapsed,
  };
}

const seconds = (milliseconds: number) => `${(milliseconds / 1000).toFixed(1)} s`;

const cold = await measure(10, defaultOptions);
console.log(
  `Ten workloads, ${cold.experiments} experiments, from a cold start on one thread: ` +
    `${seconds(cold.cpu)} of CPU time, ${seconds(cold.elapsed)} elapsed (aim: 10 s elapsed)`,
);

console.log('\nWith one seed (aim: the ratio does not rise above 1)');
console.log('workloads  pods  experiments  CPU time  ms per experiment and pod  ratio');
let smallestCost: number | undefined;
for (const workloads of sizes) {
  const { experiments, pods, cpu } = await measure(workloads, { ...defaultOptions, seeds: 1 });
  const cost = cpu / (experiments * pods);
  smallestCost ??= cost;
  console.log(
    [
      String(workloads).padStart(9),
      String(pods).padStart(4),
      String(experiments).padStart(11),
      seconds(cpu).padStart(8),
      cost.toFixed(2).padStart(25),
      (cost / smallestCost).toFixed(2).padStart(5),
    ].join('  '),
  );
}
