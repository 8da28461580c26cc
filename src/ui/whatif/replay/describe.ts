// The words of a replay's banner and title.

import { pluralize } from '../../../base/lib/pluralize.ts';
import type { Cause } from '../../../experiments/whatif/causes/cause.ts';
import { causeText } from '../../../experiments/whatif/causes/types/index.ts';
import type { RefusedEviction } from '../../../experiments/whatif/experiment/evictions.ts';
import type { Outcome, Verdict } from '../../../experiments/whatif/report.ts';
import { adviceWords } from '../../../experiments/whatif/text/advice-text.ts';
import { conditionText, dropText, outcomeText } from '../../../experiments/whatif/text/cell-text.ts';
import { fieldText } from '../../../experiments/whatif/text/field-text.ts';
import { modelText } from '../../../experiments/whatif/text/model-text.ts';
import { disruptionsText, objectText } from '../../../experiments/whatif/text/names.ts';
import { shownCauses } from '../../../experiments/whatif/text/shown-causes.ts';
import type { LiveState } from './live-outcome.ts';
import type { ReplayPlan } from './plan.ts';

/** For the causes that have no field. */
const causeNames: Partial<Record<Cause['type'], string>> = {
  cycle: 'a cycle of its pods',
  controlPlaneDown: 'the outage of the control plane',
  fewNodes: 'too few nodes',
  noBudget: 'a missing PodDisruptionBudget',
  nodeFailureDetection: 'node failure detection',
  noNodeLeft: 'the loss of every node',
  podsRejected: 'the rejection of new pods',
  quorumLost: 'the loss of quorum in etcd',
  rejectedByPlugin: 'a scheduler plugin',
};

function withoutFieldText({ type }: Cause): string {
  const name = causeNames[type];
  return name ? `Decided by ${name}, not by a field.` : 'No deciding field was found.';
}

/** For a cell that fails because pods are removed, "reduced" alone would not say how many. */
function withDropText(outcome: Outcome): string {
  const drop = outcome.hasDeadTrafficAtStart ? undefined : dropText(outcome);
  return drop ? `${outcomeText(outcome)}, ${drop}` : outcomeText(outcome);
}

type Described = Pick<ReplayPlan, 'advice' | 'cell' | 'disruptions' | 'object' | 'seeds' | 'workloads'>;

export function describeReplay({ advice, disruptions, object, cell, seeds, workloads }: Described) {
  const condition = conditionText(cell, seeds);
  const outcome = withDropText(cell);
  return {
    disruption: disruptionsText(disruptions),
    object: objectText(object),
    outcome,
    prediction: condition ? `${outcome} (${condition})` : outcome,
    model: modelText({ workloads }).join(' '),
    tested: advice && adviceWords(advice, cell),
    /** The first one decided the outcome. */
    causes: shownCauses(cell).map((cause) => ({
      cause,
      withoutField: cause.field === undefined ? withoutFieldText(cause) : undefined,
      field: fieldText(cause),
      explanation: causeText(cause),
    })),
  };
}

export const replayTitle = ({ disruptions, object }: ReplayPlan): string =>
  `Replay: ${disruptionsText(disruptions)} (${objectText(object)})`;

/** The state at this moment. */
function liveVerdict({ working, soFar }: LiveState): 'unaffected' | 'reduced' | 'down' {
  if (working === 0) return 'down';
  return working < soFar.working.before ? 'reduced' : 'unaffected';
}

export function liveGlyph(live: LiveState): Verdict {
  if (live.isFinished && live.outcome.verdict === 'neverSettles') return 'neverSettles';
  const verdict = liveVerdict(live);
  return verdict === 'unaffected' && live.hasDeadTraffic ? 'reduced' : verdict;
}

/** It has no numbers, so that a change of it can be announced. */
export function liveStateText(live: LiveState): string {
  const verdict = liveVerdict(live);
  const state = verdict === 'unaffected' ? 'up' : verdict;
  return live.hasDeadTraffic ? `${state}, with dead traffic` : state;
}

/** "0 of 1 pod working." */
export function workingText({ working, soFar }: LiveState): string {
  const usual = Math.max(working, soFar.working.before);
  return usual === 0 ? 'no pod is working.' : `${working} of ${pluralize(usual, 'pod')} working.`;
}

/** "So far: down 42 s, dead traffic 42 s." Empty if there was neither. */
export function totalsText({ seconds, soFar }: LiveState): string {
  // The meter rounds any duration up to a second.
  const duration = (total: number) => (total > seconds ? `<${total} s` : `${total} s`);
  const totals = [
    soFar.downSeconds > 0 && `down ${duration(soFar.downSeconds)}`,
    soFar.deadTrafficSeconds > 0 && `dead traffic ${duration(soFar.deadTrafficSeconds)}`,
  ].filter(Boolean);
  return totals.length > 0 ? `So far: ${totals.join(', ')}.` : '';
}

/** The outcome of a finished replay, in the table's words. */
export const measuredText = ({ outcome }: LiveState, { causes }: Outcome): string =>
  withDropText({ ...outcome, causes });

export const refusalText = ({ namespace, pod }: RefusedEviction): string =>
  `The drain is blocked: the eviction of ${objectText({ kind: 'Pod', namespace, name: pod })} is refused.`;
