// Finds the pods that a policy was probably meant for, if it selects none.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { formatLabels } from '../../../kubernetes/api/selection/labels.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import { type ClusterReader, type KubeObject, keyOf } from '../../cluster-reader.ts';
import { closestMatch } from '../../explanation.ts';
import { field } from '../../observation.ts';
import { defectIn, labelsField, labelsPatch } from './observations.ts';
import { policyCauses } from './policy-causes.ts';

const kindSuffix = /^-(?:app|svc|service|deploy|deployment|pod)$/;

/** Whether `wanted` is a typo of `actual`, or `actual` with a suffix such as "-svc". */
const isNear = (wanted: string, actual: string) =>
  closestMatch(wanted, [actual], { sameDigits: true }) || kindSuffix.test(wanted.replace(actual, ''));

/** The pod's label that has this value, or this key and a similar value. */
function nearLabel({ metadata }: Pod, wantedKey: string, wantedValue: string) {
  return Object.entries(metadata.labels ?? {}).find(
    ([key, value]) => value === wantedValue || (key === wantedKey && isNear(wantedValue, value)),
  );
}

export async function missedByPolicy(
  reader: ClusterReader,
  policy: KubeObject,
  selector: Record<string, string> = {},
  pods: readonly Pod[],
): Promise<Cause | undefined> {
  const { namespace } = policy.metadata;
  const wanted = Object.entries(selector);
  const matches = ({ metadata }: Pod) => wanted.every(([key, value]) => metadata.labels?.[key] === value);
  if (wanted.length === 0 || (await reader.list<Pod>('Pod', namespace)).some(matches)) return undefined;
  // Its workload may be scaled to zero.
  for (const kind of ['Deployment', 'StatefulSet']) {
    for (const { spec } of await reader.list<KubeObject & { spec?: { template?: Pod } }>(kind, namespace)) {
      if (spec?.template?.metadata && matches(spec.template)) return undefined;
    }
  }

  const selectorName = policy.kind === 'NetworkPolicy' ? 'podSelector' : 'selector';
  const own = field(policy, `spec.${selectorName}.matchLabels`, formatLabels(selector));
  for (const pod of pods) {
    const missed = {
      ...defectIn(policy, own, labelsField(pod)),
      field: `spec.${selectorName}`,
      selector: { matchLabels: selector },
      // A policy that selects nothing causes no failure, so its advice must not replace the advice for a failure.
      relevance: 'incidental' as const,
      unapplied: false,
    };
    // A manifest without a namespace lands in the default one.
    if (namespace === 'default' && matches(pod))
      return policyCauses.policySelectsNoPod({ ...missed, meant: keyOf(pod) });
    const near = wanted.map(([key, value]) => nearLabel(pod, key, value));
    if (pod.metadata.namespace !== namespace || !near.every((each) => each !== undefined)) continue;
    const labels = Object.fromEntries(near);
    const edit = patchOf(own.object, { spec: { [selectorName]: { matchLabels: labelsPatch(selector, labels) } } });
    return policyCauses.policySelectsNoPod({ ...missed, meant: { ...keyOf(pod), labels }, edit });
  }
  return undefined;
}
