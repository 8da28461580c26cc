// The order of a build's output, and `sortOptions`.

import type { KubeObject } from '../object.ts';
import { idOf } from './item.ts';
import type { Kustomization } from './schema.ts';

const early = [
  'Namespace',
  'ResourceQuota',
  'StorageClass',
  'CustomResourceDefinition',
  'ServiceAccount',
  'PodSecurityPolicy',
  'Role',
  'ClusterRole',
  'RoleBinding',
  'ClusterRoleBinding',
  'ConfigMap',
  'Secret',
  'Endpoints',
  'Service',
  'LimitRange',
  'PriorityClass',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'Deployment',
  'StatefulSet',
  'CronJob',
  'PodDisruptionBudget',
];
const late = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'];

/** An empty group, version or namespace sorts last, because "~" follows all letters and digits. */
function sortKey(object: KubeObject): string {
  const { group, version, kind, namespace, name } = idOf(object);
  return `${group || '~G'}_${version || '~V'}_${kind}\0${namespace || '~X'}|${name}`;
}

export function sortObjects(
  objects: KubeObject[],
  { order, legacySortOptions }: NonNullable<Kustomization['sortOptions']>,
): KubeObject[] {
  if (order !== 'fifo' && order !== 'legacy')
    throw new Error("the field 'sortOptions.order' must be one of [fifo, legacy]");
  if (order === 'fifo' && legacySortOptions) {
    throw new Error(
      "the field 'sortOptions.legacySortOptions' is set but the selected sort order is 'fifo', not 'legacy'",
    );
  }
  if (order === 'fifo') return objects;
  const { orderFirst = [], orderLast = [] } = legacySortOptions ?? { orderFirst: early, orderLast: late };
  /** Negative for the first kinds, positive for the last ones, and 0 for all others. */
  const rank = ({ kind }: KubeObject) => {
    if (orderFirst.includes(kind)) return orderFirst.indexOf(kind) - orderFirst.length;
    return orderLast.indexOf(kind) + 1;
  };
  const isCoreNamespace = ({ apiVersion, kind }: KubeObject) => kind === 'Namespace' && apiVersion === 'v1';
  return objects.toSorted((a, b) => {
    const byRank = rank(a) - rank(b);
    if (byRank !== 0) return byRank;
    // The core Namespace precedes custom kinds of that name.
    if (a.kind === b.kind && isCoreNamespace(a) !== isCoreNamespace(b)) return isCoreNamespace(a) ? -1 : 1;
    return sortKey(a) < sortKey(b) ? -1 : 1;
  });
}
