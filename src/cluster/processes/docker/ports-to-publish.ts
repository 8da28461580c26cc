// The ports of Services and pods that a Docker node asks to have published on the computer's loopback.

import { addons } from '../../../addons/registry.ts';
import { addonLabel } from '../../../kubernetes/api/addon-state.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { serviceOnLocalhost } from '../../../kubernetes/api/localhost-service.ts';
import type { ServicePortRequest } from '../../../kubernetes/cri/docker-control.ts';

export interface PortToPublish {
  object: Service | Pod;
  /** Such as "Service default/web". */
  owner: string;
  /** For messages, such as "node port 30080". */
  title: string;
  request: ServicePortRequest;
}

const isPublishable = (protocol: string) => protocol === 'TCP' || protocol === 'UDP';

function oldestFirst<T extends Service | Pod>(objects: readonly T[]): T[] {
  const age = ({ metadata }: T) => `${metadata.creationTimestamp} ${metadata.namespace}/${metadata.name}`;
  return objects.toSorted((a, b) => (age(a) < age(b) ? -1 : 1));
}

/** An add-on that starts unasked must not keep ports from the user. */
const isPreemptible = ({ metadata }: Service) =>
  addons.some(({ name, onDemand }) => onDemand && metadata.labels?.[addonLabel] === name);

/** In order of precedence. `pods` are those of the node. */
export function portsToPublish(pods: readonly Pod[], services: readonly Service[], nodeIp: string): PortToPublish[] {
  const ordered = oldestFirst(services).sort((a, b) => Number(isPreemptible(a)) - Number(isPreemptible(b)));
  return [
    ...oldestFirst(pods).flatMap(hostPortsOf),
    ...ordered.flatMap((service) => servicePortsOf(service, services, nodeIp)),
  ];
}

export function hostPortsOf(pod: Pod): PortToPublish[] {
  const { phase, podIP: ip } = pod.status ?? {};
  if (!ip || phase === 'Succeeded' || phase === 'Failed') return [];
  const owner = `Pod ${pod.metadata.namespace}/${pod.metadata.name}`;
  const ports = pod.spec?.containers.flatMap(({ ports = [] }) => ports) ?? [];
  return ports.flatMap(({ protocol = 'TCP', hostPort: port, containerPort }) => {
    if (!port || !isPublishable(protocol)) return [];
    return [{ object: pod, owner, title: `hostPort ${port}`, request: { protocol, ip, port, containerPort } }];
  });
}

function servicePortsOf(service: Service, all: readonly Service[], nodeIp: string): PortToPublish[] {
  const { type, clusterIP, ports = [] } = service.spec ?? {};
  const loadBalancerIp = type === 'LoadBalancer' ? service.status?.loadBalancer?.ingress?.[0]?.ip : undefined;
  const common = { object: service, owner: `Service ${service.metadata.namespace}/${service.metadata.name}` };
  return ports.flatMap(({ protocol = 'TCP', port, nodePort }) => {
    if (!isPublishable(protocol)) return [];
    const found: PortToPublish[] = [];
    const isOnLocalhost = serviceOnLocalhost(all, port) === service;
    const ip = loadBalancerIp ?? (isOnLocalhost ? clusterIP : undefined);
    const registry = isOnLocalhost && protocol === 'TCP' && { isRegistry: true };
    const flags = { ...registry, ...(isPreemptible(service) && { isPreemptible: true }) };
    if (ip) found.push({ ...common, title: `port ${port}`, request: { protocol, ip, port, ...flags } });
    if (nodePort)
      found.push({ ...common, title: `node port ${nodePort}`, request: { protocol, ip: nodeIp, port: nodePort } });
    return found;
  });
}
