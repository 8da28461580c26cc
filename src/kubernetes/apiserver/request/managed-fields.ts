// Records in managedFields which manager set each field.

import { compareElsewhere, foreignVersions, type Versions } from '../../api/managed-fields/across-versions.ts';
import { updateManagedFields } from '../../api/managed-fields/index.ts';
import type { KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';

/** Identifies a write in managedFields. */
export interface Writer {
  manager: string;
  subresource: string;
  /** metav1.Time */
  time: string;
}

/** What the status endpoint of a type ignores besides the spec. */
const resetByStatus: Record<string, string[]> = {
  Pod: ['metadata.ownerReferences'],
  Deployment: ['metadata.labels'],
  VolumeAttachment: ['metadata'],
};

export function fieldManagerOptions(resource: ResourceInfo, { manager, subresource, time }: Writer) {
  const hasStatus = resource.subresources.some(({ name }) => name === 'status');
  const resetFields: string[] = [];
  if (subresource === 'status') resetFields.push('spec', ...(resetByStatus[resource.type] ?? []));
  else if (hasStatus) resetFields.push('status');
  if (resource.type === 'CertificateSigningRequest') resetFields.push('spec');
  if (subresource === 'status' && resource.custom) resetFields.push('metadata');
  const { type, schema } = resource;
  return { type, schema, manager, time, subresource, resetFields };
}

/** Updates managedFields for a write other than an apply. */
export function trackWrite(
  resource: ResourceInfo,
  object: KubeObject,
  old: KubeObject | undefined,
  writer: Writer,
): void {
  const { metadata } = updateManagedFields(object, old, fieldManagerOptions(resource, writer));
  object.metadata = metadata;
}

/** Like trackWrite, but handles fields that are managed through other API versions. */
export async function trackChange(
  resource: ResourceInfo,
  object: KubeObject,
  old: KubeObject,
  writer: Writer,
  versions: Versions,
): Promise<void> {
  const foreign = foreignVersions(object.metadata.managedFields ? object : old);
  if (foreign.length === 0) return trackWrite(resource, object, old, writer);
  const elsewhere = await compareElsewhere(old, object, foreign, versions);
  const write = { ...fieldManagerOptions(resource, writer), elsewhere, versions };
  object.metadata = updateManagedFields(object, old, write).metadata;
}
