// Matches objects against ResourceQuota scopes (pkg/quota/v1/evaluator/core: podMatchesScopeFunc, pvcMatchesScopeFunc).

import type { PersistentVolumeClaim, Pod, ResourceQuota } from '../generated/types.ts';
import { qosClass } from '../helpers/qos.ts';
import type { GroupResource } from '../status.ts';

interface Requirement {
  scopeName: string;
  operator: string;
  values?: string[];
}

function requirementsOf({ spec }: ResourceQuota): Requirement[] {
  return [
    ...(spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: 'Exists' })),
    ...(spec?.scopeSelector?.matchExpressions ?? []),
  ];
}

/** Whether an object matches all of a quota's scopes. Kinds without scope support match only unscoped quotas. */
export function inScope(quota: ResourceQuota, { group, resource }: GroupResource, object: object): boolean {
  const requirements = requirementsOf(quota);
  if (requirements.length === 0) return true;
  if (group !== '') return false;
  if (resource === 'pods') return requirements.every((each) => podMatches(each, object as Pod));
  if (resource === 'persistentvolumeclaims')
    return requirements.every((each) => claimMatches(each, object as PersistentVolumeClaim));
  return false;
}

/** Evaluates the requirement as a label selector would, for a label whose values are `names`. Empty means unset. */
function selects({ operator, values = [] }: Requirement, names: readonly string[]): boolean {
  switch (operator) {
    case 'In':
      return names.some((name) => values.includes(name));
    case 'NotIn':
      return names.length === 0 || names.some((name) => !values.includes(name));
    case 'Exists':
      return names.length > 0;
    default:
      return names.length === 0;
  }
}

const nonEmpty = (names: readonly (string | undefined)[]): string[] =>
  names.filter((name): name is string => name !== undefined && name !== '');

export const isTerminating = ({ spec }: Pod): boolean => (spec.activeDeadlineSeconds ?? -1) >= 0;

function podMatches(requirement: Requirement, pod: Pod): boolean {
  const { spec } = pod;
  const bestEffort = () => qosClass(spec) === 'BestEffort' && spec.resources === undefined;
  switch (requirement.scopeName) {
    case 'Terminating':
      return isTerminating(pod);
    case 'NotTerminating':
      return !isTerminating(pod);
    case 'BestEffort':
      return bestEffort();
    case 'NotBestEffort':
      return !bestEffort();
    case 'CrossNamespacePodAffinity':
      return crossesNamespaces(spec);
    case 'PriorityClass':
      return selects(requirement, nonEmpty([spec.priorityClassName]));
    default:
      return false;
  }
}

/** Whether a pod's affinity refers to other namespaces. */
function crossesNamespaces({ affinity }: Pod['spec']): boolean {
  const terms = [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((rules) => {
    const required = rules?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const preferred = rules?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
    return [...required, ...preferred.map(({ podAffinityTerm }) => podAffinityTerm)];
  });
  return terms.some(
    ({ namespaces, namespaceSelector }) => (namespaces?.length ?? 0) > 0 || namespaceSelector !== undefined,
  );
}

function claimMatches(requirement: Requirement, { spec, status }: PersistentVolumeClaim): boolean {
  if (requirement.scopeName !== 'VolumeAttributesClass') return false;
  const names = nonEmpty([
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ]);
  return selects(requirement, names);
}
