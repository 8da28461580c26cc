// The service registry: the ports and endpoints of all Services and ServiceEntries.

import type { Pod, Service, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import type { Labels } from '../../../kubernetes/api/selection/labels.ts';
import { keyOf } from '../../../kubernetes/client/index.ts';
import { serviceEndpoints } from '../../routing/endpoints.ts';
import type { Endpoint, RouteSource } from '../../routing/model.ts';
import {
  hasLabels,
  istioLabels,
  type PortProtocol,
  parseProtocol,
  type ServiceEntry,
  serviceHostname,
  servicePortProtocol,
  type Workload,
  type WorkloadEntrySpec,
  workloadOf,
} from '../api/index.ts';
import { peerWorkloadOf } from '../api/records.ts';
import { mtlsFor } from '../api/security/select.ts';
import { type Snapshot, sourceOf } from './snapshot.ts';

interface Instance {
  endpoint: Endpoint;
  workload?: Workload;
}

/** One port of one host. */
export interface MeshService {
  source: RouteSource;
  hostname: string;
  namespace: string;
  port: number;
  protocol: PortProtocol;
  /** Virtual IP addresses or CIDRs. */
  addresses: string[];
  /** Clients choose the endpoint themselves: a headless Service, or resolution NONE. */
  passthrough: boolean;
  /** Outside the mesh, so mutual TLS is never automatic. */
  external: boolean;
  exportTo?: string[];
  subjectAltNames?: string[];
  /** Only the ready endpoints. */
  instances: Instance[];
  /** Selects pods in its namespace, ready or not. */
  selector: Labels;
  targetPort: NonNullable<ServicePort['targetPort']>;
}

export interface Registry {
  services: MeshService[];
  /** The host that each ExternalName Service finally points to. */
  aliases: ReadonlyMap<string, string>;
}

function instanceOf(snapshot: Snapshot, endpoint: Endpoint, workload: Workload, hasSidecar: boolean): Instance {
  const { peerAuthentications, mesh } = snapshot;
  const mtls =
    hasSidecar && mtlsFor(peerAuthentications, workload, endpoint.port, mesh.rootNamespace).mode !== 'DISABLE';
  return { endpoint: { ...endpoint, mtls }, workload };
}

function podInstance(snapshot: Snapshot, pod: Pod, { ip, port }: Endpoint): Instance {
  const workload = workloadOf(pod);
  const endpoint = { ip, port, pod: keyOf(pod), workload: peerWorkloadOf(pod) };
  return instanceOf(snapshot, endpoint, workload, workload.labels[istioLabels.tlsMode] === 'istio');
}

function fromService(snapshot: Snapshot, service: Service, pods: ReadonlyMap<string, Pod>): MeshService[] {
  const { name, namespace = '', annotations } = service.metadata;
  const { type, clusterIP = 'None', ports = [], selector } = service.spec ?? {};
  if (type === 'ExternalName') return [];
  const slices = snapshot.endpointSlices.filter(
    ({ metadata }) => metadata.namespace === namespace && metadata.labels?.['kubernetes.io/service-name'] === name,
  );
  return ports.map((port, index) => ({
    source: sourceOf(service, `spec.ports[${index}]`),
    hostname: serviceHostname(service),
    namespace,
    port: port.port,
    protocol: servicePortProtocol(port),
    addresses: clusterIP === 'None' ? [] : [clusterIP],
    passthrough: clusterIP === 'None',
    external: false,
    exportTo: annotations?.['networking.istio.io/exportTo']?.match(/[^,\s]+/g) ?? undefined,
    selector,
    targetPort: port.targetPort ?? port.port,
    instances: serviceEndpoints(slices, port)
      .sort((a, b) => (a.ip < b.ip ? -1 : 1))
      .flatMap((endpoint) => {
        if (!endpoint.pod) return { endpoint };
        // Until the pod is in the cache, it is unknown whether it expects mutual TLS.
        const pod = pods.get(endpoint.pod);
        return pod ? podInstance(snapshot, pod, endpoint) : [];
      }),
  }));
}

function entryInstances(
  snapshot: Snapshot,
  entry: ServiceEntry,
  hostname: string,
  port: number,
  portName = '',
): Instance[] {
  const { namespace = '' } = entry.metadata;
  const { endpoints = [], workloadSelector, resolution } = entry.spec ?? {};
  const fromSpec = ({ address, ports, labels = {}, serviceAccount = '' }: WorkloadEntrySpec = {}): Instance[] => {
    if (!address || address.startsWith('unix:')) return [];
    const tlsMode = labels[istioLabels.tlsMode];
    const endpoint = { ip: address, port: ports?.[portName] ?? port };
    const hasSidecar = tlsMode ? tlsMode === 'istio' : serviceAccount !== '';
    return [instanceOf(snapshot, endpoint, { namespace, labels, serviceAccount }, hasSidecar)];
  };
  if (!workloadSelector)
    return endpoints.length === 0 && resolution?.startsWith('DNS')
      ? fromSpec({ address: hostname })
      : endpoints.flatMap((spec) => fromSpec(spec));
  const selects = (other: string | undefined, labels: Labels) =>
    other === namespace && hasLabels(labels, workloadSelector.labels);
  return [
    ...snapshot.pods.flatMap((pod) => {
      const { metadata, status } = pod;
      const serving = selects(metadata.namespace, metadata.labels) && isReady(pod) && !metadata.deletionTimestamp;
      return serving && status?.podIP ? podInstance(snapshot, pod, { ip: status.podIP, port }) : [];
    }),
    ...snapshot.workloadEntries.flatMap(({ metadata, spec }) => {
      const labels = { ...spec?.labels, ...metadata.labels };
      return selects(metadata.namespace, labels) ? fromSpec({ ...spec, labels }) : [];
    }),
  ];
}

/** Limits hosts × ports × addresses of a ServiceEntry, because every proxy gets each endpoint per host and port. */
const maxEntrySize = 2000;

function fromServiceEntry(snapshot: Snapshot, entry: ServiceEntry): MeshService[] {
  if (!entry.spec) return [];
  const {
    hosts,
    ports = [],
    addresses = [],
    endpoints = [],
    resolution = 'NONE',
    location,
    exportTo,
    subjectAltNames,
    workloadSelector,
  } = entry.spec;
  if (hosts.length * ports.length * Math.max(1, addresses.length, endpoints.length) > maxEntrySize) {
    snapshot.report(entry, `ignored: it has more than ${maxEntrySize} combinations of host, port and address`);
    return [];
  }
  return hosts.flatMap((hostname) =>
    ports.map(({ number, name, protocol, targetPort }, index) => ({
      source: sourceOf(entry, `spec.ports[${index}]`),
      hostname,
      namespace: entry.metadata.namespace ?? '',
      port: number,
      protocol: parseProtocol(protocol),
      addresses,
      passthrough: resolution === 'NONE' || resolution === 'DYNAMIC_DNS',
      external: location !== 'MESH_INTERNAL',
      exportTo,
      subjectAltNames,
      selector: workloadSelector?.labels,
      targetPort: targetPort || number,
      instances: entryInstances(snapshot, entry, hostname, targetPort || number, name),
    })),
  );
}

function resolveAliases(services: readonly Service[]): Map<string, string> {
  const direct = new Map<string, string>();
  for (const service of services)
    if (service.spec?.type === 'ExternalName')
      direct.set(serviceHostname(service), service.spec.externalName?.replace(/\.$/, '') ?? '');
  const resolved = new Map<string, string>();
  for (let [alias, target] of direct) {
    // The hop limit stops the loop if aliases form a cycle.
    for (let hops = 0; direct.has(target) && hops < direct.size; hops++) target = direct.get(target)!;
    resolved.set(alias, target);
  }
  return resolved;
}

export function buildRegistry(snapshot: Snapshot): Registry {
  const pods = new Map(snapshot.pods.map((pod) => [keyOf(pod), pod]));
  const services = [
    ...snapshot.services.flatMap((service) => fromService(snapshot, service, pods)),
    ...snapshot.serviceEntries.flatMap((entry) => fromServiceEntry(snapshot, entry)),
  ];
  return {
    services: services.filter(({ protocol }) => protocol !== 'udp'),
    aliases: resolveAliases(snapshot.services),
  };
}
