// Why the API server refused to create a workload's pods.

import type { Deployment, Pod, ResourceQuota } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { compareQuantity, formatQuantity, parseQuantity } from '../../../kubernetes/api/quantity.ts';
import { addTo } from '../../../kubernetes/api/quota/pod-resources.ts';
import { inScope } from '../../../kubernetes/api/quota/scopes.ts';
import { usageOf } from '../../../kubernetes/api/quota/usage.ts';
import { resourceQuotas } from '../../../kubernetes/client/index.ts';
import type { Cause } from './cause.ts';
import { allPods, type Subject } from './subject.ts';

const podResource = { group: '', resource: 'pods' };

/** The entry of spec.hard that one more such pod would exceed. */
function exceededLimit(quota: ResourceQuota, pod: Pod): string | undefined {
  if (!inScope(quota, podResource, pod)) return undefined;
  const usage = usageOf(podResource, pod, /* now */ 0);
  return Object.entries(quota.spec?.hard ?? {}).find(([resource, hard]) => {
    if (!usage.has(resource)) return false;
    addTo(usage, resource, parseQuantity(quota.status?.used?.[resource] ?? '0'));
    return compareQuantity(formatQuantity(usage.get(resource)!), hard) > 0;
  })?.[0];
}

function quotaCause(subject: Subject): Cause | undefined {
  const { evidence, name, podSpec } = subject;
  // A real pod has the defaults of any LimitRange.
  const spec = allPods(subject)[0]?.pod.spec ?? podSpec;
  const pod = { metadata: { name: name.name, namespace: name.namespace }, spec } as Pod;
  for (const quota of evidence.world.all(resourceQuotas)) {
    const { namespace } = quota.metadata;
    const resource = namespace === name.namespace ? exceededLimit(quota, pod) : undefined;
    if (resource === undefined) continue;
    const object = { kind: 'ResourceQuota', namespace, name: quota.metadata.name };
    return {
      type: 'quota',
      workload: name,
      object,
      field: `spec.hard.${resource}`,
      value: quota.spec?.hard?.[resource],
    };
  }
  return undefined;
}

/** StatefulSets and DaemonSets have no condition for it. A pod that is missing while the others are ready shows it. */
function lacksPods(subject: Subject): boolean {
  const { kind } = subject.name;
  if (kind !== 'StatefulSet' && kind !== 'DaemonSet') return false;
  const { spec, status } = subject.object;
  const present = allPods(subject).filter(({ goneAt }) => goneAt === undefined);
  const desired = status?.desiredNumberScheduled ?? spec?.replicas ?? 1;
  return present.length < desired && present.every(({ pod }) => isReady(pod));
}

export function admissionCause(subject: Subject): Cause | undefined {
  const conditions = (subject.object as Deployment).status?.conditions ?? [];
  const failure = conditions.find(({ type, status }) => type === 'ReplicaFailure' && status === 'True');
  if (!failure && !lacksPods(subject)) return undefined;
  const quota = quotaCause(subject);
  if (quota || !failure?.message) return quota;
  return { type: 'podsRejected', message: failure.message, object: subject.name };
}
