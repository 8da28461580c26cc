// Lets one simulation disrupt a workload of each independent group. Most rows disrupt only one workload.

import type { Trial, TrialResult } from '../experiment/trials.ts';
import type { Disruption, Outcome } from '../report.ts';
import { keyOf } from '../scenario.ts';
import type { Group } from './independence.ts';

export interface MergedTrials {
  trials: Trial[];
  /** Turns the results of `trials` into those of the given ones. */
  split(results: readonly TrialResult[]): TrialResult[];
}

/** The only group that a row can affect, if there is one. */
export function groupOfRow([first, ...others]: readonly Disruption[], groups: readonly Group[]): Group | undefined {
  const isLocal =
    first?.type === 'deletePod' ||
    first?.type === 'rollout' ||
    first?.type === 'release' ||
    first?.type === 'badRollout';
  return isLocal && others.length === 0 ? groups.find((group) => group.has(keyOf(first.workload))) : undefined;
}

const unaffected = ({ working: { before } }: Outcome): Outcome => ({
  verdict: 'unaffected',
  working: { before, fewest: before },
  reducedSeconds: 0,
  downSeconds: 0,
  deadTrafficSeconds: 0,
  staysDown: false,
  causes: [],
});

export function mergeTrials(given: readonly Trial[], groups: readonly Group[]): MergedTrials {
  const merged: (Trial & { kind: string; groups: Group[] })[] = [];
  const places = given.map(({ variant, disruptions }) => {
    const group = groupOfRow(disruptions, groups);
    const kind = JSON.stringify([variant, group ? disruptions[0]!.type : disruptions]);
    let shared = merged.find((each) => each.kind === kind && !(group && each.groups.includes(group)));
    if (!shared) {
      shared = { variant, disruptions: group ? [] : disruptions, kind, groups: [] };
      merged.push(shared);
    }
    if (group) {
      shared.disruptions.push(...disruptions);
      shared.groups.push(group);
    }
    return { index: merged.indexOf(shared), group };
  });

  function resultOf(trial: Trial, { outcomes }: TrialResult, group: Group | undefined): TrialResult {
    const own = Object.entries(outcomes).map(([column, outcome]) => {
      const isReached = !group || group.has(column);
      return [column, isReached ? outcome : unaffected(outcome)] as const;
    });
    return { ...trial, outcomes: Object.fromEntries(own) };
  }
  return {
    trials: merged.map(({ variant, disruptions }) => ({ variant, disruptions })),
    split: (results) => places.map(({ index, group }, i) => resultOf(given[i]!, results[index]!, group)),
  };
}
