// What the general diagnoses must know about service mesh proxies. The mesh's rules load only if a pod has a proxy.

import { loadModule } from '../../../base/env/load-module.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { explainAddons } from '../../addons/registry.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { selectedPods } from './service-selector.ts';

const addonOf = (pods: Pod[]) => explainAddons.find(({ proxy }) => proxy && pods.some(proxy.typeOf));

export const proxyTypeOf = (pod: Pod) => addonOf([pod])?.proxy?.typeOf(pod);
export const isMeshPort = (pod: Pod, port: number): boolean => addonOf([pod])?.proxy?.ports.includes(port) ?? false;

export async function meshOf(pods: Pod[]) {
  const addon = addonOf(pods);
  return addon && (await loadModule(addon.load)).diagnoses.mesh;
}

export async function meshToService(reader: ClusterReader, caller: Pod, service: Service) {
  const mesh = await meshOf([caller, ...(await selectedPods(reader, service))]);
  return mesh?.checkServiceConnection(reader, caller, service);
}

export async function meshToPod(
  reader: ClusterReader,
  caller: Pod,
  pod: Pod,
  ports: readonly { port: number; protocol: string }[],
) {
  const tcp = ports.filter(({ protocol }) => protocol === 'TCP').map(({ port }) => port);
  if (ports.length > 0 && tcp.length === 0) return undefined;
  return (await meshOf([pod]))?.checkPodConnection(reader, caller, pod, tcp);
}
