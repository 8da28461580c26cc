import type { PriorityClass } from '../../../src/kubernetes/api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../../src/kubernetes/api/selection/labels.ts';
import { criterion, must, read, rolledOut, same } from '../../_helpers/criteria.ts';

export const checks = {
  priority: criterion(async (look, { ns, app }) => {
    const current = await look.get<PriorityClass>(`/apis/scheduling.k8s.io/v1/priorityclasses/${ns}-high`);
    for (const { metadata, spec } of await rolledOut(look, app, 2))
      must(
        spec.priority === current?.value && spec.preemptionPolicy === current?.preemptionPolicy,
        `${metadata.name} has the priority ${spec.priority} and the policy ${spec.preemptionPolicy}, from an earlier version of the class.`,
      );
  }),
  spread: criterion(async (look, { app, skew }) => {
    const { metadata, spec } = (await read(look, 'Deployment', app)).spec.template;
    const constraint = spec?.topologySpreadConstraints?.find((each) => each.topologyKey === 'kubernetes.io/hostname');
    must(constraint, 'The pod template has no spread constraint with the topologyKey kubernetes.io/hostname.');
    const { maxSkew, labelSelector, matchLabelKeys = [] } = constraint;
    same('maxSkew', maxSkew, skew);
    for (const { topologyKey, whenUnsatisfiable } of spec?.topologySpreadConstraints ?? [])
      same(`whenUnsatisfiable for ${topologyKey}`, whenUnsatisfiable, 'ScheduleAnyway');
    must(
      !spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length,
      'A required pod anti-affinity leaves a pod Pending when the pods cannot be spread.',
    );
    const { matchLabels = {}, matchExpressions = [] } = labelSelector ?? {};
    must(
      Object.keys(matchLabels).length + matchExpressions.length + matchLabelKeys.length > 0,
      "The constraint's labelSelector is empty, so it counts no pods.",
    );
    must(
      labelSelector && selectorMatches(labelSelectorAsSelector(labelSelector), metadata?.labels),
      `The constraint's labelSelector does not match the pods of ${app}.`,
    );
  }),
};
