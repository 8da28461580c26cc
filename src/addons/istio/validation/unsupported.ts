// Warnings about kinds and fields that are accepted and have no effect. docs/reference/differences.md lists them too.

import { isObject } from '../../../base/lib/is-object.ts';
import { notActedOn } from '../../../kubernetes/api/support/warnings.ts';
import type { IstioObject } from '../api/index.ts';
import { unenforceableChecks } from '../api/security/extensions.ts';
import type { Kind } from '../kinds.ts';

const noExtensions = 'the proxy runs no extensions, so requests pass without their checks';

const unsupportedKinds: Partial<Record<Kind, string>> = {
  WasmPlugin: noExtensions,
  TrafficExtension: noExtensions,
  WorkloadGroup: 'virtual machines cannot join the mesh',
  ProxyConfig: 'use the pod annotation proxy.istio.io/config',
};

/**
 * `fields` are separated by spaces. Each is the end of a path, with or without list indexes, optionally with "=VALUE".
 */
type Row = [fields: string, reason: string];

const waypointTargets: Row = [
  ['Service', 'ServiceEntry', 'GatewayClass'].map((kind) => `targetRef.kind=${kind} targetRefs.kind=${kind}`).join(' '),
  'this kind of target needs ambient mode',
];

const unsupportedFields: Partial<Record<Kind, Row[]>> = {
  VirtualService: [
    ['match.statPrefix', 'there are no statistics per route'],
    ['retries.retryRemoteLocalities', 'load balancing ignores localities'],
    ['abort.grpcStatus', 'gRPC is forwarded as TCP'],
    ['match.sourceSubnet', 'use sourceLabels or sourceNamespace'],
  ],
  DestinationRule: [
    ['loadBalancer.localityLbSetting loadBalancer.zoneAwareLbSetting', 'load balancing ignores localities'],
    ['loadBalancer.warmup loadBalancer.warmupDurationSecs', 'new endpoints get their full share at once'],
    ['consistentHash.ringHash consistentHash.maglev consistentHash.minimumRingSize', 'the hash algorithm is fixed'],
    [
      'http.h2UpgradePolicy=UPGRADE http.http2KeepAlive http.maxConcurrentStreams useClientProtocol=true',
      'HTTP/2 is forwarded as TCP',
    ],
    ['tcp.maxConnectionDuration', 'the proxy has no such setting'],
    ['tls.caCrl', 'it cannot be enforced, so SIMPLE and MUTUAL connections fail'],
    ['outlierDetection.consecutiveErrors', 'it is deprecated'],
    ['tcp.tcpKeepalive httpCookie.attributes outlierDetectionHttpErrorCodes', 'the proxy has no such setting'],
    ['trafficPolicy.tunnel trafficPolicy.proxyProtocol trafficPolicy.retryBudget', 'the proxy has no such setting'],
  ],
  Gateway: [
    ['servers.bind', 'gateways listen on all addresses, so a server for a single one is not served'],
    ['servers.defaultEndpoint', 'the proxy has no such setting'],
    ['tls.mode=OPTIONAL_MUTUAL', 'a client certificate is required, as with MUTUAL'],
    ['tls.mode=AUTO_PASSTHROUGH', 'it needs a VirtualService, as with PASSTHROUGH'],
    [
      'tls.caCrl tls.verifyCertificateHash tls.verifyCertificateSpki',
      'it cannot be enforced, so the server resets all connections',
    ],
    [
      'tls.minProtocolVersion=TLSV1_0 tls.minProtocolVersion=TLSV1_1 tls.maxProtocolVersion tls.insecureSkipVerify',
      'the TLS settings of the proxy are fixed',
    ],
    ['tls.cipherSuites', 'it cannot be enforced for TLS 1.2, so the server accepts only TLS 1.3'],
    ['tls.credentialNames[1] tls.tlsCertificates[1]', 'only the first certificate is served'],
    ['port.protocol=GRPC port.protocol=HTTP2', 'the server accepts only HTTP/1.1'],
  ],
  ServiceEntry: [
    ['resolution=DYNAMIC_DNS', 'it is treated as NONE'],
    ['endpoints.locality endpoints.network endpoints.weight', 'all endpoints are treated alike'],
  ],
  WorkloadEntry: [['spec.locality spec.network spec.weight', 'all endpoints are treated alike']],
  AuthorizationPolicy: [waypointTargets],
  RequestAuthentication: [waypointTargets],
  Telemetry: [
    waypointTargets,
    ['spec.metrics', 'the standard metrics cannot be customized'],
    ['tracing.providers', 'spans are shown only in the page'],
    [
      'customTags enableIstioTags useRequestIdForTraceSampling disableContextPropagation',
      'the proxy has no such setting',
    ],
  ],
  Sidecar: [
    [
      'spec.ingress spec.inboundConnectionPool egress.bind egress.captureMode=NONE port.protocol=HTTP_PROXY egressProxy',
      'only egress hosts and ports, and the outbound traffic mode, are implemented',
    ],
  ],
};

function* walk(value: unknown, path: string, rows: readonly Row[]): Generator<string> {
  const withoutIndexes = path.replace(/\[\d+\]/g, '');
  const forms =
    typeof value === 'object' ? [path, withoutIndexes] : [path, withoutIndexes, `${withoutIndexes}=${value}`];
  const row = rows.find(([fields]) =>
    fields.split(' ').some((field) => forms.some((form) => `.${form}`.endsWith(`.${field}`))),
  );
  if (row) yield `${path}: ${notActedOn}: ${row[1]}`;
  else if (Array.isArray(value))
    for (const [index, item] of value.entries()) yield* walk(item, `${path}[${index}]`, rows);
  else if (isObject(value))
    for (const [key, child] of Object.entries(value)) yield* walk(child, `${path}.${key}`, rows);
}

export function unsupportedWarnings(kind: Kind, object: IstioObject<unknown>): string[] {
  const reason = unsupportedKinds[kind];
  const rows = unsupportedFields[kind];
  if (reason) return unenforceableChecks(object).length > 0 ? [] : [`${kind} is ${notActedOn}: ${reason}`];
  return rows ? [...walk(object.spec, 'spec', rows)] : [];
}
