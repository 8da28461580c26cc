// Translates Ingresses into each host's ordered paths and backends. Upstream: networking.k8s.io/v1 and ingress-nginx's
// store.
//
// If two Ingresses define the same host and path, the older wins. If any path of a host is a regular expression, so are
// its prefixes, and the longest is tried first. A canary is merged into the route with the same host and path.

import { textOfBase64 } from '../../base/lib/encoding/base64.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import type { EndpointSlice, Ingress, IngressBackend, Secret, Service } from '../../kubernetes/api/generated/types.ts';
import {
  type IngressOptions,
  isCanary,
  isOlder,
  passwordSecretOf,
  readIngressAnnotations,
} from '../../kubernetes/api/support/ingress-annotations.ts';
import { type ControllerSettings, findDenial, hostsOf, protectionsOf, unenforcedOnCanary } from './access.ts';

export interface Backend {
  /** Such as "10.244.1.5:8080". Empty if no endpoint is ready. */
  endpoints: readonly string[];
  /** Replaces `endpoints` for an ExternalName Service: "db.shop.svc.cluster.local:80". */
  named?: { address: string };
}

export interface Route extends Backend {
  path: string;
  kind: 'Exact' | 'Prefix' | 'Regex';
  /** The rewrite target, such as "/$2". */
  rewrite?: string;
  /** "namespace/name". */
  ingress: string;
  /** The name of the backend's Service. */
  service: string;
  options: IngressOptions;
  /** Access is restricted but the restriction cannot be evaluated, so the route fails closed. */
  shut: boolean;
  canary?: Backend & { options: IngressOptions };
  /** The IP address of the cluster's DNS Service. */
  resolver?: string | undefined;
}

export interface Site {
  /** "" is the default server. */
  host: string;
  routes: Route[];
  /** "namespace/name" of the Secret with its certificate. */
  certificate?: string;
  /** Whether HTTP is redirected to HTTPS. */
  redirect: boolean;
  /** The redirect target for /. */
  appRoot?: string;
}

export interface IngressObjects {
  /** With the ConfigMap's defaults. */
  ingresses: readonly Ingress[];
  services: readonly Service[];
  slices: readonly EndpointSlice[];
  secrets?: readonly Secret[];
  settings?: ControllerSettings;
  /** The Ingresses that are not in `ingresses` because nginx has not accepted them. */
  leftOut?: readonly Ingress[];
}

const keyOf = ({ metadata }: Ingress) => `${metadata.namespace}/${metadata.name}`;
const optionsOf = ({ metadata }: Ingress) => readIngressAnnotations(metadata.annotations).options;

/** The htpasswd lines that an Ingress references, if any. */
export function passwordsOf(ingress: Ingress, secrets: readonly Secret[]): string | undefined {
  const { namespace } = ingress.metadata;
  const options = optionsOf(ingress);
  const name = passwordSecretOf(options, namespace);
  const { data } = secrets.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name) ?? {};
  const lines =
    options['auth-secret-type'] === 'auth-map'
      ? Object.entries(data ?? {}).map(([user, hash]) => `${user}:${textOfBase64(hash).trim()}\n`)
      : [textOfBase64(data?.['auth'] ?? '')];
  return lines.join('') || undefined;
}

function routeKind(pathType: string | undefined, usesRegex: boolean): Route['kind'] {
  if (pathType === 'Exact') return 'Exact';
  return usesRegex ? 'Regex' : 'Prefix';
}

function addIngress(ingress: Ingress, sites: Map<string, Site>, objects: IngressObjects): void {
  const siteOf = (host: string) => getOrInsert(sites, host, () => ({ host, routes: [], redirect: false }));
  const { spec, metadata } = ingress;
  const { ingresses, settings = {} } = objects;
  const options = optionsOf(ingress);
  const lacksPasswords = options['auth-type'] && !passwordsOf(ingress, objects.secrets ?? []);
  const routeTo = ({ host }: Site, backend: IngressBackend | undefined) => ({
    ...backendOf(ingress, backend, objects),
    ingress: keyOf(ingress),
    service: backend?.service?.name ?? '',
    options,
    shut: Boolean(lacksPasswords || findDenial(ingress, ingresses, settings, [host])),
    resolver: resolverOf(objects.services),
  });

  const rewrite = options['rewrite-target'];
  for (const rule of spec?.rules ?? []) {
    const site = siteOf(rule.host ?? '');
    // "/" would be a redirect loop.
    if (options['app-root'] && options['app-root'] !== '/') site.appRoot ??= options['app-root'];
    for (const { path = '/', pathType, backend } of rule.http?.paths ?? []) {
      // Rewriting "/" to "/" is ignored: it would map every path to one page.
      const rewrites = rewrite !== undefined && rewrite !== path;
      const kind = routeKind(pathType, options['use-regex'] === 'true' || rewrites);
      if (site.routes.some((route) => route.path === path && route.kind === kind)) continue;
      site.routes.push({ path, kind, ...routeTo(site, backend), ...(rewrites ? { rewrite } : {}) });
    }
  }

  if (spec?.defaultBackend) {
    for (const host of new Set(hostsOf(ingress))) {
      const site = siteOf(host);
      if (!site.routes.some(({ path, kind }) => path === '/' && kind === 'Prefix')) {
        site.routes.push({ path: '/', kind: 'Prefix', ...routeTo(site, spec.defaultBackend) });
      }
    }
  }

  const redirect = options['ssl-redirect'] !== 'false';
  for (const { hosts, secretName } of spec?.tls ?? []) {
    for (const host of hosts ?? ['']) {
      const site = siteOf(host);
      if (secretName) site.certificate ??= `${metadata.namespace}/${secretName}`;
      site.redirect = redirect;
    }
  }
  // As upstream, a TLS section also redirects the Ingress's hosts that it does not list.
  if (spec?.tls?.length) {
    for (const { host } of spec.rules ?? []) if (host) siteOf(host).redirect = redirect;
  }
}

const wildcardOf = (host: string) => host.replace(/^[^.]+/, '*');

export function sitesOf(objects: IngressObjects): Site[] {
  const sites = new Map<string, Site>();
  const ingresses = [...objects.ingresses].sort((a, b) => (isOlder(a, b) ? -1 : 1));
  for (const ingress of ingresses.filter((each) => !isCanary(each))) addIngress(ingress, sites, objects);
  for (const ingress of ingresses.filter(isCanary)) joinCanary(ingress, sites, objects);
  // The protected paths of an Ingress that is left out would fall to another Ingress's broader ones.
  const protectedHosts = (objects.leftOut ?? []).filter((each) => protectionsOf(each).size > 0).flatMap(hostsOf);
  for (const route of protectedHosts.flatMap((host) => sites.get(host)?.routes ?? [])) route.shut = true;
  for (const site of sites.values()) {
    if (site.routes.some(({ kind }) => kind === 'Regex')) site.routes = asRegex(site.routes);
    const wildcardCertificate = sites.get(wildcardOf(site.host))?.certificate;
    if (wildcardCertificate) site.certificate ??= wildcardCertificate;
  }
  return [...sites.values()].sort((a, b) => (a.host < b.host ? -1 : 1));
}

/**
 * nginx uses the first matching regex and prefers any regex to a prefix. Only this order keeps / from shadowing /api.
 */
const asRegex = (routes: readonly Route[]): Route[] =>
  routes
    .map((route): Route => (route.kind === 'Prefix' ? { ...route, kind: 'Regex' } : route))
    .sort((a, b) => b.path.length - a.path.length);

function joinCanary(ingress: Ingress, sites: ReadonlyMap<string, Site>, objects: IngressObjects): void {
  function join(host: string, path: string, backend: IngressBackend | undefined): void {
    for (const route of sites.get(host)?.routes ?? []) {
      const primary = objects.ingresses.find((each) => keyOf(each) === route.ingress);
      if (route.path === path && primary && !unenforcedOnCanary(ingress, primary)) {
        route.canary ??= { ...backendOf(ingress, backend, objects), options: optionsOf(ingress) };
      }
    }
  }

  const { rules = [], defaultBackend } = ingress.spec ?? {};
  if (rules.length === 0) join('', '/', defaultBackend);
  for (const { host = '', http } of rules) {
    for (const { path = '/', backend } of http?.paths ?? []) join(host, path, backend);
  }
}

const findService = (services: readonly Service[], namespace?: string, name?: string) =>
  services.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);

const resolverOf = (services: readonly Service[]) => findService(services, 'kube-system', 'kube-dns')?.spec?.clusterIP;

/** Ready addresses behind a port of a Service, by its name or number. */
function backendOf(
  { metadata: { namespace } }: Ingress,
  backend: IngressBackend | undefined,
  { services, slices }: IngressObjects,
): Backend {
  const { name, port: wanted } = backend?.service ?? {};
  const service = findService(services, namespace, name);
  const port = service?.spec?.ports?.find((each) =>
    wanted?.name ? each.name === wanted.name : each.port === wanted?.number,
  );
  if (service?.spec?.type === 'ExternalName') {
    const number = Number(port?.targetPort) || (port?.port ?? wanted?.number);
    const address = `${service.spec.externalName}:${number}`;
    if (!number || !resolverOf(services)) return { endpoints: [] };
    return { endpoints: [], named: { address } };
  }
  if (!port) return { endpoints: [] };
  const endpoints = slices
    .filter(
      ({ metadata }) => metadata.namespace === namespace && metadata.labels?.['kubernetes.io/service-name'] === name,
    )
    .flatMap(({ endpoints, ports }) => {
      const number = ports?.find((each) => (each.name ?? '') === (port.name ?? ''))?.port;
      const ready = (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
      return number ? ready.flatMap(({ addresses }) => addresses.map((ip) => `${ip}:${number}`)) : [];
    })
    .sort();
  return { endpoints };
}
