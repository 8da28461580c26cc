// Performs an application's disruption on its cluster, and judges it from samples over a fixed time. Unlike `whatif`,
// it never decides that the cluster has come to rest.

import { lostNodesOf } from '../../../../src/experiments/whatif/experiment/losses.ts';
import type { Disruption } from '../../../../src/experiments/whatif/report.ts';
import type { DaemonSet, Pod } from '../../../../src/kubernetes/api/generated/types.ts';
import type { Column, Outcome } from '../outcome.ts';
import type { Deployed } from './cluster.ts';
import { Operator } from './disrupt.ts';
import { type Sample, type Sampler, startSampler } from './sampler.ts';
import { columnOf, type Workload } from './workload.ts';

const sampleMs = 250;
/** Endpoints lag their pods by some milliseconds, and a single sample may fall between the two. */
const significantMs = 2 * sampleMs;
/** A lost node's volume is detached after 12 min, and an upgrade of four nodes may take 16. */
const observedMs = 25 * 60_000;
const leaderElectionMs = 30_000;

/** A sample, and the time since the one before. */
interface Period {
  samples: Map<Column, Sample>;
  ms: number;
}

export type Outcomes = Map<Column, Outcome>;

export interface Observation {
  /** The columns that fail before the disruption. `after` does not have them. */
  before: Outcomes;
  after: Outcomes;
}

/** It fast-forwards, so there are no samples while only heartbeats are due. The first one after that stands for them. */
async function record({ cluster: { simulation } }: Deployed, sampler: Sampler): Promise<Period[]> {
  const periods: Promise<Period>[] = [];
  let last = simulation.now();
  function takeSample(): void {
    const ms = Math.round(simulation.now() - last);
    last = simulation.now();
    periods.push(sampler.sample().then((samples) => ({ samples, ms })));
    cancel = simulation.heartbeats.after(sampleMs, takeSample);
  }
  let cancel = simulation.heartbeats.after(sampleMs, takeSample);
  await simulation.fastForward(observedMs);
  cancel();
  return Promise.all(periods);
}

/** The time during which a condition held for a column. Infinity if it holds at the end. */
function secondsOf(periods: Period[], column: Column, holds: (sample: Sample) => boolean): number {
  let totalMs = 0;
  let stretchMs = 0;
  for (const { samples, ms } of periods) {
    if (holds(samples.get(column)!)) stretchMs += ms;
    else {
      if (stretchMs >= significantMs) totalMs += stretchMs;
      stretchMs = 0;
    }
  }
  return stretchMs >= significantMs ? Number.POSITIVE_INFINITY : totalMs / 1000;
}

function measure(column: Column, before: Sample, periods: Period[], disruption: Disruption): Outcome {
  // A node that is lost or drained has no clients.
  const withoutClients = 'node' in disruption ? [disruption.node] : 'nodes' in disruption ? disruption.nodes : [];
  const clientNodes = before.servedNodes?.filter((node) => !withoutClients.includes(node)) ?? [];
  const isScaledDown = disruption.type === 'scaleToMinimum' && column.endsWith(`/${disruption.workload.name}`);
  const expected = isScaledDown ? Math.min(before.working, disruption.replicas) : before.working;
  const isReduced = ({ working, servedNodes }: Sample) =>
    working < expected || clientNodes.some((node) => !servedNodes?.includes(node));
  const seconds = {
    downSeconds: secondsOf(periods, column, ({ working }) => working === 0),
    reducedSeconds: secondsOf(periods, column, isReduced),
    deadTrafficSeconds: secondsOf(periods, column, ({ hasDeadTraffic = false }) => hasDeadTraffic),
  };
  if (seconds.downSeconds > 0) return { verdict: 'down', ...seconds };
  return { verdict: seconds.reducedSeconds + seconds.deadTrafficSeconds > 0 ? 'reduced' : 'unaffected', ...seconds };
}

async function desiredPods({ cluster }: Deployed, { kind, name, replicas }: Workload): Promise<number> {
  if (kind !== 'DaemonSet') return replicas;
  const response = await cluster.fetch(`/apis/apps/v1/namespaces/default/daemonsets/${name}`);
  return ((await response.json()) as DaemonSet).status?.desiredNumberScheduled ?? 0;
}

async function failuresAtStart(deployed: Deployed, sampler: Sampler): Promise<Outcomes> {
  const failures: Outcomes = new Map();
  for (const [column, { working }] of await sampler.sample())
    if (working === 0) failures.set(column, { verdict: 'down', downSeconds: Number.POSITIVE_INFINITY });
  for (const workload of deployed.application.workloads)
    if (sampler.healthyPods(workload.name).length < (await desiredPods(deployed, workload)))
      failures.set(columnOf(workload), { verdict: 'stuck' });
  return failures;
}

const isTarget = ({ name }: Workload, disruption: Disruption) =>
  'workload' in disruption && disruption.workload.name === name;

/** How many healthy pods a workload must have in the end, given those that it has before the disruption. */
function expectedPods(workload: Workload, healthy: Pod[], disruption: Disruption): number {
  // A bad rollout is meant to stall.
  if (isTarget(workload, disruption) && disruption.type === 'badRollout') return 1;
  if (isTarget(workload, disruption) && 'replicas' in disruption) return disruption.replicas;
  if (workload.kind !== 'DaemonSet') return healthy.length;
  return healthy.filter(({ spec }) => !lostNodesOf(disruption).includes(spec.nodeName ?? '')).length;
}

/** Whether a rollout should have replaced the pod, or a drain evicted it. */
function isLeftOver({ metadata, spec }: Pod, workload: Workload, disruption: Disruption, { draining }: Operator) {
  if (isTarget(workload, disruption) && disruption.type === 'rollout')
    return !metadata.annotations?.['kubectl.kubernetes.io/restartedAt'];
  return draining !== undefined && spec.nodeName === draining && workload.kind !== 'DaemonSet';
}

/** The same pods stay on the same nodes, but the scheduler breaks its next ties differently. */
async function reseedScheduler({ cluster: { simulation, faults } }: Deployed, attempt: number): Promise<void> {
  // A process draws its seed when it starts.
  for (let i = 0; i < attempt; i++) simulation.random.next();
  faults.kill('kube-scheduler-1');
  faults.start('kube-scheduler-1');
  await simulation.run(leaderElectionMs);
}

export async function observe(deployed: Deployed, attempt = 0): Promise<Observation> {
  const { simulation } = deployed.cluster;
  const { disruption, workloads } = deployed.application;
  if (attempt > 0) await reseedScheduler(deployed, attempt);
  const watching = new AbortController();
  const sampler = await simulation.finish(startSampler(deployed, watching.signal));
  const before = await simulation.finish(failuresAtStart(deployed, sampler));

  const operator = new Operator(deployed);
  await operator.prepare();
  const first = await sampler.sample();
  const expected = new Map(
    workloads.map((each) => [each, expectedPods(each, sampler.healthyPods(each.name), disruption)]),
  );
  const errors: unknown[] = [];
  operator.disrupt(sampler, attempt).catch((error) => errors.push(error));
  const periods = await record(deployed, sampler);
  watching.abort();
  if (errors.length > 0) throw errors[0];

  const after: Outcomes = new Map();
  for (const [column, sample] of first) after.set(column, measure(column, sample, periods, disruption));
  for (const [workload, pods] of expected) {
    const lacksPods = sampler.healthyPods(workload.name).length < pods;
    const hasLeftOvers = sampler
      .activePods(workload.name)
      .some((pod) => isLeftOver(pod, workload, disruption, operator));
    if (lacksPods || hasLeftOvers) after.set(columnOf(workload), { verdict: 'stuck' });
  }
  for (const column of before.keys()) after.delete(column);
  return { before, after };
}
