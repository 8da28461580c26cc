// Filters and scores nodes for one pod, synchronously and without modifying the cache. Upstream: schedulePod.

import { pick, type Random, randomInt } from '../../../base/env/random.ts';
import type { Pod } from '../../api/generated/types.ts';
import type { NodeInfo } from '../cache/node-info.ts';
import type { Framework, Scored } from '../framework/framework.ts';
import { NodeResultCache } from '../framework/node-result-cache.ts';
import type { CycleState, Diagnosis, Handle, Status } from '../framework/types.ts';
import { imagePlacementName, type Placement } from './image-placement.ts';

export type Decision =
  { nodeName: string; evaluated: number; scored: Scored; rejected: Diagnosis['rejected'] } | { diagnosis: Diagnosis };

/** The feasible nodes, and why the others were rejected. */
export interface Found {
  feasible: NodeInfo[];
  evaluated: number;
  diagnosis: Diagnosis;
}

/** Returns the name of one of the scored nodes. */
export type SelectNode = (pod: Pod, scored: Scored) => string;

const minFeasibleNodes = 100;
/** The adaptive percentage starts at `max`, and falls by one for each `nodesPerPoint` nodes. */
const adaptive = { max: 50, min: 5, nodesPerPoint: 125 };

/** How many feasible nodes to score: `percentage` (0: adaptive, from 50% to 5%), but at least 100 if available. */
function numFeasibleNodesToFind(nodes: number, percentage: number): number {
  if (nodes < minFeasibleNodes) return nodes;
  const share = percentage || Math.max(adaptive.min, adaptive.max - Math.floor(nodes / adaptive.nodesPerPoint));
  if (share >= 100) return nodes;
  return Math.max(minFeasibleNodes, Math.floor((nodes * share) / 100));
}

/** The status of the nodes outside the set that preFilter returned. */
export const excludedByPreFilter: Status = {
  code: 'UnschedulableAndUnresolvable',
  reasons: ["node(s) didn't satisfy plugin(s) [NodeAffinity]"],
  plugin: 'NodeAffinity',
};

const none: ReadonlyMap<string, ReadonlyMap<string, number>> = new Map();

export class Algorithm {
  readonly #framework: Framework;
  readonly #handle: Handle;
  readonly #random: Random;
  readonly #percentage: number;
  readonly #verdicts: NodeResultCache<Status | undefined>;
  readonly #images: Placement | undefined;
  readonly #selectNode: SelectNode | undefined;
  #start = 0;

  constructor(
    framework: Framework,
    handle: Handle,
    random: Random,
    percentageOfNodesToScore: number,
    images?: Placement,
    selectNode?: SelectNode,
  ) {
    this.#selectNode = selectNode;
    this.#images = images;
    this.#percentage = percentageOfNodesToScore;
    this.#framework = framework;
    this.#handle = handle;
    this.#verdicts = new NodeResultCache(handle);
    this.#random = random;
  }

  decide(state: CycleState, pod: Pod): Decision {
    return this.choose(state, pod, this.find(state, pod));
  }

  find(state: CycleState, pod: Pod): Found {
    const diagnosis: Diagnosis = { rejected: new Map(), preFilterMessage: '', rejectedBy: new Set() };
    const { status, result } = this.#framework.preFilter(state, pod);
    if (status) {
      diagnosis.preFilterMessage = status.reasons.join(', ');
      if (status.plugin) diagnosis.rejectedBy.add(status.plugin);
      for (const node of this.#handle.nodes()) diagnosis.rejected.set(node.name, status);
      return { feasible: [], evaluated: 0, diagnosis };
    }
    const { feasible, evaluated } = this.#findFeasible(state, pod, result.nodeNames, diagnosis);
    const unsuitable = this.#images?.reject(pod, feasible);
    if (!unsuitable?.size) return { feasible, evaluated, diagnosis };
    for (const [name, rejection] of unsuitable) diagnosis.rejected.set(name, rejection);
    diagnosis.rejectedBy.add(imagePlacementName);
    return { feasible: feasible.filter(({ name }) => !unsuitable.has(name)), evaluated, diagnosis };
  }

  /** Scores the feasible nodes and picks the best. `others` holds extender scores, by extender and node. */
  choose(
    state: CycleState,
    pod: Pod,
    { feasible, evaluated, diagnosis }: Found,
    others: ReadonlyMap<string, ReadonlyMap<string, number>> = none,
  ): Decision {
    if (feasible.length === 0) return { diagnosis };
    const scored: Scored =
      feasible.length === 1
        ? { nodes: feasible, totals: [0], parts: new Map() }
        : this.#framework.score(state, pod, feasible);
    for (const [name, scores] of others) {
      const part = feasible.map((node) => scores.get(node.name) ?? 0);
      for (const [i, score] of part.entries()) (scored.totals[i] as number) += score;
      scored.parts.set(name, part);
    }
    const nodeName = this.#selectNode?.(pod, scored) ?? this.#best(pod, scored);
    return { nodeName, evaluated, scored, rejected: diagnosis.rejected };
  }

  #findFeasible(state: CycleState, pod: Pod, only: ReadonlySet<string> | undefined, diagnosis: Diagnosis) {
    const all = this.#handle.nodes();
    const nominated = pod.status?.nominatedNodeName ? this.#handle.node(pod.status.nominatedNodeName) : undefined;
    const filter = (node: NodeInfo) =>
      this.#framework.filterWithNominated(state, pod, node, this.#handle.nominatedPods(node.name));
    if (nominated && (!only || only.has(nominated.name)) && !filter(nominated))
      return { feasible: [nominated], evaluated: 1 };
    const { signature, first, others } = this.#framework.sign(state, pod);
    const known = this.#verdicts.of(signature);
    const firstFilters = (node: NodeInfo) => this.#framework.filter(state, pod, node, first);
    const verdict = (node: NodeInfo) => {
      if (others.length === 0) return known.at(node.index, pod, filter);
      // Nominated pods may affect the uncached filters too.
      if (this.#handle.nominatedPods(node.name).length > 0) return filter(node);
      return known.at(node.index, pod, firstFilters) ?? this.#framework.filter(state, pod, node, others);
    };
    const wanted = numFeasibleNodesToFind(all.length, this.#percentage);
    const feasible: NodeInfo[] = [];
    let evaluated = 0;
    // Resume where the last cycle stopped, so that all nodes are considered equally often.
    for (; evaluated < all.length && feasible.length < wanted; evaluated++) {
      const node = all[(this.#start + evaluated) % all.length] as NodeInfo;
      const status = only && !only.has(node.name) ? excludedByPreFilter : verdict(node);
      if (!status) {
        feasible.push(node);
        continue;
      }
      diagnosis.rejected.set(node.name, status);
      if (status.plugin) diagnosis.rejectedBy.add(status.plugin);
    }
    if (all.length > 0) this.#start = (this.#start + evaluated) % all.length;
    return { feasible, evaluated };
  }

  /** The node with the highest total score. Ties are broken at random. */
  #best({ metadata }: Pod, { nodes, totals }: Scored): string {
    const seeded = this.#random.about?.(`node ${metadata.namespace} ${metadata.name}`);
    if (seeded) {
      // Sort by name, since node order differs between runs.
      const highest = Math.max(...totals);
      const tied = nodes.filter((_, i) => totals[i] === highest).map(({ name }) => name);
      return pick(seeded, tied.sort());
    }
    let best = 0;
    // Reservoir sampling: each of the nodes with the highest score is equally likely to be chosen.
    let ties = 1;
    for (let i = 1; i < totals.length; i++) {
      const total = totals[i] as number;
      const highest = totals[best] as number;
      if (total < highest) continue;
      ties = total > highest ? 1 : ties + 1;
      if (ties === 1 || randomInt(this.#random, ties) === 0) best = i;
    }
    return (nodes[best] as NodeInfo).name;
  }
}
