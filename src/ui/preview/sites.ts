// The sites that the preview lists: Service ports, hosts of Ingresses and add-ons, forwarded pod ports, ports that
// containers publish, and `kubectl proxy`.

import type { Ingress, Service } from '../../kubernetes/api/generated/types.ts';
import { hostPublishers } from '../../shell/addons/registry.ts';
import type { PublishedHost } from '../../shell/commands/curl/published-hosts.ts';
import type { LocalPort } from '../../tools/kubectl/io.ts';
import { nonHttpPorts } from '../common/non-http-ports.ts';
import type { PreviewTarget } from '../state/layout.svelte.ts';

export interface Site {
  target: PreviewTarget;
  key: string;
  label: string;
  /** The origin that the server sees: "http://10.96.0.9:8080". */
  origin: string;
  /** The API server's proxy path. If omitted, or if a Linux or Docker node can reach `origin`, requests are routed by URL. */
  proxy?: string;
}

export function siteOf(target: PreviewTarget, service?: Service): Site {
  const { kind, namespace, name, port, via } = target;
  const key = `${via ?? kind}/${namespace}/${name}:${port}`;
  if (kind === 'ingresses') return { target, key, label: `${name} (Ingress)`, origin: `http://${name}` };
  if (kind === 'published') return { target, key, label: `${name.replace('http://', '')} (${via})`, origin: name };
  if (kind === 'api') return { target, key, label: `localhost:${port} (${name})`, origin: `http://localhost:${port}` };
  const number = service?.spec?.ports?.find((each) => each.name === port)?.port ?? (Number(port) || 80);
  const address = service?.status?.loadBalancer?.ingress?.[0]?.ip ?? service?.spec?.clusterIP ?? '';
  const host = /^[\d.]+$/.test(address) ? address : 'localhost';
  return {
    target,
    key,
    label: `${name}:${number}`,
    origin: `http://${host}${number === 80 ? '' : `:${number}`}`,
    proxy: `/api/v1/namespaces/${namespace}/${kind}/${encodeURIComponent(name)}:${port}/proxy`,
  };
}

/** The ports of localhost that containers publish. Those of databases come last, since the first one is shown. */
export function containerPortsOf(ports: [number, LocalPort][]): number[] {
  const published = ports.flatMap(([host, target]) =>
    target.kind === 'container' ? { host, rank: Number(nonHttpPorts.includes(target.port)) } : [],
  );
  return published.sort((a, b) => a.rank - b.rank || a.host - b.host).map(({ host }) => host);
}

export const isContainerSite = ({ target }: Site): boolean => 'via' in target && target.via === 'container';

export const containerSite = (port: number): Site =>
  siteOf({ kind: 'published', via: 'container', namespace: '', name: `http://localhost:${port}`, port: '' });

/** Whether it is the proxy of an add-on that publishes hosts. Without one, no published host is served. */
export const isProxyService = (service: Service): boolean => hostPublishers.some(({ isProxy }) => isProxy(service));

function publishedSites(hosts: readonly PublishedHost[]): Site[] {
  const sites = hosts.flatMap(({ hostname, source, listener }) => {
    const url = listener && `${listener.scheme}://${hostname.replace('*', 'www')}:${listener.port}`;
    if (!url || !URL.canParse(url)) return [];
    return siteOf({ kind: 'published', via: source.via, namespace: '', name: new URL(url).origin, port: '' });
  });
  return [...new Map(sites.map((site) => [site.key, site])).values()];
}

export function sitesOf(
  services: readonly Service[],
  ingresses: readonly Ingress[],
  published: readonly PublishedHost[] = [],
): Site[] {
  const ports = services.flatMap((service) => {
    if (hostPublishers.some(({ isInternal }) => isInternal?.(service))) return [];
    const { namespace = 'default', name } = service.metadata;
    const tcp = (service.spec?.ports ?? []).filter(({ protocol = 'TCP' }) => protocol === 'TCP');
    return tcp.map((each) => siteOf({ kind: 'services', namespace, name, port: each.name ?? `${each.port}` }, service));
  });
  const hosts = ingresses.flatMap(({ spec, status }) =>
    (spec?.rules ?? [{}]).flatMap(
      ({ host }) => host?.replace('*', 'www') ?? status?.loadBalancer?.ingress?.[0]?.ip ?? [],
    ),
  );
  const names = [...new Set(hosts)].filter((name) => URL.canParse(`http://${name}`));
  return [
    ...publishedSites(published),
    ...ports,
    ...names.map((name) => siteOf({ kind: 'ingresses', namespace: '', name, port: '80' })),
  ];
}
