// Access to DeviceClasses, ResourceClaims and ResourceSlices. Upstream: the framework's SharedDRAManager.

import type { DeviceClass, ResourceSlice, ResourceV1ResourceClaim } from '../../api/generated/types.ts';
import type { Assumable } from './volumes.ts';

export interface DeviceView {
  readonly claims: Assumable<ResourceV1ResourceClaim>;
  /** Claims whose allocation is not yet written to the API server, by UID. */
  readonly inFlight: Map<string, ResourceV1ResourceClaim>;
  deviceClass(name: string): DeviceClass | undefined;
  /** The DeviceClass that provides an extended resource (see classOffering). */
  classFor(resource: string): DeviceClass | undefined;
  slices(): readonly ResourceSlice[];
  /** Returns an unsubscribe function. */
  onClaimChange(callback: () => void): () => void;
}

const implicitResourcePrefix = 'deviceclass.resource.kubernetes.io/';

function newestFirst(a: DeviceClass, b: DeviceClass): number {
  const createdA = a.metadata.creationTimestamp ?? '';
  const createdB = b.metadata.creationTimestamp ?? '';
  if (createdA !== createdB) return createdA > createdB ? -1 : 1;
  return a.metadata.name < b.metadata.name ? -1 : 1;
}

/** Prefers the newest class, then the first by name. Each class also provides an implicit resource with its name. */
export function classOffering(classes: readonly DeviceClass[], resource: string): DeviceClass | undefined {
  if (resource.startsWith(implicitResourcePrefix)) {
    return classes.find(({ metadata }) => metadata.name === resource.slice(implicitResourcePrefix.length));
  }
  const providers = classes.filter(({ spec }) => spec.extendedResourceName === resource);
  return providers.sort(newestFirst)[0];
}
