// The objects that admission looks up. A dry run stores nothing, so those earlier in the file are sent along with it.

import type { ResourceQuota } from '../../../kubernetes/api/generated/types.ts';
import type { FieldPath, Manifest } from '../manifest.ts';
import type { KubeObject } from '../object.ts';
import { valueAt } from './finding.ts';

const lookups: Record<string, { path: FieldPath; error: RegExp }> = {
  Namespace: { path: ['metadata', 'namespace'], error: /^namespaces "(.*)" not found$/ },
  ServiceAccount: { path: ['spec', 'serviceAccountName'], error: /serviceaccount "(.*)" not found$/ },
  PriorityClass: { path: ['spec', 'priorityClassName'], error: /no PriorityClass with name (.*) was found$/ },
  RuntimeClass: { path: ['spec', 'runtimeClassName'], error: /RuntimeClass "(.*)" not found$/ },
};

export const prerequisiteKinds = [...Object.keys(lookups), 'LimitRange', 'ResourceQuota', 'CustomResourceDefinition'];

/** Whether a change to another object can change a dry run. Services compete for cluster IPs and node ports. */
export const affectsAdmission = ({ kind }: { kind: string }, object: Manifest['object']): boolean =>
  prerequisiteKinds.includes(kind) ||
  /AdmissionPolicy|Webhook|StorageClass|ServiceCIDR|APIService/.test(kind) ||
  (kind === 'Service' && object.kind === kind);

export interface Missing {
  kind: string;
  name: string;
  path: FieldPath;
}

export function missingIn(message = ''): Missing | undefined {
  for (const [kind, { path, error }] of Object.entries(lookups)) {
    const name = error.exec(message)?.[1];
    if (name) return { kind, name, path };
  }
  return undefined;
}

/**
 * The result of a dry run, without what differs from run to run, and with the status that a quota's controller would
 * set.
 */
export function asPrerequisite(result: KubeObject): KubeObject {
  const { name, namespace, labels } = result.metadata;
  const object = { ...result, metadata: { name, namespace, labels } } as KubeObject;
  if (result.kind !== 'ResourceQuota') return object;
  const { spec, status } = result as unknown as ResourceQuota;
  const resources = Object.keys(spec?.hard ?? {});
  const used = Object.fromEntries(resources.map((resource) => [resource, status?.used?.[resource] ?? '0']));
  return { ...object, status: { hard: spec?.hard, used } } as KubeObject;
}

export const definesKind = (crd: KubeObject, { apiVersion, kind }: Manifest['object']): boolean =>
  crd.kind === 'CustomResourceDefinition' &&
  valueAt(crd, ['spec', 'names', 'kind']) === kind &&
  valueAt(crd, ['spec', 'group']) === apiVersion.split('/')[0];

export function affects(prerequisite: KubeObject, object: Manifest['object'], namespace: string): boolean {
  const { kind, metadata } = prerequisite;
  if (kind === 'CustomResourceDefinition') return definesKind(prerequisite, object);
  if (kind === 'Namespace') return metadata.name === namespace;
  return (metadata.namespace ?? namespace) === namespace;
}
