// The words of a replay's banner and title.

import { pluralize } from '../../../lib/pluralize.ts';
import type { RefusedEviction } from '../../../whatif/experiment/evictions.ts';
import { causeWords, fieldText } from '../../../whatif/text/cause-text.ts';
import { outcomeText, seedsText } from '../../../whatif/text/cell-text.ts';
import { modelText } from '../../../whatif/text/model-text.ts';
import { disruptionsText, objectText } from '../../../whatif/text/names.ts';
import type { LiveState } from './live-outcome.ts';
import type { ReplayPlan } from './plan.ts';

export function describeReplay({ disruptions, object, cell, seeds, workloads }: ReplayPlan) {
  const inSeeds = seedsText(cell, seeds);
  return {
    disruption: disruptionsText(disruptions),
    object: objectText(object),
    prediction: inSeeds ? `${outcomeText(cell)} (${inSeeds})` : outcomeText(cell),
    model: modelText({ workloads }).join(' '),
    causes: cell.causes.map((cause) => ({
      hasField: cause.field !== undefined,
      field: fieldText(cause),
      ...causeWords(cause),
    })),
  };
}

export const replayTitle = ({ disruptions, object }: ReplayPlan): string =>
  `Replay: ${disruptionsText(disruptions)} (${objectText(object)})`;

/** The state at this moment. */
export function liveVerdict({ working, soFar }: LiveState): 'unaffected' | 'reduced' | 'down' {
  if (working === 0) return 'down';
  return working < soFar.working.before ? 'reduced' : 'unaffected';
}

/** It has no numbers, so that a change of it can be announced. */
export function liveStateText(live: LiveState): string {
  const verdict = liveVerdict(live);
  const state = verdict === 'unaffected' ? 'up' : verdict;
  return live.hasDeadTraffic ? `${state}, with dead traffic` : state;
}

/** "0 of 1 pod working. So far: down 42 s, dead traffic 42 s." */
export function liveDetailText({ working, soFar }: LiveState): string {
  const usual = Math.max(working, soFar.working.before);
  const pods = usual === 0 ? 'no pod is working.' : `${working} of ${pluralize(usual, 'pod')} working.`;
  const totals = [
    soFar.downSeconds > 0 && `down ${soFar.downSeconds} s`,
    soFar.deadTrafficSeconds > 0 && `dead traffic ${soFar.deadTrafficSeconds} s`,
  ].filter(Boolean);
  return totals.length > 0 ? `${pods} So far: ${totals.join(', ')}.` : pods;
}

export const refusalText = ({ namespace, pod }: RefusedEviction): string =>
  `The drain is blocked: the eviction of ${objectText({ kind: 'Pod', namespace, name: pod })} is refused.`;
