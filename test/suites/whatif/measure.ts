// Derives an outcome from a recording. It shares no code with `whatif`, so that it can check it.

import type { Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { isReady } from '../../../src/kubernetes/api/helpers/readiness.ts';
import { lostNodes } from './disrupt.ts';
import { endpointsInUse, podsOf, rolledOut, type Workload } from './objects.ts';
import type { Recording, Sample, SentRequest } from './observe.ts';
import type { Outcome } from './outcome.ts';
import { type Trial, targetNode } from './trials.ts';

/**
 * kube-proxy picks an endpoint at random, so a few failures or successes in a row prove nothing. A run this long is
 * taken as a change. A Service's shorter outage therefore counts only as dead traffic.
 */
const significantSeconds = 5;
/** kube-proxy's rules lag the EndpointSlices, so failures for less than this are not counted as dead traffic. */
const ruleLagSeconds = 2;

const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);

/** The length of each period without a good observation. A period that lasts to the end is infinite. */
function outages(observations: SentRequest[]): number[] {
  const lengths: number[] = [];
  let since: number | undefined;
  for (const { time, ok } of observations) {
    if (!ok) since ??= time;
    else if (since !== undefined) {
      lengths.push(time - since);
      since = undefined;
    }
  }
  const end = observations.at(-1)?.time ?? 0;
  if (since !== undefined && end - since >= significantSeconds) lengths.push(Number.POSITIVE_INFINITY);
  return lengths;
}

/** The length of each burst of close times. */
function bursts(times: number[]): number[] {
  const found: { start: number; end: number }[] = [];
  for (const time of times) {
    const last = found.at(-1);
    if (last && time - last.end < significantSeconds) last.end = time;
    else found.push({ start: time, end: time });
  }
  return found.map(({ start, end }) => end - start);
}

const isReduced = (counts: number[]) => counts.some((count) => count < (counts[0] ?? 0));

export function measureService(name: string, { requests, samples }: Recording): Outcome {
  const sent = requests.get(name) ?? [];
  if (!sent[0]?.ok) throw new Error(`Service ${name} did not work before the disruption`);
  const inUse = (sample: Sample | undefined) => endpointsInUse(name, sample?.slices ?? []);
  const hadEndpoint = (time: number) => inUse(samples.findLast((sample) => sample.time <= time)).length > 0;

  const sentToDeadPod = sent.filter(({ ok, time }) => !ok && hadEndpoint(time)).map(({ time }) => time);
  const deadTrafficSeconds = sum(bursts(sentToDeadPod).filter((seconds) => seconds >= ruleLagSeconds));
  const downSeconds = sum(outages(sent).filter((seconds) => seconds >= significantSeconds));
  if (downSeconds > 0) return { verdict: 'down', downSeconds, deadTrafficSeconds };

  const reduced = deadTrafficSeconds > 0 || isReduced(samples.map((sample) => inUse(sample).length));
  return { verdict: reduced ? 'reduced' : 'unaffected', deadTrafficSeconds };
}

/** `workload` is its state at the end. `start` is the time of the disruption. */
export function measureWorkload(workload: Workload, trial: Trial, { samples }: Recording, start: number): Outcome {
  const lost = lostNodes(trial);
  const wasReady = new Set<string | undefined>();
  const counts = samples.map(({ time, pods }) => {
    const own = podsOf(workload.name, pods);
    for (const pod of own.filter(isReady)) wasReady.add(pod.metadata.uid);
    const isLost = (pod: Pod) => time >= start && lost.includes(pod.spec?.nodeName ?? '');
    const isRunning = (pod: Pod) => pod.status?.containerStatuses?.every(({ state }) => state?.running);
    return { time, working: own.filter((pod) => wasReady.has(pod.metadata.uid) && isRunning(pod) && !isLost(pod)) };
  });
  const downSeconds = sum(outages(counts.map(({ time, working }) => ({ time, ok: working.length > 0 }))));

  if (isStuck(workload, trial, podsOf(workload.name, samples.at(-1)?.pods ?? []))) return { verdict: 'stuck' };
  if (downSeconds > 0) return { verdict: 'down', downSeconds };
  return { verdict: isReduced(counts.map(({ working }) => working.length)) ? 'reduced' : 'unaffected' };
}

function isStuck(workload: Workload, { kind }: Trial, pods: Pod[]): boolean {
  if (kind === 'bad-rollout') return workload.ready === 0;
  if (workload.column.startsWith('DaemonSet/')) return kind === 'rollout' && !rolledOut(workload);
  if (kind === 'drain' && pods.some(({ spec }) => spec?.nodeName === targetNode)) return true;
  return !rolledOut(workload);
}
