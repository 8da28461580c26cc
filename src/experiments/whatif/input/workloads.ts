// Uniform access to the kinds that keep pods running.

import type { Container, Job, PersistentVolumeClaim, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { keyOf, type ObjectName } from '../scenario.ts';

export const workloadKinds = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Pod'];

export interface PodTemplate {
  metadata?: { labels?: Record<string, string>; annotations?: Record<string, string>; finalizers?: string[] };
  spec: PodSpec;
}

export const isBuiltIn = ({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): boolean =>
  findKind(apiVersion, kind) !== undefined;

/** A custom resource may have the kind of a built-in one, as Knative's Service does. */
export const hasKind = (object: KubeObject, ...kinds: string[]): boolean =>
  kinds.includes(object.kind) && isBuiltIn(object);

/** The objects of a built-in kind, with the type that the API server has validated. */
export const ofKind = <T = KubeObject>(objects: readonly KubeObject[], kind: string): T[] =>
  objects.filter((object) => hasKind(object, kind)) as T[];

export const isWorkload = (object: KubeObject): boolean => hasKind(object, ...workloadKinds);

/** A workload, Job or CronJob. */
export const hasPods = (object: KubeObject): boolean => isWorkload(object) || hasKind(object, 'Job', 'CronJob');

export function nameOf({ kind, metadata: { namespace, name = '' } }: KubeObject): ObjectName {
  return namespace ? { kind, namespace, name } : { kind, name };
}

export const objectKey = (object: KubeObject): string => keyOf(nameOf(object));

/** The spec of a Job, or of a CronJob's template for Jobs. */
export const jobSpecOf = (object: KubeObject): Job['spec'] =>
  (object.kind === 'Job' ? object.spec : at(object, 'spec', 'jobTemplate', 'spec')) as unknown as Job['spec'];

/** Changes to the result change the workload or task. A Pod is its own template. */
export const templateOf = (workload: KubeObject): PodTemplate =>
  (workload.kind === 'Pod' ? workload : (jobSpecOf(workload) ?? workload.spec)?.['template']) as unknown as PodTemplate;

export const allContainers = ({ initContainers = [], containers }: PodSpec): Container[] => [
  ...initContainers,
  ...containers,
];

export const claimTemplatesOf = (workload: KubeObject): PersistentVolumeClaim[] =>
  (workload.spec?.['volumeClaimTemplates'] ?? []) as unknown as PersistentVolumeClaim[];

export const hasClaims = (workload: KubeObject): boolean =>
  claimTemplatesOf(workload).length > 0 ||
  (templateOf(workload).spec.volumes ?? []).some((volume) => volume.persistentVolumeClaim ?? volume.ephemeral);

/** The most pods that it has on `nodeCount` nodes, outside a rollout. It accepts objects that are not validated. */
export function podCountOf({ kind, spec }: KubeObject, nodeCount: number): number {
  if (kind === 'DaemonSet') return nodeCount;
  const replicas = spec?.['replicas'];
  return typeof replicas === 'number' ? Math.max(replicas, 0) : 1;
}
