// The probes of pods that have a proxy.

import { proxyContainerName } from '../../../addons/istio/api/names.ts';
import type { Pod, Probe } from '../../../kubernetes/api/generated/types.ts';
import { keyOf } from '../../cluster-reader.ts';
import type { Observation } from '../../observation.ts';
import { meshConnectionCauses } from './connection-causes.ts';

export function originalProbe({ spec }: Pod, { httpGet, ...timing }: Probe): Probe | undefined {
  if (!httpGet?.path?.startsWith('/app-health/')) return undefined;
  const variable = [...(spec.initContainers ?? []), ...spec.containers]
    .flatMap(({ env }) => env ?? [])
    .find(({ name }) => name === 'ISTIO_KUBE_APP_PROBERS');
  try {
    const action: Probe | undefined = JSON.parse(variable?.value ?? '{}')[httpGet.path];
    return action && { ...timing, ...action };
  } catch {
    return undefined;
  }
}

export function proxyProbeFailure(pod: Pod, container: string, status: string, evidence: readonly Observation[]) {
  if (container !== proxyContainerName || status !== '503') return undefined;
  return meshConnectionCauses.meshProxyUnconfigured({ object: keyOf(pod), container, basis: 'inferred', evidence });
}
