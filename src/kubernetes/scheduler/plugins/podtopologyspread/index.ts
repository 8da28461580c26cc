// Topology spread: DoNotSchedule constraints filter, ScheduleAnyway ones score. Upstream: plugins/podtopologyspread.

import { selectorMatches } from '../../../api/selection/labels.ts';
import type { NodeInfo } from '../../cache/node-info.ts';
import { highestOf, lowestOf } from '../../framework/helpers.ts';
import { Tallies } from '../../framework/tallies.ts';
import {
  type CycleState,
  type Handle,
  maxNodeScore,
  type Plugin,
  skip,
  unresolvable,
  unschedulable,
} from '../../framework/types.ts';
import { constraintsOf, hasAllLabels, kindOf, type PodTopologySpreadArgs, Spread } from './constraints.ts';

const filterKey = 'PodTopologySpread/filter';
const scoreKey = 'PodTopologySpread/score';

interface Scoring {
  spread: Spread;
  weights: number[];
  ignored: ReadonlySet<NodeInfo>;
}

export function podTopologySpread(handle: Handle, args: PodTopologySpreadArgs = {}): Plugin {
  const filters = new Tallies<Spread>(handle.journal);
  const scores = new Tallies<Spread>(handle.journal);
  return {
    name: 'PodTopologySpread',
    events: ['node add', 'node label', 'node taint', 'pod add', 'pod delete', 'pod label'],
    preFilter(state, pod) {
      const constraints = constraintsOf(pod, 'DoNotSchedule', handle, args);
      if (constraints.length === 0) return { status: skip };
      const needsAllKeys = true;
      const spread = filters.get(kindOf(pod, constraints), () =>
        new Spread(pod, constraints, needsAllKeys).count(handle.nodes()),
      );
      state.write(filterKey, spread);
      return undefined;
    },
    addPod: (state, _pod, added, node) => state.read<Spread>(filterKey).change(added, node, 1),
    removePod: (state, _pod, removed, node) => state.read<Spread>(filterKey).change(removed, node, -1),
    filter(state, pod, node) {
      const spread = state.read<Spread>(filterKey);
      for (const [i, { topologyKey, selector, maxSkew }] of spread.constraints.entries()) {
        const value = node.node?.metadata.labels?.[topologyKey];
        if (value === undefined)
          return unresolvable("node(s) didn't match pod topology spread constraints (missing required label)");
        const self = selectorMatches(selector, pod.metadata.labels) ? 1 : 0;
        if (spread.at(i, value) + self - spread.least(i) > maxSkew)
          return unschedulable("node(s) didn't match pod topology spread constraints");
      }
      return undefined;
    },
    preScore(state, pod, nodes) {
      const constraints = constraintsOf(pod, 'ScheduleAnyway', handle, args);
      if (constraints.length === 0) return skip;
      const needsAll = (pod.spec.topologySpreadConstraints ?? []).length > 0 || args.defaultingType === 'List';
      const spread = scores.get(kindOf(pod, constraints), () =>
        new Spread(pod, constraints, needsAll).count(handle.nodes()),
      );
      const ignored = new Set(needsAll ? nodes.filter((info) => !hasAllLabels(constraints, info)) : []);
      // Topologies with few domains have more pods per domain, so they get a lower weight.
      // Adding 2, as upstream does, keeps the logarithm positive.
      const weights = constraints.map(({ topologyKey }) => Math.log(domainsOf(nodes, ignored, topologyKey) + 2));
      state.write(scoreKey, { spread, weights, ignored } satisfies Scoring);
      return undefined;
    },
    score: (state, _pod, node) => scoreOf(state, node),
    normalizeScores(state, _pod, scores, nodes) {
      const { ignored } = state.read<Scoring>(scoreKey);
      const isIgnored = (i: number) => ignored.has(nodes[i] as NodeInfo);
      const considered = ignored.size === 0 ? scores : scores.filter((_, i) => !isIgnored(i));
      const max = highestOf(considered);
      const least = lowestOf(considered);
      for (let i = 0; i < scores.length; i++) {
        if (ignored.size > 0 && isIgnored(i)) scores[i] = 0;
        else if (max === 0) scores[i] = maxNodeScore;
        else scores[i] = Math.floor((maxNodeScore * (max + least - (scores[i] as number))) / max);
      }
    },
  };
}

/** The number of topology domains among the scored nodes. Hostnames are assumed to be unique. */
function domainsOf(nodes: readonly NodeInfo[], ignored: ReadonlySet<NodeInfo>, topologyKey: string): number {
  if (topologyKey === 'kubernetes.io/hostname') return nodes.length - ignored.size;
  const values = new Set<string>();
  for (const info of nodes) {
    const value = info.node?.metadata.labels?.[topologyKey];
    if (value !== undefined && !ignored.has(info)) values.add(value);
  }
  return values.size;
}

function scoreOf(state: CycleState, info: NodeInfo): number {
  const { spread, weights, ignored } = state.read<Scoring>(scoreKey);
  if (ignored.has(info)) return 0;
  const labels = info.node?.metadata.labels ?? {};
  let score = 0;
  spread.constraints.forEach(({ topologyKey, maxSkew }, i) => {
    const value = labels[topologyKey];
    if (value !== undefined) score += spread.at(i, value) * (weights[i] as number) + (maxSkew - 1);
  });
  return Math.round(score);
}
