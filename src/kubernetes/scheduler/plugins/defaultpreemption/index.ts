// Evicts lower-priority pods on the least disruptive node. Upstream: plugins/defaultpreemption, framework/preemption.
//
// Invariants: victims have lower priority than the preemptor. Nothing is evicted unless the preemptor then fits
// alongside the node's nominated pods. PodDisruptionBudgets (PDBs) are respected where possible. A pod has one
// preemption in progress at a time. Evictions are asynchronous and do not block the next cycle.

import { randomInt } from '../../../../base/env/random.ts';
import { messageOf } from '../../../../base/lib/errors.ts';
import { getOrInsert } from '../../../../base/lib/maps.ts';
import type { Pod } from '../../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../../api/selection/labels.ts';
import type { NodeInfo } from '../../cache/node-info.ts';
import { fitErrorMessage } from '../../framework/fit-error.ts';
import type { Framework } from '../../framework/framework.ts';
import { podPriority } from '../../framework/helpers.ts';
import { NodeResultCache } from '../../framework/node-result-cache.ts';
import {
  type CycleState,
  type Handle,
  type Plugin,
  type PostFilterResult,
  type Status,
  unresolvable,
  unschedulable,
} from '../../framework/types.ts';

export interface PreemptionOptions {
  handle: Handle;
  /** Evicts a victim in favour of the preemptor; resolves when the server has accepted. */
  evict: (victim: Pod, preemptor: Pod, nodeName: string) => Promise<void>;
  /** Clears the nomination of a lower-priority pod on the chosen node. */
  withdraw: (pod: Pod) => Promise<void>;
  /** Called if an eviction fails, to requeue the preemptor. */
  onFailure: (preemptor: Pod, error: unknown) => void;
  /** Lets extenders filter the candidates, keyed by node. Rejects if a non-ignorable extender fails. */
  consultExtenders?:
    | ((pod: Pod, candidates: ReadonlyMap<string, Way>) => Promise<ReadonlyMap<string, Way>>)
    | undefined;
  /** A function, because the framework is built after its plugins. */
  framework: () => Framework;
}

/** One way to make room on a node: the pods to evict, and how many of those evictions violate a PDB. */
export interface Way {
  victims: Pod[];
  budgetViolations: number;
}

interface Candidate extends Way {
  nodeName: string;
  /** Compared lexicographically; the lowest wins. */
  rank: readonly number[];
}

/** The result of evaluating the nodes, which is stored in the cycle state for the trace. */
export interface DryRun {
  candidates: readonly Candidate[];
  refusals: ReadonlyMap<string, Status>;
}
export const dryRunKey = 'DefaultPreemption/dryRun';

/** How many candidates to find before choosing: the larger of a percentage of nodes and an absolute number. */
export interface PreemptionArgs {
  minCandidateNodesPercentage?: number;
  minCandidateNodesAbsolute?: number;
}

export function defaultPreemption(options: PreemptionOptions, args: PreemptionArgs = {}): Plugin {
  const { handle, evict, withdraw, onFailure } = options;
  const { minCandidateNodesPercentage = 10, minCandidateNodesAbsolute = 100 } = args;
  /** Pods whose victims are being evicted. */
  const preempting = new Set<string>();
  const outcomes = new NodeResultCache<Candidate | Status>(handle);

  /** Returns a function that simulates preemption on a node, with caching where possible. */
  function dryRun(state: CycleState, pod: Pod): (node: NodeInfo) => Candidate | Status {
    const framework = options.framework();
    const select = (node: NodeInfo) => selectVictims(framework, handle, state, pod, node);
    const { signature, others } = framework.sign(state, pod);
    if (others.length > 0) return select;
    const budgets = handle.disruptionBudgets().map(({ metadata }) => [metadata.uid, metadata.resourceVersion]);
    const known = outcomes.of(JSON.stringify([signature, budgets]));
    return (node) => known.at(node.index, pod, select);
  }

  function evictVictims(pod: Pod, { nodeName, victims }: Candidate): void {
    const uid = pod.metadata.uid ?? '';
    const displaced = handle.nominatedPods(nodeName).filter((other) => podPriority(other) < podPriority(pod));
    preempting.add(uid);
    Promise.all([...victims.map((victim) => evict(victim, pod, nodeName)), ...displaced.map(withdraw)])
      .catch((error) => onFailure(pod, error))
      .finally(() => preempting.delete(uid));
  }

  return {
    name: 'DefaultPreemption',
    async postFilter(state, pod, rejected): Promise<PostFilterResult> {
      const ineligible = whyIneligible(pod, handle, preempting, rejected);
      if (ineligible) return { message: `preemption: ${ineligible}` };

      const refusals = new Map<string, Status>();
      const candidates: Candidate[] = [];
      const nodes = handle.nodes();
      const wanted = Math.max(
        Math.floor((nodes.length * minCandidateNodesPercentage) / 100),
        minCandidateNodesAbsolute,
      );
      const start = randomInt(handle.random, nodes.length);
      const outcomeOn = dryRun(state, pod);
      let hasNonViolating = false;
      for (let i = 0; i < nodes.length; i++) {
        // Keep searching while every candidate violates a PDB.
        if (candidates.length >= wanted && hasNonViolating) break;
        const info = nodes[(start + i) % nodes.length] as NodeInfo;
        const outcome =
          rejected.get(info.name)?.code === 'Unschedulable'
            ? outcomeOn(info)
            : unresolvable('Preemption is not helpful for scheduling');
        if ('reasons' in outcome) {
          refusals.set(info.name, outcome);
        } else {
          candidates.push(outcome);
          hasNonViolating ||= outcome.budgetViolations === 0;
        }
      }

      if (candidates.length === 0) {
        state.write(dryRunKey, { candidates, refusals } satisfies DryRun);
        const diagnosis = { rejected: refusals, preFilterMessage: '', rejectedBy: new Set<string>() };
        return { nominatedNodeName: '', message: `preemption: ${fitErrorMessage(nodes.length, diagnosis)}` };
      }

      let remaining: readonly Candidate[] = candidates;
      try {
        if (options.consultExtenders) remaining = await filterByExtenders(pod, candidates, options.consultExtenders);
      } catch (error) {
        return { message: `preemption: ${messageOf(error)}` };
      }
      if (remaining !== candidates) {
        for (const { nodeName } of candidates) {
          const isAccepted = remaining.some((each) => each.nodeName === nodeName);
          if (!isAccepted) refusals.set(nodeName, unresolvable('Rejected by an extender'));
        }
      }

      state.write(dryRunKey, { candidates: remaining, refusals } satisfies DryRun);
      const best = pickOne(remaining);
      if (!best) return { message: 'preemption: no candidate node for preemption' };
      evictVictims(pod, best);
      return { nominatedNodeName: best.nodeName, message: '' };
    },
  };
}

async function filterByExtenders(
  pod: Pod,
  candidates: readonly Candidate[],
  callExtenders: NonNullable<PreemptionOptions['consultExtenders']>,
): Promise<Candidate[]> {
  const remaining = await callExtenders(pod, new Map(candidates.map((candidate) => [candidate.nodeName, candidate])));
  return [...remaining].map(([nodeName, { victims, budgetViolations }]) => ({
    nodeName,
    victims,
    budgetViolations,
    rank: rankOf(victims, budgetViolations),
  }));
}

const isPreempted = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp !== undefined &&
  !!status?.conditions?.some(({ type, reason }) => type === 'DisruptionTarget' && reason === 'PreemptionByScheduler');

function whyIneligible(
  pod: Pod,
  handle: Handle,
  preempting: ReadonlySet<string>,
  rejected: ReadonlyMap<string, Status>,
): string | undefined {
  if (pod.spec.preemptionPolicy === 'Never') return 'not eligible due to preemptionPolicy=Never.';
  if (preempting.has(pod.metadata.uid ?? '')) return 'not eligible due to an ongoing preemption for this pod.';
  const nominated = pod.status?.nominatedNodeName;
  if (!nominated || rejected.get(nominated)?.code === 'UnschedulableAndUnresolvable') return undefined;
  const info = handle.node(nominated);
  const hasTerminatingVictim = [...(info?.pods.values() ?? [])].some(
    ({ pod: other }) => isPreempted(other) && podPriority(other) < podPriority(pod),
  );
  return hasTerminatingVictim ? 'not eligible due to a terminating pod on the nominated node.' : undefined;
}

/** Finds a minimal set of lower-priority pods whose eviction lets the pod fit on a node. */
function selectVictims(
  framework: Framework,
  handle: Handle,
  state: CycleState,
  pod: Pod,
  info: NodeInfo,
): Candidate | Status {
  const trial = info.clone();
  const trialState = state.clone();
  const lower = [...info.pods.values()]
    .map((existing) => existing.pod)
    .filter((other) => podPriority(other) < podPriority(pod));
  if (lower.length === 0) return unresolvable('No preemption victims found for incoming pod');
  for (const victim of lower) framework.removePod(trialState, pod, victim, trial);
  const nominated = handle.nominatedPods(info.name);
  const rejection = framework.filterWithNominated(trialState, pod, trial, nominated);
  if (rejection) return unschedulable(...rejection.reasons);

  // Reprieve as many as possible: PDB-protected pods first, each group in priority order.
  const { violating, others } = splitByBudget(lower.sort(moreImportant), handle);
  const victims: Pod[] = [];
  const reprieve = (candidate: Pod) => {
    framework.addPod(trialState, pod, candidate, trial);
    if (!framework.filterWithNominated(trialState, pod, trial, nominated)) return true;
    framework.removePod(trialState, pod, candidate, trial);
    victims.push(candidate);
    return false;
  };
  let budgetViolations = 0;
  for (const candidate of violating) {
    if (!reprieve(candidate)) budgetViolations++;
  }
  for (const candidate of others) reprieve(candidate);
  victims.sort(moreImportant);
  return { nodeName: info.name, victims, budgetViolations, rank: rankOf(victims, budgetViolations) };
}

/** Splits pods by whether evicting them, in order, would violate a PDB. */
function splitByBudget(pods: readonly Pod[], handle: Handle): { violating: Pod[]; others: Pod[] } {
  const allowed = new Map<string, number>();
  const violating: Pod[] = [];
  const others: Pod[] = [];
  for (const pod of pods) {
    let violates = false;
    for (const budget of handle.disruptionBudgets(pod.metadata.namespace ?? '')) {
      const selector = budget.spec.selector;
      if (!selector || !selectorMatches(labelSelectorAsSelector(selector), pod.metadata.labels)) continue;
      const key = `${budget.metadata.namespace}/${budget.metadata.name}`;
      const remaining = (allowed.get(key) ?? budget.status?.disruptionsAllowed ?? 0) - 1;
      allowed.set(key, remaining);
      if (remaining < 0) violates = true;
    }
    if (violates) violating.push(pod);
    else others.push(pod);
  }
  return { violating, others };
}

function moreImportant(a: Pod, b: Pod): number {
  return podPriority(b) - podPriority(a) || startOf(a) - startOf(b);
}

const starts = new WeakMap<Pod, number>();

function startOf(pod: Pod): number {
  return getOrInsert(starts, pod, () => Date.parse(pod.status?.startTime ?? pod.metadata.creationTimestamp ?? '') || 0);
}

/** Makes every priority non-negative, so that a further victim never lowers the sum. */
const priorityOffset = 0x80000000;

/** Prefers fewest PDB violations, lowest top priority, lowest priority sum, fewest victims, then latest start. */
function rankOf(victims: readonly Pod[], budgetViolations: number): readonly number[] {
  const top = victims[0] ? podPriority(victims[0]) : Number.NEGATIVE_INFINITY;
  const sum = victims.reduce((total, victim) => total + podPriority(victim) + priorityOffset, 0);
  const earliest = Math.min(...victims.filter((victim) => podPriority(victim) === top).map(startOf));
  return [budgetViolations, top, sum, victims.length, -earliest];
}

function pickOne(candidates: readonly Candidate[]): Candidate | undefined {
  let best: Candidate | undefined;
  for (const candidate of candidates) {
    if (!best || compareRanks(candidate.rank, best.rank) < 0) best = candidate;
  }
  return best;
}

export function compareRanks(a: readonly number[], b: readonly number[]): number {
  for (let i = 0; i < a.length; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    // Equal infinities, as of two candidates without victims, differ by NaN.
    if (difference !== 0 && !Number.isNaN(difference)) return difference;
  }
  return 0;
}
