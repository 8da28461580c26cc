// The causes for which a PodDisruptionBudget allows no eviction.

import { pluralize } from '../../base/lib/pluralize.ts';
import { type CauseFields, defineCauses } from '../causes/cause.ts';
import { code, formatList, namespaceFlag, type ObjectKey } from '../explanation.ts';

const listPods = ({ namespace }: ObjectKey) => `kubectl get pods${namespaceFlag(namespace)} --show-labels`;

export const budgetCauses = defineCauses({
  budgetSelectsNoPod: ({ object }: { object: ObjectKey }) => ({
    text: 'Its selector matches no pod, so it protects none.',
    advice: { text: "Make the selector match the pods' labels, or create the pods.", command: listPods(object) },
  }),
  budgetCannotCount: ({ object }: { object: ObjectKey }) => ({
    text: 'It allows no evictions, because its controller cannot determine the expected number of pods.',
    advice: { text: 'Set minAvailable to a number.', command: listPods(object) },
  }),
  budgetSelectsUnscalable: (cause: { object: ObjectKey; selector: string; kind: string; pods: string[] }) => ({
    text: `Its selector ${code(cause.selector)} matches pods of a ${cause.kind} (${formatList(cause.pods)}), which has no replica count. maxUnavailable and percentages need one.`,
    advice: {
      text: `Narrow the selector so that it leaves out the ${cause.kind}'s pods, or set minAvailable to a number.`,
      command: listPods(cause.object),
    },
  }),
  budgetLeavesNoRoom: () => ({
    text: 'The budget leaves no room even when every pod is healthy, so the wait has no end.',
    advice: 'Run more pods, lower minAvailable or raise maxUnavailable.',
  }),
  /** `stuckPod` is an unready pod that will not become ready by itself. */
  budgetAwaitsReadyPods(
    cause: Pick<CauseFields, 'edit'> & { needed: number; unready: string[]; stuckPod: ObjectKey | undefined },
  ) {
    const { needed, unready, stuckPod, edit } = cause;
    const lacking = unready[0]
      ? `${formatList(unready)} ${unready.length === 1 ? 'is' : 'are'} not ready`
      : 'the others are terminating, or do not exist';
    const text = `It needs ${pluralize(needed, 'healthy pod')} before it can spare one, but ${lacking}.`;
    if (!stuckPod) return text;
    const fixPod = `Fix the pod ${stuckPod.name}, which will not become ready by itself`;
    const advice = edit
      ? `${fixPod}, or let the budget allow the eviction of unhealthy pods.`
      : { text: `${fixPod}.`, command: `kubectl describe pod ${stuckPod.name}${namespaceFlag(stuckPod.namespace)}` };
    return { text, advice };
  },
});
