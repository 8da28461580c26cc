// Translates a service and its DestinationRules to upstream clusters: one for the service and one per subset.

import type { HashPolicy, OutlierDetection, RouteSource, UpstreamCluster, UpstreamTls } from '../../routing/model.ts';
import {
  type DestinationRule,
  destinationRulesFor,
  hasLabels,
  outboundClusterName,
  type TrafficPolicy,
  type TrafficSettings,
} from '../api/index.ts';
import { readCredential } from './credentials.ts';
import type { MeshService } from './registry.ts';
import type { ProxyScope } from './scope.ts';
import { childOf, milliseconds, sourceOf } from './snapshot.ts';

/** Each setting in effect, with the rule and field that it came from. */
type Policy = {
  [Field in keyof TrafficSettings]: NonNullable<TrafficSettings[Field]> & {
    rule: DestinationRule;
    source: RouteSource;
  };
};

/** A subset inherits the settings that it omits. Port-level settings inherit nothing. */
function policyFor(
  port: number,
  rule: DestinationRule,
  path: string,
  policy: TrafficPolicy = {},
  inherited: Policy = {},
): Policy {
  const index = policy.portLevelSettings?.findIndex((each) => each.port?.number === port) ?? -1;
  const portLevel = policy.portLevelSettings?.[index];
  const portLevelPath = portLevel ? `.portLevelSettings[${index}]` : '';
  const parent = sourceOf(rule, `${path}.trafficPolicy${portLevelPath}`);
  const own = (['loadBalancer', 'connectionPool', 'outlierDetection', 'tls'] as const).flatMap((field) => {
    const value = (portLevel ?? policy)[field];
    return value ? [[field, { ...value, rule, source: childOf(parent, field) }]] : [];
  });
  return { ...(!portLevel && inherited), ...Object.fromEntries(own) };
}

function rulesFor({ snapshot, workload }: ProxyScope, service: MeshService) {
  const rules = destinationRulesFor(snapshot.destinationRules, service, workload, snapshot.mesh);
  const rule = rules.find(({ spec }) => spec?.trafficPolicy) ?? rules[0];
  return {
    rules,
    source: rule ? sourceOf(rule, 'spec') : service.source,
    policy: rule ? policyFor(service.port, rule, 'spec', rule.spec?.trafficPolicy) : {},
  };
}

function hashOf({ loadBalancer }: Policy): HashPolicy | undefined {
  const { httpHeaderName, httpQueryParameterName, httpCookie, useSourceIp } = loadBalancer?.consistentHash ?? {};
  if (httpHeaderName) return { type: 'header', name: httpHeaderName };
  if (httpQueryParameterName) return { type: 'query', name: httpQueryParameterName };
  if (httpCookie)
    return { type: 'cookie', name: httpCookie.name, path: httpCookie.path, ttl: milliseconds(httpCookie.ttl) };
  return useSourceIp ? { type: 'source-ip' } : undefined;
}

function balancerOf({ loadBalancer }: Policy): UpstreamCluster['balancer'] {
  // Envoy picks at random for a request without the hash key.
  if (loadBalancer?.consistentHash || loadBalancer?.simple === 'RANDOM') return 'random';
  return loadBalancer?.simple === 'ROUND_ROBIN' ? 'round-robin' : undefined;
}

function limitsOf({ snapshot }: ProxyScope, { connectionPool }: Policy): Partial<UpstreamCluster> {
  const { tcp, http } = connectionPool ?? {};
  return {
    connectTimeout: milliseconds(tcp?.connectTimeout ?? snapshot.mesh.connectTimeout),
    maxRequests: http?.http2MaxRequests || undefined,
    pool: connectionPool && {
      source: connectionPool.source,
      maxConnections: tcp?.maxConnections,
      maxPendingRequests: http?.http1MaxPendingRequests,
      maxRequestsPerConnection: http?.maxRequestsPerConnection,
      maxRetries: http?.maxRetries,
      idleTimeout: milliseconds(http?.idleTimeout ?? tcp?.idleTimeout),
      tcpIdleTimeout: milliseconds(tcp?.idleTimeout),
    },
  };
}

const outlierDetectionOf = ({ outlierDetection: settings }: Policy): OutlierDetection | undefined =>
  settings && {
    source: settings.source,
    consecutive5xxErrors: settings.consecutive5xxErrors ?? 5,
    consecutiveGatewayErrors: settings.consecutiveGatewayErrors ?? 0,
    consecutiveLocalOriginFailures: settings.splitExternalLocalOriginErrors
      ? settings.consecutiveLocalOriginFailures || 5
      : undefined,
    interval: milliseconds(settings.interval) ?? 10_000,
    baseEjectionTime: milliseconds(settings.baseEjectionTime) ?? 30_000,
    maxEjectionPercent: settings.maxEjectionPercent || 10,
    minHealthPercent: settings.minHealthPercent ?? 0,
  };

/** Secure naming: a server must prove that it runs as a ServiceAccount of the service's workloads. */
function identitiesOf({ snapshot: { mesh } }: ProxyScope, { instances, subjectAltNames = [] }: MeshService): string[] {
  const identities = [mesh.trustDomain, ...mesh.trustDomainAliases].flatMap((domain) =>
    instances.flatMap(({ workload }) =>
      workload?.serviceAccount ? `spiffe://${domain}/ns/${workload.namespace}/sa/${workload.serviceAccount}` : [],
    ),
  );
  return [...new Set([...subjectAltNames, ...identities])].sort();
}

function certificatesOf({ snapshot, workload, isGateway }: ProxyScope, tls: NonNullable<Policy['tls']>) {
  const { rule, source, credentialName, caCertificates, clientCertificate, privateKey } = tls;
  if (!credentialName) return { caCertificates, certificate: clientCertificate, privateKey, hasCrl: false };
  if (!isGateway && !rule.spec?.workloadSelector) {
    snapshot.report(
      rule,
      `${source.fieldPath}.credentialName applies to sidecars only if the rule has a workloadSelector`,
    );
    return undefined;
  }
  const credential = readCredential(snapshot, workload.namespace, credentialName);
  if (!credential)
    snapshot.report(
      rule,
      `${source.fieldPath}.credentialName: Secret ${workload.namespace}/${credentialName} not found`,
    );
  return credential;
}

function tlsOf(scope: ProxyScope, service: MeshService, { tls }: Policy): UpstreamTls | undefined {
  if (!tls) {
    const automatic = scope.snapshot.mesh.enableAutoMtls && !service.external;
    return automatic ? { mode: 'AUTO', subjectAltNames: identitiesOf(scope, service) } : undefined;
  }
  const { mode = 'DISABLE', source, sni, insecureSkipVerify } = tls;
  if (mode === 'DISABLE') return { mode, source };
  const names = tls.subjectAltNames?.length ? tls.subjectAltNames : undefined;
  if (mode === 'ISTIO_MUTUAL') return { mode, source, sni, subjectAltNames: names ?? identitiesOf(scope, service) };
  const { caCertificates, hasCrl, ...keyPair } = certificatesOf(scope, tls) ?? {};
  if (hasCrl || tls.caCrl) {
    scope.snapshot.report(tls.rule, `${source.fieldPath}: a revocation list cannot be enforced, so connections fail`);
    return { mode, source };
  }
  return {
    mode,
    source,
    sni,
    insecureSkipVerify,
    subjectAltNames: names ?? service.subjectAltNames,
    caCertificates,
    ...(mode === 'MUTUAL' && keyPair),
  };
}

const describeService = ({ hostname, namespace, source }: MeshService) => ({
  host: hostname,
  name: source.kind === 'Service' ? source.name : hostname,
  namespace,
});

function usesOriginalDestination(scope: ProxyScope, service: MeshService, { loadBalancer }: Policy): boolean {
  // At a gateway, the original destination is the gateway itself.
  if (scope.isGateway) return false;
  return service.passthrough || loadBalancer?.simple === 'PASSTHROUGH';
}

export function outboundClusters(scope: ProxyScope, service: MeshService): UpstreamCluster[] {
  const cluster = (
    source: RouteSource,
    policy: Policy,
    subset?: { name: string; labels?: Record<string, string> },
  ): UpstreamCluster => ({
    name: outboundClusterName(service.port, service.hostname, subset?.name),
    source,
    service: describeService(service),
    originalDestination: usesOriginalDestination(scope, service, policy) || undefined,
    endpoints: service.instances
      .filter(({ workload }) => hasLabels(workload?.labels, subset?.labels))
      .map(({ endpoint }) => endpoint),
    balancer: balancerOf(policy),
    hash: hashOf(policy),
    ...limitsOf(scope, policy),
    outlierDetection: outlierDetectionOf(policy),
    tls: tlsOf(scope, service, policy),
  });
  const { rules, source, policy } = rulesFor(scope, service);
  const defined = new Set<string>();
  const subsetsOf = (rule: DestinationRule) =>
    (rule.spec?.subsets ?? []).flatMap((subset, index) => {
      if (defined.has(subset.name)) return [];
      defined.add(subset.name);
      const path = `spec.subsets[${index}]`;
      return scope.measured(
        rule,
        cluster(sourceOf(rule, path), policyFor(service.port, rule, path, subset.trafficPolicy, policy), subset),
      );
    });
  return [cluster(source, policy), ...rules.flatMap((rule) => scope.isolated(rule, () => subsetsOf(rule)))];
}

/** As in Istio, a DestinationRule's connection pool also limits the server's sidecar. */
export function inboundCluster(scope: ProxyScope, service: MeshService, targetPort: number): UpstreamCluster {
  const { source, policy } = rulesFor(scope, service);
  return {
    name: `inbound|${targetPort}||`,
    source,
    service: describeService(service),
    originalDestination: true,
    endpoints: [],
    ...limitsOf(scope, policy),
  };
}
