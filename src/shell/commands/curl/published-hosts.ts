// The host names that Gateways, Istio and Knative serve. The terminal and the preview resolve them as if DNS records existed.

import type { Service } from '../../../api/generated/types.ts';
import type { KubectlIo } from '../../../kubectl/io.ts';
import { istioHosts } from './istio-hosts.ts';

export interface PublishedHost {
  /** May start with "*.", which matches one or more labels. */
  hostname: string;
  /** The object that declares the name. */
  source: {
    kind: 'Gateway' | 'HTTPRoute' | 'VirtualService' | 'Route' | 'DomainMapping';
    namespace: string;
    name: string;
  };
  /** Undefined while nothing serves the name. */
  listener: { address: string; port: number; scheme: string } | undefined;
}

interface Named {
  metadata: { namespace: string; name: string };
}
interface Gateway extends Named {
  spec?: { listeners?: { name: string; hostname?: string; port: number; protocol: string }[] };
  status?: { addresses?: { value: string }[] };
}
interface HttpRoute extends Named {
  spec?: {
    hostnames?: string[];
    parentRefs?: { kind?: string; namespace?: string; name: string; sectionName?: string; port?: number }[];
  };
}
interface KnativeRoute extends Named {
  status?: { url?: string; traffic?: { url?: string }[] };
}

type Api = Pick<KubectlIo, 'fetch'>;

/** Empty if the resource does not exist. */
export async function list<T>(io: Api, path: string): Promise<T[]> {
  const response = await io.fetch(path, { headers: { accept: 'application/json' } });
  return response.ok ? (((await response.json()) as { items?: T[] }).items ?? []) : [];
}

export const matchesHostname = (pattern: string, name: string): boolean =>
  pattern === name || (pattern.startsWith('*.') && name.endsWith(pattern.slice(1)));

export const isKnativeIngress = ({ metadata }: Service): boolean =>
  metadata.namespace === 'kourier-system' && metadata.name === 'kourier';

const sourceOf = (kind: PublishedHost['source']['kind'], { metadata: { namespace, name } }: Named) => ({
  kind,
  namespace,
  name,
});

async function gatewayHosts(io: Api): Promise<PublishedHost[]> {
  const [gateways, routes] = await Promise.all([
    list<Gateway>(io, '/apis/gateway.networking.k8s.io/v1/gateways'),
    list<HttpRoute>(io, '/apis/gateway.networking.k8s.io/v1/httproutes'),
  ]);
  const listeners = gateways.flatMap((gateway) => {
    const address = gateway.status?.addresses?.[0]?.value;
    return (gateway.spec?.listeners ?? [])
      .filter(({ protocol }) => /^HTTPS?$/.test(protocol))
      .map((spec) => ({
        ...spec,
        source: sourceOf('Gateway', gateway),
        listener: address ? { address, port: spec.port, scheme: spec.protocol.toLowerCase() } : undefined,
      }));
  });
  const ofRoutes = routes.flatMap((route) => {
    const source = sourceOf('HTTPRoute', route);
    const parents = listeners.filter((each) =>
      route.spec?.parentRefs?.some(
        ({ kind = 'Gateway', namespace = source.namespace, name, sectionName = each.name, port = each.port }) =>
          kind === 'Gateway' &&
          namespace === each.source.namespace &&
          name === each.source.name &&
          sectionName === each.name &&
          port === each.port,
      ),
    );
    return (route.spec?.hostnames ?? []).flatMap((hostname) => {
      const served = parents.filter((each) => matchesHostname(each.hostname ?? hostname, hostname));
      return (served.length > 0 ? served : [undefined]).map((each) => ({ hostname, source, listener: each?.listener }));
    });
  });
  return [
    ...ofRoutes,
    ...listeners.flatMap(({ hostname, source, listener }) => (hostname ? { hostname, source, listener } : [])),
  ];
}

async function knativeHosts(io: Api, address: string): Promise<PublishedHost[]> {
  const hostsOf = async (kind: 'Route' | 'DomainMapping', resource: string) =>
    (await list<KnativeRoute>(io, `/apis/serving.knative.dev/${resource}`)).flatMap((object) => {
      const { url = kind === 'DomainMapping' ? `http://${object.metadata.name}` : '', traffic = [] } =
        object.status ?? {};
      return [url, ...traffic.flatMap((target) => target.url ?? [])].flatMap((each) => {
        const [, scheme, hostname] = /^(https?):\/\/([^/:]+)/.exec(each) ?? [];
        if (!scheme || !hostname || hostname.endsWith('.cluster.local')) return [];
        return {
          hostname,
          source: sourceOf(kind, object),
          listener: { address, scheme, port: scheme === 'https' ? 443 : 80 },
        };
      });
    });
  return (
    await Promise.all([hostsOf('Route', 'v1/routes'), hostsOf('DomainMapping', 'v1beta1/domainmappings')])
  ).flat();
}

export async function publishedHosts(io: Api, services: readonly Service[]): Promise<PublishedHost[]> {
  const address = services.find(isKnativeIngress)?.spec?.clusterIP;
  const hasIstio = services.some(({ metadata }) => metadata.name === 'istiod');
  const hosts = await Promise.all([
    address ? knativeHosts(io, address) : [],
    gatewayHosts(io),
    hasIstio ? istioHosts((path) => list(io, path), services) : [],
  ]);
  return hosts.flat();
}

/** Prefers an entry that is served, then one on this port, then the most specific name. */
export function findHost(hosts: readonly PublishedHost[], name: string, port: number): PublishedHost | undefined {
  const rank = ({ hostname, listener }: PublishedHost) =>
    (listener ? 2000 : 0) + (listener?.port === port ? 1000 : 0) + hostname.replace('*', '').length;
  return hosts.filter(({ hostname }) => matchesHostname(hostname, name)).sort((a, b) => rank(b) - rank(a))[0];
}
