// What the general diagnoses must know about service mesh proxies. The mesh's rules load only if a pod has a proxy.

import type { Pod, Probe, Service } from '../../../api/generated/types.ts';
import { proxyTypeOf } from '../../../client/istio/workloads.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { selectedPods } from './service-selector.ts';

const load = () => import('../addons/istio/connection.ts');

export async function meshToService(reader: ClusterReader, caller: Pod, service: Service) {
  if (![caller, ...(await selectedPods(reader, service))].some(proxyTypeOf)) return undefined;
  return (await load()).checkServiceConnection(reader, caller, service);
}

export async function meshToPod(
  reader: ClusterReader,
  caller: Pod,
  pod: Pod,
  ports: readonly { port: number; protocol: string }[],
) {
  const tcp = ports.flatMap(({ port, protocol }) => (protocol === 'TCP' ? port : []));
  if (!proxyTypeOf(pod) || (ports.length > 0 && tcp.length === 0)) return undefined;
  return (await load()).checkPodConnection(reader, caller, pod, tcp);
}

/** A probe as it was before injection pointed it at the sidecar; undefined if it was not rewritten. */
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
