// Translates Knative's internal Ingresses into the gateway's configuration. A broken Ingress never affects another.

import type { Result } from '../../../base/lib/result.ts';
import type { EndpointSlice, Service } from '../../../kubernetes/api/generated/types.ts';
import { type Lister, referenceTo } from '../../../kubernetes/client/index.ts';
import { serviceEndpoints } from '../../routing/endpoints.ts';
import type {
  Backend,
  HeaderChanges,
  Listener,
  ProxyConfig,
  Route,
  TlsHost,
  UpstreamCluster,
  VirtualHost,
} from '../../routing/model.ts';
import { failed, pending, type State } from '../api/conditions.ts';
import { gateway } from '../api/names.ts';
import type { IngressPath, IngressSplit, KnativeIngress } from '../api/types.ts';

type KeyPair = Omit<TlsHost, 'domains'>;

interface Inputs {
  ingresses: KnativeIngress[];
  services: Lister<Service>;
  slicesOf(service: Service): EndpointSlice[];
  /** The contents of a TLS Secret, or why it is unusable. */
  keyPair(namespace: string, name: string): Result<KeyPair>;
}

const setHeaders = (headers: Record<string, string> = {}): HeaderChanges => ({
  set: Object.entries(headers).map(([name, value]) => ({ name, value })),
});
const hostsOf = ({ spec }: KnativeIngress) => (spec?.rules ?? []).flatMap(({ hosts = [] }) => hosts);
const creationOrder = ({ metadata }: KnativeIngress) =>
  `${metadata.creationTimestamp} ${metadata.namespace} ${metadata.name}`;

/** `problems` says why an Ingress cannot serve all of its requests. */
export function translate({ ingresses, services, slicesOf, keyPair }: Inputs) {
  const problems = new Map<KnativeIngress, State>();
  const clusters = new Map<string, UpstreamCluster>();
  const served = new Set<string>();
  const hosts: Record<keyof typeof gateway.ports, VirtualHost[]> = { http: [], https: [], internal: [] };
  const tls: TlsHost[] = [];

  /** Marks its hosts as served and returns true, unless another Ingress already serves one of them. */
  function claimHosts(ingress: KnativeIngress): boolean {
    const taken = hostsOf(ingress).find((host) => served.has(host));
    if (taken)
      problems.set(ingress, failed('DomainConflict', `Ingress rejected: another Ingress already serves "${taken}"`));
    else for (const host of hostsOf(ingress)) served.add(host);
    return !taken;
  }

  function backendOf(ingress: KnativeIngress, { rewriteHost = '', splits }: IngressPath, split: IngressSplit): Backend {
    const { serviceNamespace, serviceName, servicePort, percent = splits.length === 1 ? 100 : 0 } = split;
    const name = `${serviceNamespace}/${serviceName}:${servicePort}`;
    const backend = { weight: percent, requestHeaders: setHeaders(split.appendHeaders) };
    const report = (state: State) => problems.set(ingress, problems.get(ingress) ?? state);
    if (serviceNamespace !== ingress.metadata.namespace) {
      report(failed('ReconcileIngressFailed', 'service namespace must match ingress namespace'));
      return backend;
    }
    const service = services.get(serviceNamespace, serviceName);
    const port = service?.spec?.ports?.find((each) => each.port === servicePort || each.name === servicePort);
    const cluster: UpstreamCluster = {
      name,
      endpoints: service && port ? serviceEndpoints(slicesOf(service), port) : [],
      maxRequests: 10_000,
    };
    // A DomainMapping's requests enter the gateway again, with the Route's cluster-local host.
    const reentersGateway =
      service?.spec?.externalName === gateway.internalHost &&
      served.has(rewriteHost) &&
      !hostsOf(ingress).includes(rewriteHost);
    if (reentersGateway) cluster.endpoints = [{ ip: '127.0.0.1', port: gateway.ports.internal }];
    if (percent && !cluster.endpoints.length)
      report(pending('Uninitialized', `Waiting for endpoints of Service "${serviceName}" on port ${servicePort}`));
    clusters.set(name, cluster);
    return { ...backend, cluster: name };
  }

  function routeOf(ingress: KnativeIngress, path: IngressPath, fieldPath: string): Route {
    const { apiVersion = '', kind, namespace = '', name } = referenceTo(ingress);
    return {
      source: { apiVersion, kind, namespace, name, fieldPath },
      match: {
        path: { type: 'prefix', value: path.path || '/' },
        headers: Object.entries(path.headers ?? {}).map(([header, { exact }]) => ({
          name: header,
          type: 'exact',
          value: exact,
        })),
      },
      requestHeaders: setHeaders(path.appendHeaders),
      rewrite: { host: path.rewriteHost },
      backends: path.splits.map((split) => backendOf(ingress, path, split)),
      // The activator and queue-proxy enforce the Revision's timeouts.
      idleTimeout: 0,
      retry: { retries: 2, on: ['connect-failure'] },
    };
  }

  /** Returns the hosts that have a valid certificate. */
  function addCertificates(ingress: KnativeIngress): string[] {
    return (ingress.spec?.tls ?? []).flatMap(({ hosts: names = [], secretNamespace, secretName }) => {
      const pair: Result<KeyPair> =
        secretNamespace === ingress.metadata.namespace
          ? keyPair(secretNamespace, secretName)
          : { ok: false, error: 'it is in another namespace' };
      if (!pair.ok) {
        problems.set(ingress, failed('ReconcileIngressFailed', `invalid secret "${secretName}": ${pair.error}`));
        return [];
      }
      const domains = names.filter((host) => hostsOf(ingress).includes(host));
      tls.push({ domains, ...pair.value });
      return domains;
    });
  }

  const oldestFirst = ingresses.toSorted((a, b) => (creationOrder(a) < creationOrder(b) ? -1 : 1));
  const accepted = oldestFirst.filter(claimHosts);
  for (const ingress of accepted) {
    const secured = addCertificates(ingress);
    for (const [i, { hosts: domains = [], visibility, http }] of (ingress.spec?.rules ?? []).entries()) {
      const routes = (http?.paths ?? []).map((path, j) => routeOf(ingress, path, `spec.rules[${i}].http.paths[${j}]`));
      hosts.internal.push({ domains, routes });
      if (visibility === 'ClusterLocal') continue;
      const isSecured = domains.some((host) => secured.includes(host));
      if (isSecured) hosts.https.push({ domains, routes });
      const redirects = routes.map(({ source, match }) => ({
        source,
        match,
        redirect: { status: 301, scheme: 'https' },
      }));
      hosts.http.push({ domains, routes: isSecured && ingress.spec.httpOption === 'Redirected' ? redirects : routes });
    }
  }

  const listener = (name: keyof typeof hosts): Listener => ({
    port: gateway.ports[name],
    virtualHosts: hosts[name],
    serverHeader: 'envoy',
  });
  const config: ProxyConfig = {
    listeners: [listener('http'), listener('internal'), ...(tls.length ? [{ ...listener('https'), tls }] : [])],
    clusters: [...clusters.values()],
  };
  return { config, problems };
}
