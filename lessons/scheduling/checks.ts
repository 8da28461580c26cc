import type { Node } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { count, podNamed, podsOf } from '../_helpers/queries.ts';

const ssdNode = (look: Look) => look.get<Node>('/api/v1/nodes/node-2');

const dedicatedTaints = async (look: Look) =>
  (await ssdNode(look))?.spec?.taints?.filter(({ key }) => key === 'dedicated') ?? [];

const blocksScheduling = ({ effect }: { effect: string }) => effect !== 'PreferNoSchedule';

export const checks: Record<string, Check> = {
  archived: async (look) => {
    const pod = await podNamed(look, 'timeseries');
    if (!pod) return 'There is no pod named timeseries. Apply scheduling-timeseries.yaml.';
    const { nodeName } = pod.spec;
    if (nodeName === 'node-2') return true;
    if (nodeName)
      return `timeseries was scheduled to ${nodeName}, and pods never move. Press Reset, then label node-2.`;
    const storage = (await ssdNode(look))?.metadata.labels?.['storage'];
    return `timeseries is Pending. It requires storage=ssd, and node-2 has ${storage ? `storage=${storage}` : 'no storage label'}.`;
  },

  'kept-off': async (look) => {
    const taints = await dedicatedTaints(look);
    if (taints.length === 0) return 'node-2 has no taint with the key "dedicated" yet.';
    if (!taints.some(blocksScheduling)) return 'PreferNoSchedule only lowers the score of a node. Use NoSchedule.';
    const pods = await podsOf(look, 'search');
    const misplaced = pods.filter(({ spec }) => spec.nodeName === 'node-2').length;
    if (misplaced > 0)
      return `node-2 has ${count(misplaced, 'search pod')} from before the taint. Delete those pods, so that they are replaced on node-1.`;
    const running = pods.filter(({ spec, status }) => spec.nodeName === 'node-1' && status?.phase === 'Running').length;
    return running >= 6 || `${running} of 6 search pods are running on node-1.`;
  },

  'let-in': async (look) => {
    const pod = await podNamed(look, 'timeseries');
    if (!pod) return 'There is no pod named timeseries. Apply scheduling-timeseries.yaml.';
    const toleration = pod.spec.tolerations?.find(({ key }) => !key || key === 'dedicated');
    if (!toleration) return 'timeseries has no toleration for the key "dedicated".';
    const taint = (await dedicatedTaints(look)).find(blocksScheduling);
    if (!taint) return 'node-2 needs the taint dedicated=timeseries:NoSchedule for this task.';
    if (toleration.operator !== 'Exists' && (toleration.value ?? '') !== (taint.value ?? ''))
      return `timeseries tolerates dedicated=${toleration.value ?? ''}, but the taint is dedicated=${taint.value ?? ''}.`;
    if (toleration.effect && toleration.effect !== taint.effect)
      return `timeseries tolerates the effect ${toleration.effect}, but the taint has ${taint.effect}.`;
    return (
      (pod.spec.nodeName === 'node-2' && pod.status?.phase === 'Running') || 'timeseries is not running on node-2 yet.'
    );
  },

  letters: async (look) => {
    const pod = await podNamed(look, 'reports');
    if (!pod) return 'There is no pod named reports yet.';
    const {
      preferredDuringSchedulingIgnoredDuringExecution: preferred,
      requiredDuringSchedulingIgnoredDuringExecution: required,
    } = pod.spec.affinity?.nodeAffinity ?? {};
    if (pod.spec.nodeSelector || required) return 'reports has a hard requirement. Recreate it with only a preference.';
    if (!preferred?.some(({ preference }) => preference.matchExpressions?.some(({ key }) => key === 'storage')))
      return 'reports has no preferred node affinity for the storage label. Affinity is immutable, so recreate the pod.';
    if (pod.spec.nodeName === 'node-2')
      return 'reports was scheduled to node-2. Check that the node is tainted, then recreate the pod without a toleration.';
    return pod.status?.phase === 'Running' || 'reports is not running yet.';
  },
};
