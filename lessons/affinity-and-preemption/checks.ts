import { type Check, isReady } from '../../src/lessons/check.ts';
import { podsOf } from '../_helpers/queries.ts';

export const checks: Record<string, Check> = {
  'anti-affinity': async (look) => {
    const pods = await podsOf(look, 'broker');
    const nodes = pods.flatMap(({ spec }) => spec.nodeName ?? []);
    if (new Set(nodes).size < nodes.length)
      return 'Two broker pods share a node. The labelSelector of the rule must match their own labels.';
    if (pods.filter(isReady).length < 2) return 'Fewer than 2 broker pods are ready.';
    const blocked = pods.filter(({ status }) =>
      status?.conditions?.some(({ type, message }) => type === 'PodScheduled' && message?.includes('anti-affinity')),
    );
    return nodes.length + blocked.length >= 3 || 'The scheduler has not processed 3 broker pods yet.';
  },

  spread: async (look) => {
    const pods = (await podsOf(look, 'recommender')).filter(
      (pod) => isReady(pod) && pod.spec.topologySpreadConstraints,
    );
    if (pods.length < 4) return `${pods.length} of 4 recommender pods have the constraint and are ready.`;
    const inZoneA = pods.filter(({ spec }) => spec.nodeName === 'node-1').length;
    const inZoneB = pods.length - inZoneA;
    return (
      Math.abs(inZoneA - inZoneB) <= 1 ||
      `zone-a has ${inZoneA} of the pods and zone-b has ${inZoneB}. Check maxSkew and labelSelector.`
    );
  },
};
