// Validates DestinationRule, Gateway, ServiceEntry and Sidecar.

import { isIp } from '../../../kubernetes/api/names.ts';
import { quote } from '../../../kubernetes/api/status.ts';
import {
  type ClientTlsSettings,
  type DestinationRule,
  type IstioGateway,
  parseProtocol,
  type ServiceEntry,
  type Sidecar,
  type TrafficPolicy,
  type TrafficSettings,
} from '../api/index.ts';
import {
  checkExportTo,
  checkHost,
  checkLabels,
  checkPercent,
  checkPort,
  checkSelector,
  checkSubnet,
  checkSubsetName,
  duplicates,
  type Findings,
  isEmpty,
  isLabel,
} from './common.ts';

/** For `split`: yields the parts before and after the first slash. */
const firstSlash = /\/(.*)/s;
/** The own namespace, all namespaces, and none. */
const specialNamespace = /^[.*~]$/;
const partialWildcard = /^\*[^.]/;
/** A prefix length other than that of a single IPv4 or IPv6 address. */
const rangePrefixLength = /\/(?!32$|128$)/;

const camelCaseToWords = (name: string) => name.replace(/[A-Z]/g, ' $&').toLowerCase();

function* checkClientTls({
  mode,
  credentialName,
  clientCertificate,
  privateKey,
  caCertificates,
}: ClientTlsSettings): Findings {
  if (credentialName && (clientCertificate || privateKey || caCertificates))
    yield 'cannot specify client certificates or CA certificate or CA CRL If credentialName is set';
  if (mode !== 'MUTUAL' || credentialName) return;
  if (!clientCertificate) yield 'client certificate required for mutual tls';
  if (!privateKey) yield 'private key required for mutual tls';
}

function* checkSettings({ connectionPool, outlierDetection: outlier, tls }: TrafficSettings): Findings {
  if (connectionPool && isEmpty(connectionPool)) yield 'connection pool must have at least one field';
  for (const [field, value] of Object.entries({ ...connectionPool?.http, ...connectionPool?.tcp }))
    if (typeof value === 'number' && value < 0) yield `${camelCaseToWords(field)} must be non-negative`;
  if (outlier?.consecutiveErrors)
    yield {
      warning:
        'outlier detection consecutive errors is deprecated, use consecutiveGatewayErrors or consecutive5xxErrors instead',
    };
  yield* checkPercent(outlier?.maxEjectionPercent);
  yield* checkPercent(outlier?.minHealthPercent);
  if (tls) yield* checkClientTls(tls);
}

function* checkTrafficPolicy(policy: TrafficPolicy | undefined): Findings {
  if (!policy) return;
  if (isEmpty(policy)) yield 'traffic policy must have at least one field';
  yield* checkSettings(policy);
  for (const { port, ...settings } of policy.portLevelSettings ?? []) {
    if (!port) yield 'portTrafficPolicy must have valid port';
    if (isEmpty(settings)) yield 'port traffic policy must have at least one field';
    yield* checkSettings(settings);
  }
}

export function* checkDestinationRule({ spec }: DestinationRule): Findings {
  const { host = '', trafficPolicy, subsets = [], exportTo, workloadSelector } = spec ?? {};
  yield* checkHost(host);
  yield* checkTrafficPolicy(trafficPolicy);
  for (const name of duplicates(subsets.map(({ name }) => name))) yield `duplicate subset names: ${name}`;
  for (const subset of subsets) {
    yield* checkSubsetName(subset.name);
    yield* checkLabels(subset.labels);
    yield* checkTrafficPolicy(subset.trafficPolicy);
  }
  yield* checkExportTo(exportTo);
  yield* checkSelector(workloadSelector);
}

/** "namespace/host". A Gateway may omit the namespace. */
function* checkScopedHost(entry: string, kind: 'gateway' | 'sidecar'): Findings {
  if (kind === 'sidecar' && !entry.includes('/')) return yield 'host must be of form namespace/dnsName';
  const [namespace = '', host = ''] = entry.includes('/') ? entry.split(firstSlash) : ['*', entry];
  if (!specialNamespace.test(namespace) && !isLabel(namespace))
    yield `invalid namespace value ${quote(namespace)} in ${kind}`;
  if (partialWildcard.test(host)) yield `partial wildcard ${quote(host)} not allowed`;
  yield* checkHost(host);
}

type Server = NonNullable<NonNullable<IstioGateway['spec']>['servers']>[number];

function* checkServerTls(tls: NonNullable<Server['tls']>): Findings {
  const { mode = 'PASSTHROUGH', credentialName } = tls;
  if (mode === 'ISTIO_MUTUAL') {
    if (credentialName) yield 'ISTIO_MUTUAL TLS cannot have associated credentialName';
  } else if (mode.endsWith('PASSTHROUGH')) {
    if (credentialName || tls.serverCertificate)
      yield { warning: `${mode} mode does not use certificates, they will be ignored` };
  } else if (!credentialName && !('credentialNames' in tls) && !('tlsCertificates' in tls)) {
    if (!tls.serverCertificate) yield `${mode} TLS requires a server certificate`;
    if (!tls.privateKey) yield `${mode} TLS requires a private key`;
    if (mode !== 'SIMPLE' && !tls.caCertificates) yield `${mode} TLS requires a client CA bundle`;
  }
}

function* checkServer({ hosts, port, tls }: Server): Findings {
  if (hosts.length === 0) yield 'server config must contain at least one host';
  for (const host of hosts) yield* checkScopedHost(host, 'gateway');
  const protocol = parseProtocol(port.protocol);
  if (protocol === 'auto')
    yield `invalid protocol ${quote(port.protocol ?? '')}, supported protocols are HTTP, HTTP2, GRPC, GRPC-WEB, MONGO, REDIS, MYSQL, TCP`;
  yield* checkPort(port.number);
  if (port.targetPort) yield 'targetPort has no impact on Gateways';
  if (tls) yield* checkServerTls(tls);
  if (protocol === 'tls') {
    if (!tls) yield 'server must have TLS settings for HTTPS/TLS protocols';
    if (tls?.httpsRedirect) yield { warning: 'tls.httpsRedirect should only be used with http servers' };
  } else if (tls && !protocol.startsWith('http')) yield 'server cannot have TLS settings for non HTTPS/TLS ports';
  else if (tls?.mode && !tls.mode.endsWith('PASSTHROUGH'))
    yield 'server cannot have TLS settings for plain text HTTP ports';
}

export function* checkGateway({ metadata, spec: { servers = [] } = {} }: IstioGateway): Findings {
  if (!isLabel(metadata.name)) yield `invalid gateway name: ${quote(metadata.name)}`;
  if (servers.length === 0) yield 'gateway must have at least one server';
  for (const server of servers) yield* checkServer(server);
  for (const name of duplicates(servers.map(({ port }) => port.name)))
    yield `port names in servers must be unique: duplicate name ${name}`;
}

export function* checkServiceEntry({ spec }: ServiceEntry): Findings {
  const { hosts = [], addresses = [], ports = [], endpoints = [], resolution = 'NONE' } = spec ?? {};
  if (hosts.length === 0) yield 'service entry must have at least one host';
  for (const host of hosts) yield* checkHost(host);
  for (const address of addresses) yield* checkSubnet(address);
  for (const number of duplicates(ports.map(({ number }) => number)))
    yield `service entry port ${number} already defined`;
  for (const { name = '', protocol } of ports) {
    if (!isLabel(name)) yield `invalid port name: ${name}`;
    if (protocol && parseProtocol(protocol) === 'auto') yield `unsupported protocol: ${protocol}`;
  }
  if (resolution.startsWith('DNS')) {
    if (addresses.some((address) => rangePrefixLength.test(address)))
      yield 'CIDR addresses are allowed only for NONE/STATIC resolution types';
    if (endpoints.length === 0 && hosts.some((host) => host.startsWith('*')))
      yield `hosts must be FQDN if no endpoints are provided for resolution mode ${resolution}`;
  }
  for (const { address = '', ports: endpointPorts = {} } of endpoints) {
    if (!address) yield 'address is required';
    else if (resolution !== 'STATIC') yield* checkHost(address);
    else if (address.startsWith('unix://'))
      yield { warning: `endpoint ${quote(address)} is ignored: the proxy does not connect to Unix sockets` };
    else if (!isIp(address)) yield `endpoint address ${quote(address)} is not a valid IP address`;
    for (const [name, number] of Object.entries(endpointPorts))
      if (!ports.some((port) => port.name === name))
        yield `endpoint port ${number} is not defined by the service entry`;
  }
  yield* checkSelector(spec?.workloadSelector);
  yield* checkExportTo(spec?.exportTo);
}

export function* checkSidecar({ spec: { workloadSelector, ...spec } = {} }: Sidecar): Findings {
  const { egress = [] } = spec;
  yield* checkSelector(workloadSelector);
  if (isEmpty(spec)) yield 'sidecar: empty configuration provided';
  if (egress.slice(0, -1).some(({ port }) => !port))
    yield 'sidecar: the egress listener with empty port should be the last listener in the list';
  for (const { hosts } of egress) {
    if (hosts.length === 0) yield 'sidecar: egress listener must contain at least one host';
    for (const host of hosts) yield* checkScopedHost(host, 'sidecar');
  }
}
