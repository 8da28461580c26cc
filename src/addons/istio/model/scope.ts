// What one proxy can see, after `exportTo` and its Sidecar resource. Upstream: SidecarScope.

import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import type { RouteSource } from '../../routing/model.ts';
import {
  type Destination,
  hostsOverlap,
  isExportedTo,
  istioNamespace,
  meshConfigMap,
  meshGateway,
  outboundClusterName,
  proxyTypeOf,
  resolveGateway,
  resolveHost,
  type Sidecar,
  type VirtualService,
  type Workload,
  workloadOf,
} from '../api/index.ts';
import { selectSidecar } from '../api/security/select.ts';
import type { MeshService, Registry } from './registry.ts';
import { type Snapshot, sourceOf } from './snapshot.ts';

export const hostsOf = (virtualService: VirtualService): string[] =>
  (virtualService.spec?.hosts ?? []).map((host) => resolveHost(host.toLowerCase(), virtualService));

/** The gateways that a VirtualService applies to, each as "namespace/name" or "mesh". */
function gatewaysOf(virtualService: VirtualService): string[] {
  const { gateways } = virtualService.spec ?? {};
  return (gateways?.length ? gateways : [meshGateway]).map((gateway) => resolveGateway(gateway, virtualService));
}

/** Wildcard hosts and delegates multiply routes, and one object must not make a configuration too large to deliver. */
const maxMebibytesPerObject = 2;

export class ProxyScope {
  readonly snapshot: Snapshot;
  readonly registry: Registry;
  readonly pod: Pod;
  readonly workload: Workload;
  readonly isGateway: boolean;
  /** The services that are exported to the proxy's namespace, one per host and port. */
  readonly services: MeshService[];
  readonly #sidecar: Sidecar | undefined;
  readonly #destinations = new Set<string>();
  readonly #sizes = new Map<KubernetesObject, number>();

  constructor(snapshot: Snapshot, registry: Registry, pod: Pod) {
    this.snapshot = snapshot;
    this.registry = registry;
    this.pod = pod;
    this.workload = workloadOf(pod);
    this.isGateway = proxyTypeOf(pod) === 'router';
    this.#sidecar = this.isGateway ? undefined : selectSidecar(snapshot, this.workload);
    this.services = this.#visibleServices();
  }

  #visibleServices(): MeshService[] {
    const { namespace } = this.workload;
    // Among services with the same host and port, the lowest rank wins.
    const rank = (service: MeshService) => {
      if (service.source.kind === 'Service') return 0;
      if (!this.imports(service)) return 3;
      return service.namespace === namespace ? 1 : 2;
    };
    const { defaultServiceExportTo } = this.snapshot.mesh;
    const unique = new Map<string, MeshService>();
    for (const service of this.registry.services) {
      if (!isExportedTo({ metadata: service.source, spec: service }, namespace, defaultServiceExportTo)) continue;
      const key = `${service.hostname}:${service.port}`;
      const other = unique.get(key);
      if (!other || rank(service) < rank(other)) unique.set(key, service);
    }
    return [...unique.values()];
  }

  /** Whether the Sidecar's egress listener for a port lists a host that is configured in a namespace. */
  imports({ namespace, hostname, port }: Pick<MeshService, 'namespace' | 'hostname' | 'port'>): boolean {
    const { egress } = this.#sidecar?.spec ?? {};
    if (!egress?.length) return true;
    const listener = egress.find((each) => each.port?.number === port) ?? egress.find((each) => !each.port);
    return (listener?.hosts ?? []).some((entry) => {
      const [from, host = ''] = entry.split('/');
      const listedNamespace = from === '.' ? this.workload.namespace : from;
      return (from === '*' || listedNamespace === namespace) && hostsOverlap(host, hostname);
    });
  }

  /** The services that need clusters: imported ones, and the destinations of the routes translated so far. */
  reachableServices(): MeshService[] {
    return this.services.filter((service) => this.imports(service) || this.#destinations.has(service.hostname));
  }

  /**
   * The VirtualServices bound to a gateway ("namespace/name" or "mesh"). Those that are not exported to all namespaces
   * come first, and then older ones.
   */
  virtualServices(gateway: string, port: number): VirtualService[] {
    const { virtualServices, mesh } = this.snapshot;
    const exported = (each: VirtualService, to: string) => isExportedTo(each, to, mesh.defaultVirtualServiceExportTo);
    const rank = (each: VirtualService) => (exported(each, '*') ? 1 : 0);
    return virtualServices
      .filter((each) => exported(each, this.workload.namespace) && gatewaysOf(each).includes(gateway))
      .filter((each) =>
        hostsOf(each).some((hostname) => this.imports({ namespace: each.metadata.namespace ?? '', hostname, port })),
      )
      .sort((a, b) => rank(a) - rank(b));
  }

  /** Without a port, a destination means the service's only port, or else the port that the request arrived on. */
  clusterFor({ host, subset, port }: Destination, owner: KubernetesObject, listenerPort: number): string {
    const named = resolveHost(host, owner);
    const hostname = this.registry.aliases.get(named) ?? named;
    this.#destinations.add(hostname);
    const ports = this.services.filter((service) => service.hostname === hostname);
    const defaultPort = ports.length === 1 ? ports[0]!.port : listenerPort;
    return outboundClusterName(port?.number || defaultPort, hostname, subset);
  }

  /** Counts generated configuration against its object's size limit, and throws beyond it. */
  measured<T>(object: KubernetesObject, generated: T): T {
    const size = (this.#sizes.get(object) ?? 0) + JSON.stringify(generated).length;
    this.#sizes.set(object, size);
    if (size > maxMebibytesPerObject * 2 ** 20) {
      throw new Error(`it expands to more than ${maxMebibytesPerObject} MiB of proxy configuration`);
    }
    return generated;
  }

  /** Isolates the translation of one object: a failure is reported and yields nothing. */
  isolated<T>(object: KubernetesObject, translate: () => T[]): T[] {
    try {
      return translate();
    } catch (error) {
      this.snapshot.report(object, `ignored: ${messageOf(error)}`);
      return [];
    }
  }

  /** What happens to traffic for hosts outside the registry, and the setting that decides it. */
  outboundPolicy(): { allowAny: boolean; source: RouteSource } {
    const own = this.#sidecar?.spec?.outboundTrafficPolicy;
    if (this.#sidecar && own) {
      return { allowAny: own.mode === 'ALLOW_ANY', source: sourceOf(this.#sidecar, 'spec.outboundTrafficPolicy') };
    }
    const { name, key } = meshConfigMap;
    return {
      allowAny: this.snapshot.mesh.outboundTrafficPolicy.mode === 'ALLOW_ANY',
      source: { apiVersion: 'v1', kind: 'ConfigMap', namespace: istioNamespace, name, fieldPath: `data.${key}` },
    };
  }
}
