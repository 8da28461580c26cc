// Pods as members of the mesh, and the objects that select them.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Labels } from '../../../kubernetes/api/selection/labels.ts';
import type { KubernetesObject } from '../../../kubernetes/client/resources.ts';
import { proxyContainerName } from './names.ts';

export interface Workload {
  namespace: string;
  labels: Readonly<Record<string, string>>;
  serviceAccount: string;
  isGateway?: boolean;
}

export const workloadOf = ({ metadata, spec }: Pod): Workload => ({
  namespace: metadata.namespace ?? '',
  labels: metadata.labels ?? {},
  serviceAccount: spec?.serviceAccountName ?? 'default',
  isGateway: proxyTypeOf({ spec }) === 'router',
});

/** A router is a gateway. Undefined for a pod without a proxy. */
export function proxyTypeOf({ spec }: Pick<Pod, 'spec'>): 'sidecar' | 'router' | undefined {
  const proxy = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].find(
    ({ name }) => name === proxyContainerName,
  );
  return proxy && (proxy.args?.includes('router') ? 'router' : 'sidecar');
}

/** An absent or empty selector matches everything. */
export const hasLabels = (labels: Labels, selector: Labels): boolean =>
  Object.entries(selector ?? {}).every(([key, value]) => labels?.[key] === value);

/** Among conflicting objects, Istio prefers the oldest, and then the first by name and namespace. */
export function oldestFirst<T extends KubernetesObject>(objects: readonly T[]): T[] {
  const order = ({ metadata }: T) => `${metadata.creationTimestamp} ${metadata.name} ${metadata.namespace}`;
  return [...objects].sort((a, b) => (order(a) < order(b) ? -1 : 1));
}
