// Computes replica counts from metrics, in milli-units. No I/O. Upstream:
// pkg/controller/podautoscaler/replica_calculator.go.
// Invariants: unready pods and pods without metrics dampen a change but never reverse it; a usage ratio within the
// tolerance causes no scaling.

import type { Pod } from '../../api/generated/types.ts';
import { quantityMilliValue } from '../../api/quantity.ts';
import { parseTime } from '../../api/time.ts';
import { isPodReady, podCondition } from '../shared/pods.ts';
import type { PodMetric } from './metrics-client.ts';

/** --horizontal-pod-autoscaler-cpu-initialization-period */
const cpuInitializationMs = 5 * 60_000;
/** --horizontal-pod-autoscaler-initial-readiness-delay */
const initialReadinessDelayMs = 30_000;

/** The fraction by which usage may deviate from the target without causing scaling. */
export interface Tolerances {
  up: number;
  down: number;
}

export interface Measured {
  pods: readonly Pod[];
  metrics: ReadonlyMap<string, PodMetric>;
  /** "cpu", "memory"; undefined for custom metrics. */
  resource?: string;
  now: number;
}

export interface Proposal {
  replicas: number;
  /** The average over pods, in milli-units. */
  average: number;
  /** A percentage of the resource requests. */
  utilization?: number;
}

const withinTolerance = (ratio: number, { up, down }: Tolerances) => ratio >= 1 - down && ratio <= 1 + up;

interface Groups {
  ready: number;
  unready: string[];
  missing: string[];
  usable: Map<string, number>;
}

function groupPods({ pods, metrics, resource, now }: Measured): Groups {
  const out: Groups = { ready: 0, unready: [], missing: [], usable: new Map() };
  for (const [name, { value }] of metrics) out.usable.set(name, value);
  for (const pod of pods) {
    const { name, deletionTimestamp } = pod.metadata;
    const metric = metrics.get(name);
    if (deletionTimestamp || pod.status?.phase === 'Failed') {
      out.usable.delete(name);
    } else if (pod.status?.phase === 'Pending' || (metric && resource === 'cpu' && isWarmingUp(pod, metric, now))) {
      out.usable.delete(name);
      out.unready.push(name);
    } else if (!metric) out.missing.push(name);
    else out.ready++;
  }
  return out;
}

/** CPU usage during startup does not reflect a pod's load. */
function isWarmingUp(pod: Pod, metric: PodMetric, now: number): boolean {
  const condition = podCondition(pod, 'Ready');
  const start = parseTime(pod.status?.startTime ?? '');
  if (!condition || start === undefined) return true;
  const since = parseTime(condition.lastTransitionTime ?? '') ?? 0;
  const unready = condition.status === 'False';
  const isInitializing = start + cpuInitializationMs > now;
  const sampledBeforeReady = metric.at < since + metric.windowMs;
  if (isInitializing) return unready || sampledBeforeReady;
  const wasNeverReady = unready && start + initialReadinessDelayMs > since;
  return wasNeverReady;
}

/**
 * The replica count that brings average usage to the target.
 * @param ratioOf the ratio of the given usage to the target
 * @param fallbackUsage the usage assumed for a pod without metrics when scaling down: its target or its request
 */
function propose(
  measured: Measured,
  current: number,
  tolerances: Tolerances,
  ratioOf: (usage: ReadonlyMap<string, number>) => number,
  fallbackUsage: (pod: string) => number,
): number {
  if (measured.pods.length === 0) throw new Error('no pods returned by selector while calculating replica count');
  const { ready, unready, missing, usable } = groupPods(measured);
  if (usable.size === 0) throw new Error('did not receive metrics for targeted pods (pods might be unready)');
  const ratio = ratioOf(usable);
  const scalesUpWithUnready = unready.length > 0 && ratio > 1;
  if (!scalesUpWithUnready && missing.length === 0)
    return withinTolerance(ratio, tolerances) ? current : Math.ceil(ratio * ready);

  const assumed = new Map(usable);
  for (const pod of missing) {
    if (ratio < 1) assumed.set(pod, fallbackUsage(pod));
    else if (ratio > 1) assumed.set(pod, 0);
  }
  if (scalesUpWithUnready) {
    for (const pod of unready) assumed.set(pod, 0);
  }

  const assumedRatio = ratioOf(assumed);
  const reversesDirection = (ratio < 1 && assumedRatio > 1) || (ratio > 1 && assumedRatio < 1);
  if (withinTolerance(assumedRatio, tolerances) || reversesDirection) return current;
  const replicas = Math.ceil(assumedRatio * assumed.size);
  const contradictsRatio = (assumedRatio < 1 && replicas > current) || (assumedRatio > 1 && replicas < current);
  return contradictsRatio ? current : replicas;
}

const total = (usage: ReadonlyMap<string, number>) => [...usage.values()].reduce((sum, value) => sum + value, 0);
const averageOf = (usage: ReadonlyMap<string, number>) => Math.trunc(total(usage) / usage.size);

/** Proposes a replica count for a target in percent of the pods' requests. */
export function byUtilization(
  measured: Measured & { resource: string },
  container: string | undefined,
  current: number,
  target: number,
  tolerances: Tolerances,
): Proposal {
  const requests = new Map(
    measured.pods.map((pod) => [pod.metadata.name, requestOf(pod, container, measured.resource)]),
  );
  const utilizationOf = (usage: ReadonlyMap<string, number>) => {
    const known = [...usage].filter(([pod]) => requests.has(pod));
    const requested = known.reduce((sum, [pod]) => sum + requests.get(pod)!, 0);
    if (requested === 0) throw new Error('no metrics returned matched known pods');
    const used = known.reduce((sum, [, value]) => sum + value, 0);
    return Math.trunc((used * 100) / requested);
  };
  const ratioOf = (usage: ReadonlyMap<string, number>) => utilizationOf(usage) / target;
  const replicas = propose(measured, current, tolerances, ratioOf, (pod) => requests.get(pod) ?? 0);
  const { usable } = groupPods(measured);
  return { replicas, average: averageOf(usable), utilization: utilizationOf(usable) };
}

/** Proposes a replica count for a target as an average over pods. */
export function byAverage(measured: Measured, current: number, target: number, tolerances: Tolerances): Proposal {
  const ratioOf = (usage: ReadonlyMap<string, number>) => averageOf(usage) / target;
  const replicas = propose(measured, current, tolerances, ratioOf, () => target);
  return { replicas, average: averageOf(groupPods(measured).usable) };
}

/** For a Value target: one value for all pods, assumed to fall as replicas are added. */
export function byValue(
  pods: readonly Pod[],
  current: number,
  value: number,
  target: number,
  tolerances: Tolerances,
): number {
  const ratio = value / target;
  if (current === 0) return Math.ceil(ratio);
  if (withinTolerance(ratio, tolerances)) return current;
  if (pods.length === 0) {
    throw new Error('unable to calculate ready pods: no pods returned by selector while calculating replica count');
  }
  const readyPods = pods.filter((pod) => pod.status?.phase === 'Running' && isPodReady(pod));
  return Math.ceil(ratio * readyPods.length);
}

/** For an AverageValue target: one value divided by the replica count. */
export function byValuePerPod(replicas: number, value: number, target: number, tolerances: Tolerances): Proposal {
  const ratio = value / (target * replicas);
  return {
    replicas: withinTolerance(ratio, tolerances) ? replicas : Math.ceil(value / target),
    average: replicas === 0 ? 0 : Math.ceil(value / replicas),
  };
}

/** The pod's total request, including sidecars. Throws if a container has no request. */
function requestOf(pod: Pod, container: string | undefined, resource: string): number {
  const podLevel = pod.spec.resources?.requests?.[resource];
  if (!container && podLevel !== undefined) return quantityMilliValue(podLevel);
  const sidecars = (pod.spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  let sum = 0;
  for (const { name, resources } of [...pod.spec.containers, ...sidecars]) {
    if (container && name !== container) continue;
    const request = resources?.requests?.[resource];
    if (request === undefined) {
      throw new Error(`missing request for ${resource} in container ${name} of Pod ${pod.metadata.name}`);
    }
    sum += quantityMilliValue(request);
  }
  return sum;
}
