// The quality-of-service class of a pod (pkg/apis/core/v1/helper/qos).

import type { PodSpec } from '../generated/types.ts';
import { compareQuantity, quantityMilliValue } from '../quantity.ts';

const qosResources = ['cpu', 'memory'] as const;

/** Whether the pod sets pod-level resources. */
function hasPodLevelResources({ resources }: PodSpec): boolean {
  const names = [...Object.keys(resources?.requests ?? {}), ...Object.keys(resources?.limits ?? {})];
  return names.some((name) => name === 'cpu' || name === 'memory' || name.startsWith('hugepages-'));
}

/**
 * Guaranteed: each container's CPU and memory limits equal its requests. BestEffort: no requests or limits. Otherwise
 * Burstable. Pod-level resources override the containers'.
 */
export function qosClass(spec: PodSpec): 'Guaranteed' | 'Burstable' | 'BestEffort' {
  let hasResources = false;
  let guaranteed = true;
  const resourceHolders =
    spec?.resources && hasPodLevelResources(spec)
      ? [spec]
      : [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
  for (const { resources } of resourceHolders) {
    for (const name of qosResources) {
      const request = positive(resources?.requests?.[name]);
      const limit = positive(resources?.limits?.[name]);
      if (request !== undefined || limit !== undefined) hasResources = true;
      const limitMatchesRequest =
        limit !== undefined && (request === undefined || compareQuantity(request, limit) === 0);
      if (!limitMatchesRequest) guaranteed = false;
    }
  }
  if (!hasResources) return 'BestEffort';
  return guaranteed ? 'Guaranteed' : 'Burstable';
}

function positive(quantity: string | undefined): string | undefined {
  return quantity !== undefined && quantityMilliValue(quantity) > 0 ? quantity : undefined;
}
