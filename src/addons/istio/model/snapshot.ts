// The input of the translation, which is a pure function of these objects.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import { endpointSlices, type KubernetesObject, pods, secrets, services } from '../../../kubernetes/client/index.ts';
import type { ProxySnapshot } from '../../gateway-api/model/snapshot.ts';
import type { RouteSource } from '../../routing/model.ts';
import { istioResources, type MeshConfig, type ObjectLists } from '../api/index.ts';

export const watchedResources = { ...istioResources, services, endpointSlices, pods, secrets };

/** Each list is sorted oldest first. */
export interface Snapshot extends ObjectLists<typeof watchedResources> {
  mesh: MeshConfig;
  /** Absent while Gateway API's CRDs are not installed. */
  gatewayApi?: ProxySnapshot;
  /** Called, possibly more than once, for an object that cannot be applied in full. */
  report(object: KubernetesObject, problem: string): void;
}

export const sourceOf = (
  { apiVersion = '', kind = '', metadata }: KubernetesObject,
  fieldPath: string,
): RouteSource => ({
  apiVersion,
  kind,
  namespace: metadata.namespace ?? '',
  name: metadata.name,
  fieldPath,
});

export const childOf = (source: RouteSource, field: string): RouteSource => ({
  ...source,
  fieldPath: `${source.fieldPath}.${field}`,
});

/** Timers overflow beyond this, which is about 25 days. */
const maxDuration = 2 ** 31 - 1;

export function milliseconds(duration = ''): number | undefined {
  const value = parseDuration(duration);
  return value && Math.min(value, maxDuration);
}
