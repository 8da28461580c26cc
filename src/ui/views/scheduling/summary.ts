// The sentences of the scheduling view: the outcome of an attempt, its text form, and why a pod has no attempt.

import type { PreemptionCandidate } from '../../../base/env/trace-payloads/scheduling.ts';
import { formatList } from '../../../explain/explanation.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { counted } from '../../common/counted.ts';
import type { Attempt } from './attempts.ts';
import { feasibleCount, formatScore, nodeNames, pluginLabel, type Row, type Table } from './table.ts';

export function describeOutcome({ cycle, failure, event }: Attempt): string {
  if (!cycle) return `The attempt failed with an error: ${failure?.message}`;
  if (cycle.nodes === 0) return 'The cluster has no nodes.';
  const { chosen, scores = [], tied = 1 } = cycle;
  if (!chosen) {
    const candidate = failure?.preemption?.candidates[0];
    if (candidate)
      return `No node is feasible, so it preempts ${counted(candidate.victimCount, 'pod')} on ${candidate.node}.`;
    return 'No node is feasible.';
  }
  if (failure) return `${chosen} was chosen, but binding failed: ${failure.message}`;
  if (cycle.nominated) return `Its nominated node, ${chosen}, is feasible.`;
  const [best, second] = scores;
  if (!best || !second) return `${chosen} is the only feasible node.`;
  if (tied > 1) {
    const how = event.gate === 'schedule' ? 'at random' : 'as the first of them';
    return `${tied} nodes tie for the highest score. ${chosen} was chosen ${how}.`;
  }

  const differences = Object.entries(best.parts)
    .map(([plugin, points]) => ({ plugin, lead: points - (second.parts[plugin] ?? 0) }))
    .filter(({ lead }) => lead !== 0)
    .sort((a, b) => b.lead - a.lead)
    .map(({ plugin, lead }) => `${pluginLabel(plugin)} ${lead > 0 ? '+' : '−'}${formatScore(Math.abs(lead))}`);
  return `${chosen} leads ${second.node} by ${formatScore(best.total - second.total)} (${differences.join(', ')}).`;
}

export const describeFeasible = ({ cycle }: Attempt): string =>
  cycle ? `${feasibleCount(cycle)} of ${counted(cycle.nodes, 'node')} found feasible` : '';

const consequences = { filter: 'A filter was skipped', score: 'A score was left out' };

/** One sentence for each extender failure that did not stop the attempt. */
export const describeIgnoredErrors = ({ cycle }: Attempt): string[] =>
  (cycle?.ignoredErrors ?? []).map(({ point, message }) => `${consequences[point]}: ${message}`);

/** What happened after filtering failed, if preemption evaluated no node. */
export function describePostFilter({ cycle, failure, event }: Attempt): string | undefined {
  if (!cycle?.nodes || cycle.chosen || failure?.preemption || event.gate !== 'schedule') return undefined;
  if (cycle.rejected.every(({ preFilter }) => preFilter) && failure?.message === 'not found')
    return 'Preemption was not tried, because the pod was rejected at PreFilter.';
  if (!failure) return 'Next, the PostFilter plugins run. They may preempt other pods.';
  return failure.message ? `PostFilter: ${failure.message}` : 'No PostFilter plugin tried to make room.';
}

const criteria = {
  pdbViolations: 'More PodDisruptionBudget violations',
  highestPriority: 'Has a victim of higher priority',
  prioritySum: 'More victims, or a higher sum of priorities',
  victimCount: 'More victims',
  startTime: 'Its victims have been running longer',
};

export function describeCandidate({ lostOn }: PreemptionCandidate, rank: number): string {
  if (rank === 0) return 'Nominated node';
  return lostOn ? criteria[lostOn] : 'Equally good, but evaluated later';
}

const verdictLabels = { passed: 'Passed', rejected: 'Rejected by', 'not run': 'Not run:' };

function describeResult({ score, result, reason, observed }: Row): string {
  if (score) {
    const terms = score.terms.map((term) => `${term.plugin} ${formatScore(term.score)} × ${term.weight}`);
    return `Score: ${terms.join(' + ')} = ${formatScore(score.total)}.`;
  }
  const label = result === 'rejected' ? 'Reason: ' : '';
  const observation = observed ? ` (${observed})` : '';
  return `${label}${reason}${observation}.`;
}

export function describeRow(row: Row, { filters }: Table): string {
  const sentences = [`${nodeNames(row)}: ${row.result}.`];
  for (const [verdict, label] of Object.entries(verdictLabels)) {
    const names = filters.filter((_, i) => row.verdicts[i] === verdict).map(({ name }) => pluginLabel(name));
    if (names.length > 0) sentences.push(`${label} ${names.join(', ')}.`);
  }
  sentences.push(describeResult(row));
  return sentences.join(' ');
}

/** Why the trace has no attempt for a pod. `boundBy` is the user who created its Binding, if that is in the trace. */
export function describeNoAttempt({ metadata, spec, status }: Pod, boundBy?: string): { title: string; text: string } {
  const { nodeName, schedulingGates = [], schedulerName = 'default-scheduler' } = spec;
  const bypassed = 'Bypassed the scheduler';
  if (metadata.annotations?.['kubernetes.io/config.mirror'])
    return { title: bypassed, text: `It is a static pod, which the kubelet of ${nodeName} runs from a manifest file.` };
  // A Binding sets the field without becoming its manager.
  const setsNodeName = (fields: unknown) =>
    (fields as Record<string, Record<string, unknown>>)?.['f:spec']?.['f:nodeName'];
  if (nodeName && !boundBy && metadata.managedFields?.some(({ fieldsV1 }) => setsNodeName(fieldsV1)))
    return {
      title: bypassed,
      text: `Its manifest sets spec.nodeName to ${nodeName}, so no node was filtered or scored.`,
    };
  if (nodeName && boundBy && boundBy !== 'system:kube-scheduler')
    return {
      title: 'Bound by another client',
      text: `${boundBy} bound it to ${nodeName}. The trace has no record of how it chose the node.`,
    };
  if (schedulingGates.length > 0)
    return {
      title: 'Held by scheduling gates',
      text: `No node is evaluated until spec.schedulingGates is empty. Remaining: ${formatList(schedulingGates.map(({ name }) => name))}.`,
    };
  const message = status?.conditions?.find(
    ({ type, reason }) => type === 'PodScheduled' && reason !== 'SchedulingGated',
  )?.message;
  if (nodeName || message) {
    const known = nodeName ? `It is bound to ${nodeName}.` : `Its PodScheduled condition says: “${message}”`;
    const other =
      schedulerName === 'default-scheduler'
        ? ''
        : ` If ${schedulerName} is a separate program, it records no decisions.`;
    return {
      title: 'The decision is not in the trace',
      text: `${known} The trace holds only recent events, and starts empty after a reload.${other}`,
    };
  }
  return { title: `Waiting for ${schedulerName}`, text: 'No attempt has been recorded yet.' };
}
