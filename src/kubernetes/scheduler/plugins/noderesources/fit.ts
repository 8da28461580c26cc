// Filters nodes by resource requests, and scores them by utilization. Upstream: plugins/noderesources Fit.

import type { NodeInfo } from '../../cache/node-info.ts';
import { podRequests, type Resources } from '../../cache/resources.ts';
import { maxNodeScore, type Plugin, type Status } from '../../framework/types.ts';

const stateKey = 'NodeResourcesFit';
const scoreKey = 'NodeResourcesFit/score';
const maxShapeScore = 10;

export interface ResourceSpec {
  name?: string;
  /** Default 1. */
  weight?: number;
}

/** Maps a utilization percentage to a score from 0 to 10. */
export interface ShapePoint {
  utilization?: number;
  score?: number;
}

interface Wanted {
  requests: readonly [string, number][];
  /** Extended resources backed by a DeviceClass. */
  devices: ReadonlySet<string>;
}

/** Upstream's NodeResourcesFitArgs. */
export interface FitArgs {
  /** Extended resources, and their domains, that Filter ignores. */
  ignoredResources?: readonly string[];
  ignoredResourceGroups?: readonly string[];
  scoringStrategy?: {
    /** "LeastAllocated" (default), "MostAllocated" or "RequestedToCapacityRatio". */
    type?: string;
    /** Default: cpu and memory. */
    resources?: readonly ResourceSpec[];
    requestedToCapacityRatio?: { shape?: readonly ShapePoint[] };
  };
}

const mostAllocated = (used: number, capacity: number) => Math.floor((used * maxNodeScore) / capacity);
const leastAllocated = (used: number, capacity: number) => Math.floor(((capacity - used) * maxNodeScore) / capacity);

/** @param isDevice whether a DeviceClass provides a resource; DynamicResources then checks nodes that lack it */
export function nodeResourcesFit(args: FitArgs = {}, isDevice: (resource: string) => boolean = () => false): Plugin {
  const { ignoredResources = [], ignoredResourceGroups = [], scoringStrategy = {} } = args;
  const devicesIn = (requests: Resources) =>
    new Set([...requests.keys()].filter((name) => name.includes('/') && isDevice(name)));
  const isIgnored = (name: string) =>
    name.includes('/') &&
    (ignoredResources.includes(name) || ignoredResourceGroups.includes(name.slice(0, name.indexOf('/'))));
  const { type, resources = [], requestedToCapacityRatio } = scoringStrategy;
  const scoredResources = resources.length > 0 ? resources : [{ name: 'cpu' }, { name: 'memory' }];
  const byShape = type === 'RequestedToCapacityRatio';
  const allocationScorer = type === 'MostAllocated' ? mostAllocated : leastAllocated;
  const scoreResource = byShape ? shapeScorer(requestedToCapacityRatio?.shape ?? []) : allocationScorer;

  return {
    name: 'NodeResourcesFit',
    events: ['node add', 'node allocatable', 'pod delete', 'pod scale down', 'device'],
    preFilter(state, pod) {
      const requests = [...podRequests(pod)].filter(([name]) => !isIgnored(name));
      const wanted: Wanted = { requests, devices: devicesIn(podRequests(pod)) };
      state.write(stateKey, wanted);
      return undefined;
    },
    signPod: (pod) => [
      ...podRequests(pod),
      ...podRequests(pod, { nonZero: true }),
      ...[...devicesIn(podRequests(pod))].map((name): [string, number] => [`device ${name}`, 1]),
    ],
    filter: (state, _pod, node) => fits(state.read(stateKey), node),
    preScore(state, pod) {
      state.write(scoreKey, podRequests(pod, { nonZero: true }));
      return undefined;
    },
    score(state, _pod, node) {
      const requests = state.read<Resources>(scoreKey);
      let sum = 0;
      let weightSum = 0;
      for (const { name = '', weight = 1 } of scoredResources) {
        const capacity = node.allocatable.get(name) ?? 0;
        const wanted = requests.get(name) ?? 0;
        // Extended resources count only if the pod requests them.
        if (capacity === 0 || (wanted === 0 && name.includes('/'))) continue;
        const used = (node.nonZeroRequested.get(name) ?? 0) + wanted;
        const score = scoreResource(Math.min(used, capacity), capacity);
        if (byShape && score === 0) continue;
        sum += score * (weight || 1);
        weightSum += weight || 1;
      }
      if (weightSum === 0) return 0;
      return byShape ? Math.round(sum / weightSum) : Math.floor(sum / weightSum);
    },
  };
}

/** Interpolates linearly between the shape's points, and is constant outside them. */
function shapeScorer(shape: readonly ShapePoint[]): (used: number, capacity: number) => number {
  const points = shape.map(({ utilization = 0, score = 0 }) => ({
    utilization,
    score: score * (maxNodeScore / maxShapeScore),
  }));
  return (used, capacity) => {
    const share = Math.floor((used * 100) / capacity);
    const next = points.findIndex(({ utilization }) => share <= utilization);
    const from = points[next - 1];
    const to = points[next];
    if (!to) return points.at(-1)?.score ?? 0;
    if (!from) return to.score;
    const rise = to.score - from.score;
    const run = to.utilization - from.utilization;
    return from.score + Math.trunc((rise * (share - from.utilization)) / run);
  };
}

/** Reports insufficient resources. A request above allocatable is unresolvable, since preemption cannot help. */
function fits({ requests, devices }: Wanted, node: NodeInfo): Status | undefined {
  let reasons: string[] | undefined;
  let exceedsAllocatable = false;
  if (node.pods.size + 1 > (node.allocatable.get('pods') ?? 0)) reasons = ['Too many pods'];
  for (const [name, wanted] of requests) {
    const allocatable = node.allocatable.get(name) ?? 0;
    if (wanted === 0 || (allocatable === 0 && devices.has(name))) continue;
    if (wanted <= allocatable - (node.requested.get(name) ?? 0)) continue;
    reasons ??= [];
    reasons.push(`Insufficient ${name}`);
    if (wanted > allocatable) exceedsAllocatable = true;
  }
  return reasons && { code: exceedsAllocatable ? 'UnschedulableAndUnresolvable' : 'Unschedulable', reasons };
}
