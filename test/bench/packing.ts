// npm run bench -- packing: the smallest cell that each placement policy needs for a workload. Printed, never asserted.
// The argument `400` sets the number of machines (default 200); `400 5` also sets the number of random cells (default 3).
//
// The metric is cell compaction: machines are removed in random order until the workload no longer fits, allowing 0.2 %
// of the pods to stay pending because a few are hard to place. The machine mix follows Google's 2011 cluster trace.
// Jobs are generated, not replayed: most are small, a few are large, and a job's pods are identical.

import { pick, type Random, randomInt, seededRandom, shuffled } from '../../src/base/env/random.ts';
import type { Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import {
  defaultConfiguration,
  type SchedulerConfiguration,
} from '../../src/kubernetes/scheduler/config/configuration.ts';
import { readSchedulerConfiguration } from '../../src/kubernetes/scheduler/config/read.ts';
import { newFixture, node, pod } from '../../src/kubernetes/scheduler/testing/fixture.ts';

/** CPU and memory as shares of the largest machine, and how many of 10,000 machines are such. */
const mix = [
  [0.5, 0.5, 5347],
  [0.5, 0.25, 3074],
  [0.5, 0.75, 795],
  [1, 1, 632],
  [0.25, 0.25, 99],
  [0.5, 0.12, 43],
  [0.5, 0.97, 3],
] as const;
const largest = { milliCpu: 64_000, mebibytes: 256 * 1024 };
const pickyShare = 0.002;

interface Size {
  milliCpu: number;
  mebibytes: number;
}
interface Job extends Size {
  priority: number;
  pods: number;
}

/** Weighted by frequency among 10,000 machines. */
const machineKinds = mix.flatMap(([cpu, memory, count]) => Array<readonly [number, number]>(count).fill([cpu, memory]));

function machine(random: Random): Size {
  const [cpu, memory] = pick(random, machineKinds);
  return { milliCpu: cpu * largest.milliCpu, mebibytes: Math.floor(memory * largest.mebibytes) };
}

/** Log-normal, at most a quarter of the largest machine. */
function share(random: Random, median: number, spread: number): number {
  const normal = Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next());
  return Math.min(0.25, median * Math.exp(spread * normal));
}

/** Jobs that request about `fill` of the scarcer resource, ordered by priority as in the queue. */
function work(random: Random, machines: readonly Size[], fill: number): Job[] {
  const total = (of: keyof Size) => machines.reduce((sum, each) => sum + each[of], 0) * fill;
  const left: Size = { milliCpu: total('milliCpu'), mebibytes: total('mebibytes') };
  const jobs: Job[] = [];
  while (left.milliCpu > 0 && left.mebibytes > 0) {
    const milliCpu = Math.ceil(share(random, 0.02, 1) * largest.milliCpu);
    const mebibytes = Math.ceil(share(random, 0.015, 1.2) * largest.mebibytes);
    // three jobs of four are a single pod
    const pods = randomInt(random, 4) > 0 ? 1 : Math.ceil(2 ** (random.next() * 6));
    jobs.push({ milliCpu, mebibytes, pods, priority: pick(random, [0, 0, 100, 100, 1000]) });
    left.milliCpu -= milliCpu * pods;
    left.mebibytes -= mebibytes * pods;
  }
  return jobs.sort((a, b) => b.priority - a.priority);
}

type Place = (machines: readonly Size[], jobs: readonly Job[]) => number;

/** Places pods with our scheduler in this configuration. Returns the number of unschedulable pods. */
const scheduler =
  (configuration: SchedulerConfiguration): Place =>
  (machines, jobs) => {
    const nodes = machines.map(
      ({ milliCpu, mebibytes }, i): Node =>
        node(`node-${i}`, { allocatable: { cpu: `${milliCpu}m`, memory: `${mebibytes}Mi`, pods: '1000' } }),
    );
    const { cache, decide } = newFixture({ nodes, configuration });
    let unplaced = 0;
    for (const [j, job] of jobs.entries())
      for (let i = 0; i < job.pods; i++) {
        const requests = { cpu: `${job.milliCpu}m`, memory: `${job.mebibytes}Mi` };
        const each: Pod = pod(`job-${j}-${i}`, { requests, priority: job.priority });
        const decision = decide(each);
        if ('nodeName' in decision) cache.assume(each, decision.nodeName);
        else unplaced++;
      }
    return unplaced;
  };

/** On the first machine that has room. */
const firstFit: Place = (machines, jobs) => {
  const free = machines.map((each) => ({ ...each }));
  let unplaced = 0;
  for (const { milliCpu, mebibytes, pods } of jobs)
    for (let i = 0; i < pods; i++) {
      const found = free.find((each) => each.milliCpu >= milliCpu && each.mebibytes >= mebibytes);
      if (found) {
        found.milliCpu -= milliCpu;
        found.mebibytes -= mebibytes;
      } else unplaced++;
    }
  return unplaced;
};

/** A profile whose nodes are ranked by these plugins only. */
const ranking = (scores: string, strategy: string): SchedulerConfiguration =>
  readSchedulerConfiguration(`
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- plugins: {score: {disabled: [{name: '*'}], enabled: [${scores}]}}
  pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: ${strategy}, resources: [{name: cpu, weight: 1}, {name: memory, weight: 1}]}}}]
`);

const fit = '{name: NodeResourcesFit}';
const balance = '{name: NodeResourcesBalancedAllocation}';
const ways: Record<string, Place> = {
  'the scheduler as it is, which spreads': scheduler(defaultConfiguration),
  'fullest node first, kept in balance': scheduler(ranking(`${fit}, ${balance}`, 'MostAllocated')),
  'one score: fullest node first': scheduler(ranking(fit, 'MostAllocated')),
  'one score: emptiest node first': scheduler(ranking(fit, 'LeastAllocated')),
  'one score: balance of CPU and memory': scheduler(ranking(balance, 'LeastAllocated')),
  'first fit': firstFit,
};

/** The shortest prefix of `machines` on which the jobs fit, or their count plus one if none does. */
function compacted(place: Place, machines: readonly Size[], jobs: readonly Job[]): number {
  const picky = jobs.reduce((sum, { pods }) => sum + pods, 0) * pickyShare;
  let [low, high] = [1, machines.length + 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (place(machines.slice(0, middle), jobs) <= picky) high = middle;
    else low = middle + 1;
  }
  return low;
}

const [size = 200, cells = 3] = process.argv.slice(2).map(Number);
const drawn = Array.from({ length: cells }, (_, seed) => {
  const random = seededRandom(seed + 1);
  const machines = Array.from({ length: size }, () => machine(random));
  return { machines: shuffled(random, machines), jobs: work(random, machines, 0.6) };
});
const pods = drawn.reduce((sum, { jobs }) => sum + jobs.reduce((all, job) => all + job.pods, 0), 0) / cells;
console.log(`${cells} cells of ${size} machines, ${Math.round(pods)} pods each; machines needed:`);
for (const [name, place] of Object.entries(ways)) {
  const needed = drawn.map(({ machines, jobs }) => compacted(place, machines, jobs));
  const mean = needed.reduce((sum, each) => sum + each, 0) / cells;
  console.log(`${name.padEnd(42)} ${((100 * mean) / size).toFixed(0).padStart(3)} %   ${needed.join(', ')}`);
}
