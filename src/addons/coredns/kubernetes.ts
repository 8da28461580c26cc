// Service and pod records, per the Kubernetes DNS specification. Upstream: coredns plugin/kubernetes.
//
//   my-svc.my-namespace.svc.cluster.local            A: the cluster IP, or a headless Service's ready pods
//   web-0.my-svc.my-namespace.svc.cluster.local      A: a headless Service's pod, by hostname or dashed IP
//   _http._tcp.my-svc.my-namespace.svc.cluster.local SRV
//   10-244-1-5.my-namespace.pod.cluster.local        A: the address in the name
//   5.1.244.10.in-addr.arpa                          PTR

import type {
  DiscoveryV1EndpointPort,
  Endpoint,
  EndpointSlice,
  Namespace,
  Service,
} from '../../kubernetes/api/generated/types.ts';
import type { Lister } from '../../kubernetes/client/index.ts';
import type { DnsResponse, Question, Resource } from './message.ts';

export interface KubernetesOptions {
  /** "cluster.local". */
  zone: string;
  /** Whether IP-based pod names are resolved. */
  pods: boolean;
  ttl: number;
}

export interface Objects {
  /** If omitted, every namespace is assumed to exist. */
  namespaces?: Lister<Namespace>;
  services: Lister<Service>;
  slices: Lister<EndpointSlice>;
}

interface ReadyEndpoint {
  ip: string;
  host: string;
  ports: readonly DiscoveryV1EndpointPort[];
}

const serviceNameLabel = 'kubernetes.io/service-name';
const dottedQuad = /^(\d{1,3}\.){3}\d{1,3}$/;

export class KubernetesRecords {
  readonly #objects: Objects;
  readonly #options: KubernetesOptions;

  constructor(objects: Objects, options: KubernetesOptions) {
    this.#objects = objects;
    this.#options = options;
  }

  /** Undefined if the name is not one of the cluster's. */
  answer({ name, type }: Question): DnsResponse | undefined {
    const { zone } = this.#options;
    if (name.endsWith('.in-addr.arpa')) return this.#reverse(name, type);
    if (name !== zone && !name.endsWith(`.${zone}`)) return undefined;
    const labels = name === zone ? [] : name.slice(0, -zone.length - 1).split('.');
    const found = this.#find(labels, name, type);
    return found ? { code: 'NOERROR', answers: found, zone } : { code: 'NXDOMAIN', answers: [], zone };
  }

  /**
   * Resolves `service.namespace`, `pod.service` and `pod.service.namespace` as typed, because newer nslookups ignore
   * the search domains. Undefined if there is no such Service. `clientNamespace` is called only when needed.
   */
  async answerShort(
    { name, type }: Question,
    clientNamespace: () => Promise<string | undefined>,
  ): Promise<DnsResponse | undefined> {
    const { services } = this.#objects;
    const labels = name.replace(/\.svc$/, '').split('.');
    const [secondLast = '', last = ''] = labels.slice(-2);
    const endsWithNamespace = Boolean(services.get(last, secondLast));
    if (!endsWithNamespace) {
      // The name can only be `pod.service`, in the client's namespace.
      const serviceName = last;
      if (!services.list().some(({ metadata }) => metadata.name === serviceName)) return undefined;
      const namespace = await clientNamespace();
      if (!namespace || !services.get(namespace, serviceName)) return undefined;
      labels.push(namespace);
    }
    const found = this.answer({ name: `${labels.join('.')}.svc.${this.#options.zone}`, type });
    if (found?.code !== 'NOERROR') return undefined;
    return { ...found, answers: found.answers.map((each) => ({ ...each, name })) };
  }

  /** Records of a name; empty if it exists and has none of this type; undefined if it does not exist. */
  #find(labels: readonly string[], name: string, type: string): Resource[] | undefined {
    const { zone, ttl } = this.#options;
    if (labels.length === 0) return type === 'SOA' || type === 'ANY' ? [this.#authority()] : [];
    if (labels.length === 1 && labels[0] === 'dns-version') {
      return type === 'TXT' ? [{ name, type: 'TXT', ttl, data: ['1.1.0'] }] : [];
    }

    const kind = labels.at(-1);
    const namespace = labels.at(-2);
    if (kind !== 'svc' && kind !== 'pod') return undefined;
    if (namespace === undefined) return [];
    if (this.#objects.namespaces && !this.#objects.namespaces.get(undefined, namespace)) return undefined;
    const rest = labels.slice(0, -2);
    if (rest.length === 0) return [];
    if (kind === 'pod') return this.#pod(rest, name, type);

    const service = this.#objects.services.get(namespace, rest.at(-1) ?? '');
    if (!service) return undefined;
    const base = `${service.metadata.name}.${namespace}.svc.${zone}`;
    const subdomains = rest.slice(0, -1);
    if (service.spec?.type === 'ExternalName') {
      return subdomains.length > 0 ? undefined : [{ name, type: 'CNAME', ttl, data: service.spec.externalName ?? '' }];
    }
    if (subdomains.length === 2 && subdomains.every((label) => label.startsWith('_'))) {
      const [portName, protocol] = subdomains.map((label) => label.slice(1));
      return this.#srvRecords(service, base, name, portName, protocol, type);
    }
    if (subdomains.length > 1) return undefined;
    if (subdomains.length === 1) {
      const endpoints = this.#readyEndpoints(service).filter(({ host }) => host === subdomains[0]);
      return endpoints.length > 0 ? this.#addresses(name, type, endpoints) : undefined;
    }

    if (type === 'SRV') return this.#srvRecords(service, base, name, undefined, undefined, type);
    const { clusterIP } = service.spec ?? {};
    if (clusterIP && clusterIP !== 'None') return type === 'A' ? [{ name, type: 'A', ttl, data: clusterIP }] : [];
    const endpoints = this.#readyEndpoints(service);
    return endpoints.length > 0 ? this.#addresses(name, type, endpoints) : undefined;
  }

  #pod(rest: readonly string[], name: string, type: string): Resource[] | undefined {
    if (!this.#options.pods || rest.length !== 1) return undefined;
    const ip = rest[0]!.replaceAll('-', '.');
    const isValid = dottedQuad.test(ip) && ip.split('.').every((octet) => Number(octet) <= 255);
    if (!isValid) return undefined;
    return type === 'A' ? [{ name, type: 'A', ttl: this.#options.ttl, data: ip }] : [];
  }

  #addresses(name: string, type: string, endpoints: readonly ReadyEndpoint[]): Resource[] {
    if (type !== 'A') return [];
    return [...new Set(endpoints.map(({ ip }) => ip))].map((data) => ({ name, type, ttl: this.#options.ttl, data }));
  }

  /** SRV records of the ports with this name and protocol, or of all. */
  #srvRecords(
    service: Service,
    base: string,
    name: string,
    wanted: string | undefined,
    protocol: string | undefined,
    type: string,
  ) {
    const fits = (port: { name?: string; protocol?: string }) =>
      wanted === undefined || (port.name === wanted && (port.protocol ?? 'TCP').toLowerCase() === protocol);
    const { clusterIP } = service.spec ?? {};
    const targets =
      clusterIP && clusterIP !== 'None'
        ? (service.spec?.ports ?? []).filter(fits).map(({ port }) => ({ port, target: base }))
        : this.#readyEndpoints(service).flatMap(({ host, ports }) =>
            ports.filter(fits).map(({ port }) => ({ port: port ?? 0, target: `${host}.${base}` })),
          );
    if (targets.length === 0) return undefined;
    if (type !== 'SRV') return [];
    const weight = Math.max(1, Math.floor(100 / targets.length));
    return targets.map(
      ({ port, target }): Resource => ({
        name,
        type: 'SRV',
        ttl: this.#options.ttl,
        data: { priority: 0, weight, port, target },
      }),
    );
  }

  /** Ready endpoints, by the name that their pods have below the Service. */
  #readyEndpoints(service: Service): ReadyEndpoint[] {
    const { name, namespace } = service.metadata;
    const ready: ReadyEndpoint[] = [];
    for (const slice of this.#objects.slices.list(namespace)) {
      if (slice.metadata.labels?.[serviceNameLabel] !== name || slice.addressType !== 'IPv4') continue;
      for (const endpoint of slice.endpoints ?? []) {
        if (endpoint.conditions?.ready === false) continue;
        for (const ip of endpoint.addresses) ready.push({ ip, host: hostOf(endpoint, ip), ports: slice.ports ?? [] });
      }
    }
    return ready;
  }

  #reverse(name: string, type: string): DnsResponse | undefined {
    const ip = name.slice(0, -'.in-addr.arpa'.length).split('.').reverse().join('.');
    const { zone, ttl } = this.#options;
    const point = (target: string): DnsResponse => ({
      code: 'NOERROR',
      answers: type === 'PTR' ? [{ name, type: 'PTR', ttl, data: target }] : [],
      zone,
    });
    for (const service of this.#objects.services.list()) {
      const base = `${service.metadata.name}.${service.metadata.namespace}.svc.${zone}`;
      if (service.spec?.clusterIP === ip) return point(base);
    }
    for (const slice of this.#objects.slices.list()) {
      const service = slice.metadata.labels?.[serviceNameLabel];
      const endpoint = slice.endpoints?.find(({ addresses }) => addresses.includes(ip));
      if (service && endpoint) {
        return point(`${hostOf(endpoint, ip)}.${service}.${slice.metadata.namespace}.svc.${zone}`);
      }
    }
    return undefined;
  }

  #authority(): Resource {
    return authorityOf(this.#options.zone, this.#options.ttl);
  }
}

const hostOf = (endpoint: Endpoint, ip: string) => endpoint.hostname ?? ip.replaceAll('.', '-');

/** A zone's SOA record, which also sets the negative caching TTL. */
export function authorityOf(zone: string, ttl: number): Resource {
  const data = {
    mname: `ns.dns.${zone}`,
    rname: `hostmaster.${zone}`,
    serial: 1,
    refresh: 7200,
    retry: 1800,
    expire: 86400,
    minimum: ttl,
  };
  return { name: zone, type: 'SOA', ttl, data };
}
