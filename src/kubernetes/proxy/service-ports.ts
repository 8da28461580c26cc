// Flattens Services to one entry per port, with all its addresses. Upstream: pkg/proxy/serviceport.go.
// Invariants: IPv4 only; headless and ExternalName Services, and those labelled for another proxy, are skipped; entries
// are sorted by namespace, name and port.

import type { Service } from '../api/generated/types.ts';

export interface ServicePortName {
  namespace: string;
  name: string;
  /** The port's name, or empty. */
  port: string;
  protocol: 'tcp' | 'udp' | 'sctp';
}

export interface ServicePort extends ServicePortName {
  clusterIp: string;
  portNumber: number;
  /** Both ports are 0 if the Service has none. */
  nodePort: number;
  healthCheckNodePort: number;
  externalIps: string[];
  loadBalancerIps: string[];
  loadBalancerSourceRanges: string[];
  /** Seconds a client stays with its endpoint; 0: no affinity. */
  affinitySeconds: number;
  internalLocal: boolean;
  externalLocal: boolean;
}

const proxyNameLabel = 'service.kubernetes.io/service-proxy-name';
const headlessLabel = 'service.kubernetes.io/headless';
const defaultAffinitySeconds = 10_800;

export function servicePorts(services: readonly Service[]): ServicePort[] {
  const out: ServicePort[] = [];
  for (const service of services) {
    const { spec, metadata, status } = service;
    const labels = metadata.labels ?? {};
    if (
      !spec ||
      spec.type === 'ExternalName' ||
      labels[proxyNameLabel] !== undefined ||
      labels[headlessLabel] !== undefined
    )
      continue;
    const clusterIp = (spec.clusterIPs ?? [spec.clusterIP ?? '']).find(isIpv4) ?? '';
    if (clusterIp === '') continue;
    const external = spec.type === 'NodePort' || spec.type === 'LoadBalancer';
    const ingress = spec.type === 'LoadBalancer' ? (status?.loadBalancer?.ingress ?? []) : [];
    for (const port of spec.ports ?? [])
      out.push({
        namespace: metadata.namespace ?? '',
        name: metadata.name,
        port: port.name ?? '',
        protocol: (port.protocol ?? 'TCP').toLowerCase() as ServicePortName['protocol'],
        clusterIp,
        portNumber: port.port,
        nodePort: external ? (port.nodePort ?? 0) : 0,
        healthCheckNodePort: spec.healthCheckNodePort ?? 0,
        externalIps: (spec.externalIPs ?? []).filter(isIpv4).sort(),
        // With ipMode Proxy, packets must go through the load balancer, so its IP address gets no rule.
        loadBalancerIps: ingress
          .filter((entry) => entry.ipMode !== 'Proxy')
          .map((entry) => entry.ip ?? '')
          .filter(isIpv4)
          .sort(),
        loadBalancerSourceRanges: (spec.loadBalancerSourceRanges ?? [])
          .map((range) => range.trim())
          .filter((range) => isIpv4(range.split('/')[0] ?? '')),
        affinitySeconds:
          spec.sessionAffinity === 'ClientIP'
            ? (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? defaultAffinitySeconds)
            : 0,
        internalLocal: spec.internalTrafficPolicy === 'Local',
        externalLocal: spec.externalTrafficPolicy === 'Local',
      });
  }
  const key = (port: ServicePort) => `${port.namespace}/${port.name}:${port.port}/${port.protocol}`;
  return out.sort((a, b) => (key(a) < key(b) ? -1 : 1));
}

export function isIpv4(text: string): boolean {
  return /^\d+\.\d+\.\d+\.\d+$/.test(text);
}
