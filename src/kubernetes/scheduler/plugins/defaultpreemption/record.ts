// Summarizes the dry run of a preemption for the trace.

import { type PreemptionRecord, preemptionCriteria } from '../../../../base/env/trace-payloads/scheduling.ts';
import type { Pod } from '../../../api/generated/types.ts';
import { podPriority } from '../../framework/helpers.ts';
import type { CycleState } from '../../framework/types.ts';
import { compareRanks, type DryRun, dryRunKey } from './index.ts';

/** Entries per list. */
const maxListed = 8;

/** Undefined if preemption did not evaluate any node in this cycle. */
export function preemptionRecord(state: CycleState, pod: Pod): PreemptionRecord | undefined {
  const dryRun = state.find<DryRun>(dryRunKey);
  if (!dryRun) return undefined;
  const unsuitable = new Map<string, PreemptionRecord['unsuitable'][number]>();
  for (const [node, { reasons }] of dryRun.refusals) {
    const reason = reasons.join(', ');
    const group = unsuitable.get(reason);
    if (group) {
      if (group.count < maxListed) group.nodes.push(node);
      group.count++;
    } else {
      unsuitable.set(reason, { reason, nodes: [node], count: 1 });
    }
  }
  // The sort is stable, so the first of equal candidates stays first, as in the plugin.
  const ranked = dryRun.candidates.toSorted((a, b) => compareRanks(a.rank, b.rank));
  return {
    priority: podPriority(pod),
    candidateCount: ranked.length,
    candidates: ranked.slice(0, maxListed).map(({ nodeName, victims, budgetViolations, rank }) => {
      const lostOn = preemptionCriteria.find((_, i) => rank[i] !== ranked[0]!.rank[i]);
      return {
        node: nodeName,
        victims: victims.slice(0, maxListed).map((victim) => {
          const { namespace = '', name } = victim.metadata;
          return { namespace, name, priority: podPriority(victim) };
        }),
        victimCount: victims.length,
        pdbViolations: budgetViolations,
        ...(lostOn && { lostOn }),
      };
    }),
    unsuitable: [...unsuitable.values()],
  };
}
