// Inter-pod affinity and anti-affinity, of both the incoming and existing pods. Upstream: plugins/interpodaffinity.

import type { Pod } from '../../../api/generated/types.ts';
import type { NodeInfo } from '../../cache/node-info.ts';
import { highestOf, lowestOf } from '../../framework/helpers.ts';
import { Tallies } from '../../framework/tallies.ts';
import {
  type Handle,
  maxNodeScore,
  type Plugin,
  type Status,
  skip,
  unresolvable,
  unschedulable,
} from '../../framework/types.ts';
import { Preferred, Required } from './counts.ts';
import type { PairCounts } from './pair-counts.ts';
import { preferredTerms, termMatches } from './terms.ts';

const filterKey = 'InterPodAffinity/filter';
const scoreKey = 'InterPodAffinity/score';

/** Upstream's InterPodAffinityArgs. */
export interface InterPodAffinityArgs {
  /** The score weight of an existing pod's required affinity to the incoming pod. Default 1. */
  hardPodAffinityWeight?: number;
  /** Skips scoring if the incoming pod has no preferred terms. */
  ignorePreferredTermsOfExistingPods?: boolean;
}

export function interPodAffinity(handle: Handle, args: InterPodAffinityArgs = {}): Plugin {
  const { hardPodAffinityWeight = 1, ignorePreferredTermsOfExistingPods = false } = args;
  const filters = new Tallies<Required>(handle.journal);
  const scores = new Tallies<Preferred>(handle.journal);
  /** If the incoming pod has no terms, only existing pods with terms need counting. */
  const count = <T extends Required | Preferred>(tally: T, others: 'podsWithAffinity' | 'podsWithAntiAffinity'): T => {
    for (const info of handle.nodes())
      for (const { pod } of tally.wants ? info.pods.values() : info[others]) tally.change(pod, info, 1);
    return tally;
  };
  return {
    name: 'InterPodAffinity',
    events: ['node add', 'node label', 'pod add', 'pod delete', 'pod label', 'namespace'],
    preFilter(state, pod) {
      const counted = filters.get(cacheKeyOf(pod), () => count(new Required(pod, handle), 'podsWithAntiAffinity'));
      if (!counted.wants && counted.existingCounts.isEmpty) return { status: skip };
      state.write(filterKey, counted);
      return undefined;
    },
    addPod: (state, _pod, added, node) => state.read<Required>(filterKey).change(added, node, 1),
    removePod: (state, _pod, removed, node) => state.read<Required>(filterKey).change(removed, node, -1),
    filter: (state, pod, node) => verdict(state.read<Required>(filterKey), pod, node, handle),
    preScore(state, pod) {
      if (ignorePreferredTermsOfExistingPods && preferredTerms(pod).length === 0) return skip;
      const { counts } = scores.get(cacheKeyOf(pod), () =>
        count(new Preferred(pod, handle, hardPodAffinityWeight), 'podsWithAffinity'),
      );
      if (counts.isEmpty) return skip;
      state.write(scoreKey, counts);
      return undefined;
    },
    score: (state, _pod, node) => state.read<PairCounts>(scoreKey).at(node.node?.metadata.labels ?? {}),
    normalizeScores(_state, _pod, scores) {
      const least = lowestOf(scores);
      const range = highestOf(scores) - least;
      for (let i = 0; i < scores.length; i++)
        scores[i] = range === 0 ? 0 : Math.floor((maxNodeScore * ((scores[i] as number) - least)) / range);
    },
  };
}

/** Pods with the same namespace, labels and terms have the same counts. */
const cacheKeyOf = ({ metadata, spec }: Pod) =>
  JSON.stringify([metadata.namespace, metadata.labels, spec.affinity?.podAffinity, spec.affinity?.podAntiAffinity]);

function verdict(counted: Required, pod: Pod, info: NodeInfo, handle: Handle): Status | undefined {
  const labels = info.node?.metadata.labels ?? {};
  if (!affinitySatisfied(counted, pod, labels, handle)) return unresolvable("node(s) didn't match pod affinity rules");
  if (counted.antiAffinityCounts.at(labels) > 0) return unschedulable("node(s) didn't match pod anti-affinity rules");
  if (counted.existingCounts.at(labels) > 0)
    return unschedulable("node(s) didn't satisfy existing pods anti-affinity rules");
  return undefined;
}

function affinitySatisfied(counted: Required, pod: Pod, labels: Record<string, string>, handle: Handle): boolean {
  let found = true;
  for (const term of counted.affinity) {
    const value = labels[term.topologyKey];
    if (value === undefined) return false;
    if (counted.affinityCounts.get(term.topologyKey, value) <= 0) found = false;
  }
  if (found) return true;
  // Allow the first pod of a group with affinity to itself, which could otherwise never be scheduled.
  return counted.affinityCounts.isEmpty && counted.affinity.every((term) => termMatches(term, pod, handle));
}
