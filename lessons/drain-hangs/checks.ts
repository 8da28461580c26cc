import type { Node, PodDisruptionBudget } from '../../src/kubernetes/api/generated/types.ts';
import { matches } from '../../src/kubernetes/api/selection/requirement.ts';
import { type Check, isReady } from '../../src/lessons/check.ts';
import { count, podsOf, running } from '../_helpers/queries.ts';

export const checks: Record<string, Check> = {
  resting: async (look) => {
    const budgets = await look.list<PodDisruptionBudget>('/apis/policy/v1/namespaces/default/poddisruptionbudgets');
    const budget = budgets.find(({ spec }) => spec?.selector && matches(spec.selector, { app: 'shipping' }));
    if (!budget) return 'No PodDisruptionBudget selects app=shipping any more. Recreate it, or press Reset.';
    if (!running(look, 'node').includes('node-1')) return 'node-1 is switched off. Start it, and drain it instead.';
    const pods = await podsOf(look, 'shipping');
    const remaining = pods.filter(({ spec }) => spec.nodeName === 'node-1').length;
    if (remaining > 0) return `node-1 still has ${count(remaining, 'shipping pod')}.`;
    const node = await look.get<Node>('/api/v1/nodes/node-1');
    if (!node?.spec?.unschedulable) return 'node-1 is not cordoned, so new pods can still be scheduled to it.';
    const ready = pods.filter(isReady).length;
    if (ready < 2) return `${ready} of 2 shipping pods are ready.`;
    const kept = budget.status?.desiredHealthy ?? 0;
    return kept >= 2 || `The PodDisruptionBudget now keeps ${count(kept, 'pod')} available; it must keep 2.`;
  },
};
