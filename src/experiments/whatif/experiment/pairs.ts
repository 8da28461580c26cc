// The pairs of simultaneous disruptions that a run tries. None has a bad rollout, or the loss of a rack or zone.
//
// A budget cuts the sequence short, so its order matters. The families of pairs take turns, most informative first,
// and each family visits every node and workload before it repeats one.

import type { Disruption } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import { lossesOf, lostNodesOf } from './losses.ts';
import { manifestsOf } from './workloads.ts';

type Pair = [Disruption, Disruption];

export function pairsOf(scenario: Scenario, singles: readonly Disruption[]): Generator<Pair> {
  const { nodes } = scenario;
  const ofType = (type: Disruption['type']) => singles.filter((each) => each.type === type);
  const losses = ofType('loseNode');
  const drains = ofType('drainNode');
  const rollouts = ofType('rollout');
  // Without a control plane, nothing can be drained or rolled out.
  const workerLosses = losses.filter((loss) => lossesOf([loss], nodes).controlPlane === 'none');

  const domains = new Set(singles.map((single) => [...lostNodesOf(single)].sort().join()));
  const leavesANode = ([a, b]: Pair) => nodes.length > 2 && nodeOf(a) !== nodeOf(b);
  const isNewLoss = (pair: Pair) => leavesANode(pair) && !domains.has(pair.map(nodeOf).sort().join());

  return takeTurns([
    where(within(losses), isNewLoss),
    where(across(workerLosses, drains), leavesANode),
    across(workerLosses, ofType('loseControlPlane')),
    across(workerLosses, rollouts),
    where(within(drains), leavesANode),
    twoPods(scenario, ofType('deletePod')),
    across(drains, rollouts),
  ]);
}

const nodeOf = (disruption: Disruption) => ('node' in disruption ? disruption.node : undefined);

/** The same deletion twice stands for two pods of one workload. */
function* twoPods(scenario: Scenario, deletions: readonly Disruption[]): Generator<Pair> {
  const manifestOf = manifestsOf(scenario);
  for (const deletion of deletions) {
    if (deletion.type !== 'deletePod') continue;
    const { workload } = deletion;
    const pods = workload.kind === 'DaemonSet' ? scenario.nodes.length : (manifestOf(workload)?.spec?.replicas ?? 1);
    if (pods >= 2) yield [deletion, deletion];
  }
}

/** Every unordered pair, neighbours first. */
function* within(items: readonly Disruption[]): Generator<Pair> {
  for (let distance = 1; distance < items.length; distance++)
    for (let i = 0; i + distance < items.length; i++) yield [items[i]!, items[i + distance]!];
}

/** Every combination, diagonal by diagonal. */
function* across(first: readonly Disruption[], second: readonly Disruption[]): Generator<Pair> {
  const shorter = Math.min(first.length, second.length);
  const longer = Math.max(first.length, second.length);
  for (let shift = 0; shift < shorter; shift++) {
    for (let i = 0; i < longer; i++) {
      const j = (i + shift) % shorter;
      yield first.length === longer ? [first[i]!, second[j]!] : [first[j]!, second[i]!];
    }
  }
}

function* where(pairs: Iterable<Pair>, isWanted: (pair: Pair) => boolean): Generator<Pair> {
  for (const pair of pairs) if (isWanted(pair)) yield pair;
}

function* takeTurns(families: Generator<Pair>[]): Generator<Pair> {
  const remaining = new Set(families);
  while (remaining.size > 0) {
    for (const family of remaining) {
      const next = family.next();
      if (next.done) remaining.delete(family);
      else yield next.value;
    }
  }
}
