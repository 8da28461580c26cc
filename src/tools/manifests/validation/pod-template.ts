// The API server accepts a workload whose pods it will reject. This checks a pod made from the workload's template.

import type { PodTemplateSpec, ResourceQuota, StatefulSet } from '../../../kubernetes/api/generated/types.ts';
import { subQuantity } from '../../../kubernetes/api/quantity.ts';
import { inScope } from '../../../kubernetes/api/quota/scopes.ts';
import { usageOf } from '../../../kubernetes/api/quota/usage.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import type { FieldPath, Manifest } from '../manifest.ts';
import type { KubeObject } from '../object.ts';
import type { DryRun } from './dry-run.ts';
import { type Finding, valueAt } from './finding.ts';
import { statusFindings } from './responses.ts';

const pods = { group: '', resource: 'pods' };

export function templatePathOf(object: Manifest['object']): FieldPath | undefined {
  const path = object.kind === 'CronJob' ? ['spec', 'jobTemplate', 'spec', 'template'] : ['spec', 'template'];
  return findKind(object.apiVersion, object.kind) && valueAt(object, path) ? path : undefined;
}

function podOf(workload: KubeObject, path: FieldPath): Manifest['object'] {
  const { metadata, spec } = valueAt(workload, path) as PodTemplateSpec;
  const claims = ((workload as unknown as StatefulSet).spec.volumeClaimTemplates ?? [])
    .map(({ metadata: { name } }) => ({ name, persistentVolumeClaim: { claimName: name } }))
    .filter(({ name }) => !spec?.volumes?.some((volume) => volume.name === name));
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: '',
      generateName: 'pod-',
      namespace: workload.metadata.namespace,
      labels: metadata?.labels,
      annotations: metadata?.annotations,
    },
    spec: { ...spec, volumes: [...(spec?.volumes ?? []), ...claims] },
  } as Manifest['object'];
}

function* quotaShortfalls(pod: KubeObject, count: number, quotas: ResourceQuota[]): Generator<string> {
  for (const quota of quotas) {
    if (!inScope(quota, pods, pod)) continue;
    for (const [resource, { nanos }] of usageOf(pods, pod, 0)) {
      const hard = quota.status?.hard?.[resource];
      const used = quota.status?.used?.[resource] ?? '0';
      if (!hard || nanos <= 0n) continue;
      const fitting = Number(subQuantity(hard, used).nanos / nanos);
      if (fitting < count) {
        yield `ResourceQuota ${quota.metadata.name} has room for ${fitting} of the ${count} new pods (${resource}: ${used} of ${hard} used).`;
      }
    }
  }
}

export async function templateFindings(
  { result, live }: DryRun,
  path: FieldPath,
  dryRun: (pod: Manifest['object']) => Promise<DryRun>,
  listQuotas: () => Promise<ResourceQuota[]>,
): Promise<Finding[]> {
  if (!result) return [];
  const replicas = ['spec', 'replicas'];
  const defaultCount = live ? 0 : 1;
  const desired = Number(valueAt(result, replicas) ?? defaultCount);
  // Existing pods already count toward the quota.
  const existing = Number(valueAt(live, ['status', 'replicas']) ?? 0);
  const added = desired - existing;

  const pod = podOf(result, path);
  const response = await dryRun(pod);
  if (response.result && added > 1) {
    const shortfalls = [...quotaShortfalls(response.result, added, await listQuotas())];
    return shortfalls.map((message) => ({ path: replicas, severity: 'warning', message }));
  }
  if (added <= 0 && response.status?.message?.includes('exceeded quota')) return [];
  return statusFindings(pod, response).map((finding) => {
    const isQuotaError = finding.path[0] === 'kind' && finding.message.includes('quota');
    return {
      path: isQuotaError ? replicas : [...path, ...finding.path],
      severity: 'warning',
      message: `Its pods would be rejected. ${finding.message}`,
    };
  });
}
